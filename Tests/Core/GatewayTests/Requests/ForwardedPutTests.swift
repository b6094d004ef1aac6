import LiveActivity
import Testing
import Wire

@testable import CarillonGateway

/// A forwarded `put` looks like an update, but can start cards. So its owner checks the right to start them.
@Suite struct ForwardedPutTests {
    /// Whether the owner refuses a `put` of `scores`, who may use `match/` and start cards for the users `fan-`.
    private func isRefused(_ name: String = "match/1", for audience: Audience?) throws -> Bool {
        let payload: [UInt8] = Array(#"{"aps":{"event":"update","content-state":{}}}"#.utf8)
        var publish = Publish(
            sequence: 1, target: try #require(Target(app: "shop", kind: .activity, name: name)),
            id: try #require(EventID("e")), payload: payload, audience: audience)
        publish.put = PutCall(digest: .init(), start: [], attributesType: .init())
        let report = PayloadLinter(inspector: PayloadInspector()).lint(payload.span, as: .device, nowMilliseconds: 0)
        let inspection = Inspection(event: .update, layout: try #require(report.layout))
        let node = LoneNode()
        node.hand(content: .event(publish, inspection), of: "scores")
        let isRefused: Bool = node.gateway.counters.forwardsNotAllowed == 1
        #expect(node.requests.isEmpty == isRefused)
        return isRefused
    }

    @Test func everyUserAndTopicNeedsPermission() throws {
        #expect(try !isRefused(for: Audience(users: ["fan-1"])))
        #expect(try isRefused(for: Audience(users: ["fan-1", "boss"])))
        #expect(try isRefused(for: Audience(topics: ["staff"])))
    }

    @Test func withoutAnAudienceOnlyTheNameNeedsPermission() throws {
        #expect(try !isRefused(for: nil))
        #expect(try isRefused("order/1", for: nil))
    }
}
