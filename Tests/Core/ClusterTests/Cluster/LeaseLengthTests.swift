import Testing

/// Nodes whose `lease_ms` differs, as while an operator lowers it node by node.
@Suite struct LeaseLengthTests {
    @Test func aSuccessorWaitsForTheLongerLeaseOfItsPredecessor() throws {
        var net = NodeNet(["n1", "n2", "n3"])
        net.leaseMilliseconds = ["n1": 10_000, "n2": 10_000, "n3": 10_000]
        for name in net.up { net.start(name) }
        #expect(net.until(60_000) { $0.isWhole })
        let former = try #require(net.coordinator)
        net.leaseMilliseconds = [:]
        for name in net.up where name != former {
            net.start(name)
            net.advance(2_000)
            #expect(net.until(60_000) { $0.isWhole })
        }
        try #require(net.coordinator == former)
        let key = try #require(net.key(ownedBy: former))
        net.isolate(former)
        let hasTwoOwners = net.until(8_000) { $0.owner(of: key) != former }
        #expect(!hasTwoOwners)
        #expect(net.until(20_000) { $0.owner(of: key).map { $0 != former } ?? false })
    }
}
