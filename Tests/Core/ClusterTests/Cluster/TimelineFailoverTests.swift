import CarillonDelivery
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster

/// An entry is published by whichever node owns its key when it is due.
@Suite struct TimelineFailoverTests {
    enum Loss: CaseIterable { case none, crash, handoff, partition }

    @Test(arguments: Loss.allCases) func anEntryAlertsOnceAndInTime(loss: Loss) throws {
        var net = NodeNet(["n1", "n2", "n3"], placedOnly: Set(0..<64).union([Shard.registry]))
        let isServing: Bool = net.until(30_000) { $0.maySend("n1") && $0.maySend("n2") && $0.maySend("n3") }
        try #require(isServing)
        net.advance(3_000)
        let keys: [Key] = (0..<2_000).compactMap { Key(app: "cricket", kind: .activity, name: "parking/\($0)") }
        let owner: String = try #require(net.coordinator)
        let key: Key = try #require(keys.first { net.owner(of: $0) == owner })
        let token = Destination(kind: .token, app: 0, address: [97, 97])
        net.give(owner, .request(.register(RegisterInput(origin: 1, key: key, destination: token))))
        guard case .request(.publish(var event)) = NodeNet.event(2, key, "paid") else { return #expect(Bool(false)) }
        let due: Int64 = net.now.wall.milliseconds + 2_000
        let payload: [UInt8] = Array(#"{"aps":{"event":"update","alert":{"title":"Soon"}}}"#.utf8)
        event.timeline = [TimelineEntry(atMilliseconds: due, payload: payload)]
        net.give(owner, .request(.publish(event)))
        net.advance(1_990)
        #expect(Self.alertCount(net) == 0)
        switch loss {
        case .none: break
        case .crash: net.kill(owner)
        case .handoff: net.give(owner, .drain(isFinal: false))
        case .partition: net.isolate(owner)
        }
        let isInTime: Bool = net.until(loss == .none ? 50 : 5_000) { Self.alertCount($0) > 0 }
        #expect(isInTime)
        net.cut = []
        if loss == .crash { net.start(owner) }
        net.advance(5_000)
        #expect(Self.alertCount(net) == 1)
    }

    private static func alertCount(_ net: NodeNet) -> Int {
        net.offers.count { !$0.quiet && $0.payload.contains(Array("Soon".utf8)) }
    }
}
