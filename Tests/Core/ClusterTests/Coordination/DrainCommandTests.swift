import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonReplication
import Codes
import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonCoordination

/// Drains, weights and pauses, on five nodes with three voters.
@Suite final class DrainCommandTests {
    private static let shards = Set<UInt16>(stride(from: 0, through: Shard.registry, by: 128))

    private var net = NodeNet(
        ["n1", "n2", "n3", "n4", "n5"], voters: ["n1", "n2", "n3"], placedOnly: DrainCommandTests.shards)

    init() throws {
        let isUp = net.until(30_000) { $0.up.allSatisfy($0.maySend) && Self.isServed($0) }
        try #require(isUp)
        try wait { $0.state == "balanced" }
    }

    private static func isServed(_ net: NodeNet) -> Bool {
        shards.allSatisfy { shard in net.up.contains { net.nodes[$0]?.core.role(of: shard) == .owner(.active) } }
    }

    @discardableResult
    private func send(
        _ action: PlacementRequest.Action, _ nodes: String..., weight: UInt16? = nil, isDryRun: Bool = false
    ) throws -> PlacementReport {
        net.replies[1] = nil
        let request = PlacementRequest(action, nodes: nodes, weight: weight, isDryRun: isDryRun)
        net.give(net.coordinator ?? "n1", .placement(origin: 1, request))
        switch net.reply(to: 1) {
        case .placement(let report): return report
        case .refused(let fault, _): throw fault
        default: throw Fault(.noAnswer)
        }
    }

    private func wait(
        seconds: Int = 20, at place: SourceLocation = #_sourceLocation, for condition: (PlacementReport) -> Bool
    ) throws {
        for _ in 0..<seconds * 4 {
            net.advance(250)
            if let report = try? send(.status), condition(report) { return }
        }
        Issue.record("\(try send(.status))", sourceLocation: place)
    }

    private func refusal(_ request: () throws -> PlacementReport) -> String {
        do { return try request().state } catch { return "\(error)" }
    }

    @Test func drainedNodesStopAndComeBackWithTheirDisks() throws {
        let before = try send(.status)
        let dryRun = try send(.drain, "n4", "n5", isDryRun: true)
        #expect(dryRun.replicaMoves > 0 && dryRun.nodes[4].targetReplicas == 0)
        #expect(try send(.status) == before)
        try send(.drain, "n4", "n5")
        let leader = try #require(net.coordinator)
        net.start(leader)
        try wait(seconds: 40) { $0.state == "balanced" && $0.nodes[3...].allSatisfy { $0.state == "drained" } }
        for name in ["n4", "n5"] { net.kill(name) }
        try wait { $0.nodes[3...].allSatisfy { !$0.isAlive } }
        net.advance(500)
        #expect(try send(.drain, "n4", "n5").state == "balanced", "their stop is no mass failure")
        #expect(try send(.resume, "n4", "n5").obstacles == ["n4 is down", "n5 is down"])
        for name in ["n4", "n5"] { net.start(name) }
        try wait(seconds: 8) { $0.state == "balanced" }
        #expect(Self.isServed(net) && net.begunAnew == 0)
    }

    @Test func aDrainThatCannotFinishIsRefused() throws {
        #expect(refusal { try send(.drain, "n3", "n4", "n5") }.contains("fall to 2, below the replica count of 3"))
        #expect(refusal { try send(.drain, "n4", "n9") }.contains("n9 is not a member"))
        net.kill("n5")
        try wait { !$0.nodes[4].isAlive }
        #expect(refusal { try send(.drain, "n3", "n4") }.contains("down or cannot store data (n5)"))
        try send(.pauseRebalancing)
        #expect(refusal { try send(.drain, "n5") }.contains("rebalancing is paused"))
        #expect(try send(.status).nodes.allSatisfy { !$0.isDrained })
    }

    @Test func concurrentDrainsCannotEmptyTooManyNodes() throws {
        net.delayMilliseconds = 10
        let leader = try #require(net.coordinator)
        net.give(leader, .placement(origin: 2, PlacementRequest(.drain, nodes: ["n4", "n5"])))
        #expect(net.replies[2] == nil, "the response waits for the commit")
        #expect(refusal { try send(.drain, "n3") }.contains("being committed"))
        net.advance(200)
        #expect(net.replies[2] != nil)
        #expect(refusal { try send(.weight, "n3", weight: 0) }.contains("fall to 2"))
    }

    @Test func aPauseHoldsPlannedMovesButNotHandoffFailoverOrRepair() throws {
        try send(.pauseRebalancing)
        let held = try send(.weight, "n1", weight: 0)
        net.advance(2000)
        #expect(try held.shardsRemaining > 0 && send(.status) == held)
        let state = try #require(net.nodes["n2"]?.core.state)
        #expect(state.isPaused && ClusterState(bytes: state.encode()) == state)
        #expect(held.nodes[1].owned > 0 && held.nodes[2].owned > 0)
        net.give("n2", .drain(isFinal: false))
        try wait(seconds: 3) { $0.nodes[1].owned == 0 && net.drained.contains("n2") }
        net.start("n2")
        try wait { _ in net.maySend("n2") }
        net.kill("n3")
        try wait { !$0.nodes[2].isAlive && Self.isServed(net) }
        try wait(seconds: 90) { $0.nodes[2].replicas == 0 }
        try send(.resumeRebalancing)
        try wait { $0.nodes[0].replicas == 0 }
        #expect(try send(.resetWeight, "n1").nodes[0].weight == 100)
    }

    @Test func aReplacedDiskKeepsTheOverrides() throws {
        try send(.weight, "n5", weight: 30)
        try send(.drain, "n5")
        net.wipe("n5")
        net.start("n5")
        try wait(seconds: 60) { net.maySend("n5") && $0.nodes.last?.state == "drained" && $0.nodes.last?.weight == 30 }
    }
}
