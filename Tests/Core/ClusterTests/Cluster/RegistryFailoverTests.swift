import CarillonCoordination
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonReplication
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonDevices
@testable import CarillonOwner

/// A change of the registry's owner keeps the table in memory, and corrects what differs from the replica.
@Suite struct RegistryFailoverTests {
    private var net = NodeNet(["n1", "n2", "n3"], placedOnly: Set(0..<16).union([Shard.registry]))
    private let token: Destination = CoreDriver.startToken("s")

    private static func owner(_ net: NodeNet, besides former: String = "") -> String? {
        net.up.first { $0 != former && net.nodes[$0]!.core.owner.owns(Shard.registry) }
    }

    private func registry(_ node: String) -> DeviceRegistry { net.nodes[node]!.core.owner.registry }

    /// Registers one device and returns the owner.
    private mutating func start() throws -> String {
        let isPlaced = net.until(30_000) { net in
            guard let owner = Self.owner(net) else { return false }
            let entry = net.nodes[owner]!.core.state.placement[Shard.registry]
            return entry.replicas.count == 3 && entry.former.isEmpty
        }
        try #require(isPlaced)
        let owner = try #require(Self.owner(net))
        net.give(owner, .request(.updating([DeviceUpdate("u/d", token: "s", topics: ["a"])])))
        net.advance(200)
        return owner
    }

    @Test mutating func theNewOwnerKeepsItsTableButNotItsLocalChanges() throws {
        net.kill(try start())
        let tables = net.up.map { registry($0).table }
        for node in net.up { registry(node).removeDeviceToken(token) }
        #expect(net.until(30_000) { Self.owner($0) != nil })
        let next = try #require(Self.owner(net))
        #expect(tables.contains { $0 === registry(next).table })
        #expect(registry(next).table.owner(of: token) == DeviceName("u/d"))
        net.give(next, .request(.updating([DeviceUpdate("u/d"), DeviceUpdate("v/d")], origin: 2)))
        net.advance(500)
        #expect(net.replies[2] == .devices(.updated(accepted: 2, created: 1, refused: [])))
    }

    @Test mutating func aFormerOwnerDropsItsUncommittedChanges() throws {
        let former = try start()
        net.isolate(former)
        net.give(former, .request(.updating([DeviceUpdate("v/d", token: "s", topics: ["b"])], origin: 2)))
        #expect(registry(former).table.owner(of: token) == DeviceName("v/d"))
        #expect(net.until(30_000) { Self.owner($0, besides: former) != nil })
        net.cut = []
        let reverted = registry(former)
        #expect(net.until(60_000) { _ in reverted.table.someDevices(9) == [DeviceName("u/d")] })
        #expect(reverted.table.profile(of: DeviceName("u/d")) != nil && reverted.signOuts.all.isEmpty)
    }

    @Test mutating func writesOfTheTurnInWhichTheShardLeavesAreUndone() throws {
        let former = try start()
        let core = net.nodes[former]!.core
        core.handle(.request(.signingOut("u/d", ends: false)), now: net.now)
        #expect(registry(former).table.count == 0)
        core.run?.shards.release([Shard.registry])
        net.give(former, .tick)
        #expect(registry(former).table.owner(of: token) == DeviceName("u/d"))
    }
}
