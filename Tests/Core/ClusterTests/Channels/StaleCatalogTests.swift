import CarillonActivityTypes
import LiveActivity
import Testing
import Wire

@testable import CarillonCluster

/// The coordinator responds to a change of a channel only when the name's owner cannot miss it.
@Suite struct StaleCatalogTests {
    private var net: NodeNet
    private let coordinator, owner: String
    private let key: Key

    init() throws {
        var net = NodeNet(["n1", "n2", "n3"])
        try #require(net.until(20_000) { $0.isWhole })
        // The coordinator's doubt about leases from before its election must be over.
        net.advance(5_000)
        let coordinator = try #require(net.coordinator)
        let keys = (0..<50).compactMap { Key(app: "cricket", kind: .channel, name: "match/\($0)") }
        let key = try #require(keys.first { net.owner(of: $0) != coordinator })
        owner = try #require(net.owner(of: key))
        (self.net, self.coordinator, self.key) = (net, coordinator, key)
    }

    private mutating func create(origin: UInt64) {
        net.give(coordinator, .channel(.create(origin: origin, app: 0, key: key, policy: .none)))
    }

    @Test(arguments: [false, true]) mutating func theReplyWaitsForAnOwnerThatMissesTheLog(deletes: Bool) throws {
        if deletes {
            create(origin: 1)
            try #require(net.reply(to: 1) != nil)
        }
        net.cut = [[coordinator, owner]]
        if deletes { net.give(coordinator, .channel(.delete(origin: 2, app: 0, key: key))) } else { create(origin: 2) }
        net.advance(800)
        #expect(net.replies[2] == nil)
        net.cut = []
        try #require(net.until(300) { $0.replies[2] != nil })
        #expect(net.nodes[owner]?.core.hasChannel(key) == !deletes)
    }

    @Test mutating func aDeadOwnerDelaysTheReplyByOneLease() throws {
        net.kill(owner)
        create(origin: 1)
        try #require(net.until(4_000) { $0.replies[1] != nil })
        if case .refused? = net.replies[1] { Issue.record("the request is refused") }
    }
}
