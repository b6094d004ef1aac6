import CarillonDelivery
import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// Nodes that everybody hears and whose copies nobody takes, because data ports are not reached.
@Suite struct StrandedTests {
    private func owned(_ net: borrowing NodeNet, _ name: String) -> Int {
        guard let node = net.nodes[name], let id = node.core.identity?.id else { return -1 }
        return node.core.state.placement.owned(by: id).count
    }

    private func whole(_ names: [String] = ["n1", "n2", "n3"]) -> NodeNet {
        var net = NodeNet(names)
        let isWhole = net.until(60_000) { $0.isWhole }
        #expect(isWhole)
        return net
    }

    private func problem(_ name: String, with other: String, _ net: borrowing NodeNet) -> LinkProblem? {
        net.nodes[other]!.core.identity.flatMap { net.nodes[name]!.core.linkProblem(with: $0.id) }
    }

    enum Fault: CaseIterable { case notReached, reachesNobody, onlySmall }

    @Test(arguments: Fault.allCases) func othersOwnWhatItOwned(_ fault: Fault) throws {
        var net = whole()
        let victim = try #require(net.up.first { net.nodes[$0]!.core.coordinatesTerm == nil })
        let others = net.up.filter { $0 != victim }
        switch fault {
        case .notReached: net.cutData = Set(others.map { [$0, victim] })
        case .reachesNobody: net.cutData = Set(others.map { [victim, $0] })
        case .onlySmall: net.narrow = Set(others.map { [$0, victim] })
        }
        net.advance(2_000)
        #expect(owned(net, victim) > 1_000, "a short loss moves nothing")
        // That large messages are lost is asked for once a minute.
        let isFree = net.until(fault == .onlySmall ? 90_000 : 15_000) { owned($0, victim) == 0 }
        #expect(isFree, "\(owned(net, victim)) left")
        #expect(net.until(5_000) { $0.isWhole })
        #expect(problem(victim, with: others[0], net) == (fault == .onlySmall ? .smallOnly : .silent))
        net.advance(60_000)
        #expect(owned(net, victim) == 0, "nothing goes to and fro")
        (net.cutData, net.narrow) = ([], [])
        net.advance(4_000)
        #expect(owned(net, victim) == 0, "what is well has to stay so")
        #expect(net.until(120_000) { owned($0, victim) > 1_000 && $0.isWhole })
        #expect(net.nodes[others[0]]!.core.member(named: victim)?.isStranded == false)
    }

    @Test func whoLacksOneOfTwoReplicasKeepsWhatItOwns() {
        var net = whole()
        let before = net.up.map { owned(net, $0) }
        net.cutData = [["n1", "n2"], ["n2", "n1"]]
        net.advance(20_000)
        #expect(problem("n1", with: "n2", net) == .silent && problem("n1", with: "n3", net) == nil)
        #expect(net.up.map { owned(net, $0) } == before)
        #expect(net.nodes.values.allSatisfy { !$0.core.run!.health.isDegraded })
    }

    @Test(arguments: [["n1", "n2", "n3"], ["n1", "n2"]]) func nothingMovesWhenAllLinksAreSick(_ names: [String]) {
        var net = whole(names)
        let epochs = net.nodes["n1"]!.core.state.placement.entries.map(\.epoch)
        net.cutData = Set(names.flatMap { name in names.map { [name, $0] } })
        net.advance(30_000)
        #expect(net.nodes["n1"]!.core.state.placement.entries.map(\.epoch) == epochs)
        #expect(net.nodes.values.allSatisfy { $0.core.run!.health.isDegraded }, "it is said")
        net.cutData = []
        net.advance(10_000)
        #expect(net.isWhole && net.nodes.values.allSatisfy { !$0.core.run!.health.isDegraded })
        #expect(net.nodes["n1"]!.core.state.placement.entries.map(\.epoch) == epochs)
    }
}
