import CarillonActivityTypes
import CarillonCluster
import CarillonCoordination
import CarillonCoreTypes
import CarillonReplication
import Codes
import Testing
import Wire

/// An operator says that a member does not come back.
@Suite struct RemovalTests {
    private static let shards = Set<UInt16>(0..<16).union([Shard.registry])

    /// Asks the coordinator to remove a member, and returns why it does not.
    private func remove(_ name: String, _ net: inout NodeNet) throws -> Fault? {
        net.replies[1] = nil
        net.give(try #require(net.coordinator), .remove(origin: 1, name: name, acceptsLoss: false))
        let reply = try #require(net.replies[1])
        if case .refused(let fault, _) = reply { return fault }
        #expect(reply == .memberRemoved(name: name))
        return nil
    }

    /// Whether three living voters have nothing left to change, and every shard is served with three living replicas.
    private func isAtRest(_ net: NodeNet) -> Bool {
        guard let lead = net.coordinator.flatMap({ net.nodes[$0]?.core }) else { return false }
        let cores = net.up.map { net.nodes[$0]!.core }
        let ids = cores.compactMap { $0.identity?.id }
        return lead.state.present.count == ids.count && lead.voters.count == 3
            && lead.unsettledVoters(now: net.now).isEmpty
            && Self.shards.allSatisfy { shard in
                let entry = lead.state.placement[shard]
                return entry.replicas.count == 3 && entry.replicas.allSatisfy(ids.contains) && entry.former.isEmpty
                    && cores.contains { $0.role(of: shard) == .owner(.active) }
            }
    }

    @Test func onlyADeadMemberGoesWithItsVoteAndItsReplicas() throws {
        var net = NodeNet(["n1", "n2", "n3", "n4"], voters: ["n1", "n2", "n3"], placedOnly: Self.shards)
        let hasBegun = net.until(30_000, isAtRest)
        try #require(hasBegun, "\(net.notices.suffix(20))")
        let lead = try #require(net.coordinator.flatMap { net.nodes[$0]?.core })
        let name = net.coordinator == "n3" ? "n2" : "n3"
        let (id, heir) = (
            try #require(net.nodes[name]?.core.identity?.id), try #require(net.nodes["n4"]?.core.identity?.id)
        )

        let (lives, unknown) = (try remove(name, &net), try remove("n9", &net))
        #expect(lives?.code == .memberLives && lives?.detail == "\(name) is still running, or was a few seconds ago")
        #expect(unknown?.code == .unknownMember && unknown?.detail == "n9 is not a member of the cluster")

        net.kill(name)
        net.advance(300)
        #expect(try remove(name, &net)?.code == .memberLives, "its lease may still run")
        let isMissed = net.until(30_000) { lead.unsettledVoters(now: $0.now) == [id] }
        net.advance(3000)
        #expect(isMissed)
        #expect(try remove(name, &net) == nil)
        let isWhole = net.until(30_000, isAtRest)
        #expect(isWhole, "\(net.notices.suffix(20))")
        #expect(lead.state.members[id]?.isRemoved == true)
        #expect(!lead.voters.contains(id) && lead.voters.contains(heir))
        #expect(try remove(name, &net)?.code == .unknownMember)
    }

    @Test func whoMayHaveTheOnlyReplicaIsNotRemovedByMistake() {
        let four = CoordinatorDriver.id(4)
        var driver = CoordinatorDriver.settled(nodes: 5)
        driver.kill(four, CoordinatorDriver.id(5))
        driver.run(milliseconds: 8000)
        #expect(driver.stuck.count > 0)
        #expect(driver.remove("n4")?.code == .memberNeeded)
        #expect(driver.remove("n4", acceptsLoss: true) == nil)
        #expect(driver.state.members[four]?.isRemoved == true)
    }
}
