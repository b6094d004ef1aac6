import LiveActivity
import Testing
import Wire

@testable import CarillonCluster

/// A forwarded event that arrives after its shard has left and returned. Its sender has told the caller to go on.
@Suite struct AbandonedForwardTests {
    private func isCarriedOut(revision: Int64? = nil, losing name: String = "match/1", senderLag: UInt64) throws -> Bool
    {
        let payload = Array(#"{"aps":{"event":"update","content-state":{}}}"#.utf8)
        let publish = Publish(
            sequence: 1, target: try #require(Target(app: "shop", kind: .activity, name: "match/1")),
            id: try #require(EventID("e")), payload: payload, revision: revision)
        let report = PayloadLinter(inspector: PayloadInspector()).lint(payload.span, as: .device, nowMilliseconds: 0)
        let inspection = Inspection(event: .update, layout: try #require(report.layout))
        let node = LoneNode()
        let lost = try #require(Key(app: "shop", kind: .activity, name: name).flatMap(node.core.shard))
        node.core.log.noteLoss(of: lost)
        node.hand(content: .event(publish, inspection), of: "scores", routedAtIndex: node.core.stateIndex - senderLag)
        return !node.requests.isEmpty
    }

    @Test func itIsRefusedIfItWasRoutedBeforeTheLoss() throws {
        #expect(try !isCarriedOut(senderLag: 1))
        #expect(try isCarriedOut(senderLag: 0))
    }

    @Test func aRevisionOrAnotherShardMakesItHarmless() throws {
        #expect(try isCarriedOut(revision: 5, senderLag: 1))
        #expect(try isCarriedOut(losing: "match/2", senderLag: 1))
    }
}
