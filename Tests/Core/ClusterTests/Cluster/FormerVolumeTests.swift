import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// A node that has joined with an empty directory, and is then started on the one that it had before.
@Suite struct FormerVolumeTests {
    private typealias Volume = [ConsensusNode.Row: StoreWrite]

    private var net = NodeNet(["n1", "n2", "n3"], placedOnly: [0, 1, 2, Shard.registry])

    private func core(_ name: String) -> NodeCore { net.nodes[name]!.core }

    private func obstacles(seenBy name: String) -> [FormerVolume.Obstacle] {
        core(name).formerVolumes(now: net.now).map(\.obstacle)
    }

    /// Waits until n3 votes and serves.
    private mutating func settle() throws {
        let isSettled = net.until(60_000) { net in
            net.maySend("n3") && net.nodes["n1"]!.core.voters.contains(net.nodes["n3"]!.core.id!)
        }
        try #require(isSettled)
        net.advance(5_000)
    }

    /// Starts n3 without its volume, and returns that.
    private mutating func forgetVolume() throws -> Volume {
        try settle()
        let volume: Volume = net.nodes["n3"]!.disk
        net.start("n3", from: [:])
        try settle()
        return volume
    }

    private mutating func removeN3() throws {
        net.kill("n3")
        net.advance(30_000)
        net.give(try #require(net.coordinator), .remove(origin: 1, name: "n3", acceptsLoss: false))
        try #require(net.until(10_000) { $0.nodes["n1"]!.core.state.member(named: "n3") == nil })
    }

    @Test mutating func itRejoinsEachTime() throws {
        let volume: Volume = try forgetVolume()
        for count in 1...2 {
            net.start("n3", from: volume)
            #expect(net.until(60_000) { $0.begunAnew == count })
            try settle()
            #expect(obstacles(seenBy: "n1") + obstacles(seenBy: "n2") == [])
        }
    }

    @Test mutating func formerVolumesOnAllNodesAreNamed() throws {
        var volumes: [String: Volume] = [:]
        try settle()
        for name in ["n1", "n2", "n3"] {
            volumes[name] = net.nodes[name]!.disk
            net.start(name, from: [:])
            net.advance(30_000)
        }
        for name in net.up { net.kill(name) }
        for name in ["n1", "n2", "n3"] { net.start(name, from: volumes[name]) }
        net.advance(20_000)
        #expect(net.coordinator == nil && obstacles(seenBy: "n3") == [.noCoordinator, .noCoordinator])
    }

    @Test mutating func itKeepsTheVolumeUntilTheClusterServesWithoutIt() throws {
        let volume: Volume = try forgetVolume()
        net.kill("n2")
        net.start("n3", from: volume)
        net.advance(60_000)
        #expect(net.begunAnew == 0 && core("n3").obstacleToReturn == .shardsUnserved)
        #expect(obstacles(seenBy: "n1") == [.shardsUnserved])
        net.start("n2")
        #expect(net.until(60_000) { $0.begunAnew == 1 })
    }

    @Test mutating func aCoordinatorIsNotEnoughWhileShardsLackAQuorum() throws {
        net.replicas = 2
        for name in net.up { net.start(name, from: [:]) }
        let volume: Volume = try forgetVolume()
        let last: Volume = net.nodes["n3"]!.disk
        net.cutData = [["n1", "n2"], ["n2", "n1"]]
        net.start("n3", from: volume)
        net.advance(30_000)
        #expect(net.coordinator != nil && net.begunAnew == 0 && core("n3").obstacleToReturn == .shardsUnserved)
        net.cutData = []
        net.start("n3", from: last)
        try settle()
        #expect(net.begunAnew == 0 && obstacles(seenBy: "n1") == [])
    }

    @Test mutating func aRetiredHostDoesNotDisplaceTheOneInService() throws {
        let volume: Volume = try forgetVolume()
        net.clone("n3", at: "retired")
        net.start("retired", from: volume)
        net.advance(20_000)
        #expect(obstacles(seenBy: "n1") == [.successorRuns])
        net.kill("n3")
        net.advance(40_000)
        #expect(net.begunAnew == 0 && core("retired").obstacleToReturn == .successorRuns)
        net.start("retired")
        #expect(net.until(60_000) { $0.begunAnew == 1 && $0.maySend("retired") })
    }

    @Test(arguments: [false, true]) mutating func noVolumeOfARemovedNodeRejoins(isNameReused: Bool) throws {
        let volumes: [Volume] = [try forgetVolume(), net.nodes["n3"]!.disk]
        try removeN3()
        if isNameReused {
            net.start("n3", from: [:])
            try settle()
        }
        for volume in volumes {
            net.start("n3", from: volume)
            net.advance(30_000)
            let (isRemoved, obstacle) = (core("n3").isRemoved, core("n3").obstacleToReturn)
            #expect(net.begunAnew == 0 && isRemoved && obstacle == nil)
            #expect(obstacles(seenBy: "n1") == (isNameReused ? [.removed] : []))
        }
    }

    @Test(arguments: [false, true]) mutating func onlyAVoterOfTheSameClusterIsBelieved(isVoter: Bool) throws {
        try settle()
        let stranger = NodeID(high: 7, low: 7)
        let header = MeshHeader(
            cluster: isVoter ? stranger : core("n1").cluster!, sender: isVoter ? core("n1").id! : stranger,
            generation: core("n1").generation, target: core("n3").id!, targetGeneration: core("n3").generation)
        net.give("n3", .control(.membership(.refused(code: .dispensable, detail: "")), header))
        net.advance(100)
        #expect(net.begunAnew == 0 && net.maySend("n3"))
    }

    @Test mutating func aLoneNodeNamesAVoterThatIsNoFounder() throws {
        _ = try forgetVolume()
        for name in net.up { net.kill(name) }
        net.start("n1")
        net.advance(1_000)
        #expect(core("n1").voterNames.sorted() == ["n1", "n2", "n3"])
    }
}
