import CarillonCoreFixtures
import Codes
import Testing

@testable import CarillonCluster
@testable import CarillonCoordination

/// A node that leaves for good is no voter and no member any more when it ends.
@Suite struct LeavingTests {
    private func leave(_ net: inout NodeNet, _ name: String) throws {
        let id = try #require(net.nodes[name]?.core.identity?.id)
        net.give(name, .drain(isFinal: true))
        let hasEnded = net.until(50_000) { $0.drained.contains(name) }
        #expect(hasEnded, "\(net.notices.suffix(20))")
        for other in net.nodes.keys where other != name {
            #expect(net.nodes[other]?.core.state.members[id]?.isRemoved == true)
            #expect(net.nodes[other]?.core.voters.contains(id) == false)
        }
        net.kill(name)
        net.wipe(name)
        let isWhole = net.until(10_000) { $0.isWhole }
        #expect(isWhole)
    }

    private func cluster() -> NodeNet {
        var net = NodeNet(["n1", "n2", "n3"])
        let isWhole = net.until(30_000) { $0.isWhole }
        #expect(isWhole)
        return net
    }

    private func coordinator(_ net: borrowing NodeNet) throws -> String {
        try #require(["n1", "n2", "n3"].first { net.nodes[$0]!.core.coordinatesTerm != nil })
    }

    @Test func aVoterEndsWhenItVotesNoMore() throws {
        var net = cluster()
        let lead = try coordinator(net)
        try leave(&net, lead == "n3" ? "n2" : "n3")
    }

    @Test func shardsStayWhereTheyAreWhenAllWantToLeave() {
        var net = cluster()
        for name in net.up { net.give(name, .drain(isFinal: true)) }
        net.advance(3_000)
        let before = net.nodes["n1"]?.core.state.placement.version
        net.advance(2_000)
        let after = net.nodes["n1"]?.core.state.placement.version
        #expect(before == after)
    }

    @Test func aRemovedNodeSendsCallersElsewhere() throws {
        var net = cluster()
        let name = try coordinator(net) == "n3" ? "n2" : "n3"
        net.give(name, .drain(isFinal: true))
        let hasEnded = net.until(50_000) { $0.drained.contains(name) }
        net.kill(name)
        net.start(name)
        let knows = net.until(30_000) { $0.nodes[name]?.core.isRemoved == true }
        #expect(hasEnded && knows)
        let refusal = Routing.nowhere(Fault(.shardMoves, "this node was removed from its cluster; use another node"))
        let routing = net.nodes[name]?.core.routeCoordinator()
        #expect(routing == refusal)
    }

    @Test(arguments: [true, false])
    func aNodeWithoutMajoritySaysThatNobodyTakesOver(wasCoordinator: Bool) throws {
        var net = cluster()
        let lead = try coordinator(net)
        let name = wasCoordinator ? lead : lead == "n3" ? "n2" : "n3"
        let core = try #require(net.nodes[name]?.core)
        #expect(core.unserved("why", now: net.moment(name)).detail == "why")
        for other in ["n1", "n2", "n3"] where other != name { net.kill(other) }
        net.advance(20_000)
        for number in 0..<12 {
            guard case .nowhere(let fault) = core.route(CoreDriver.activity("a\(number)"), now: net.moment(name)) else {
                Issue.record("the request would be taken")
                return
            }
            #expect(fault.code == .shardMoves && fault.detail.contains("no coordinator for"))
        }
    }

    @Test func aCoordinatorHandsOffTheLeadFirst() throws {
        var net = cluster()
        try leave(&net, try coordinator(net))
    }

    /// Draining with weight 0 means leaving for good, so a node of weight 0 that only stops must not look like that.
    @Test func whoTakesNoShardsStaysAMemberWhenItStops() throws {
        var net = NodeNet(["n1", "n2", "n3", "n4"], voters: ["n1", "n2", "n3"], weightless: ["n4"])
        #expect(net.until(30_000) { $0.isWhole && $0.nodes["n1"]!.core.state.present.count == 4 })
        let id = try #require(net.nodes["n4"]?.core.identity?.id)
        net.give("n4", .drain(isFinal: false))
        #expect(net.until(1_000) { $0.drained.contains("n4") }, "it has nothing to hand over")
        net.kill("n4")
        net.advance(5_000)
        #expect(net.nodes["n1"]!.core.state.members[id]?.isRemoved == false)
        net.start("n4")
        #expect(net.until(10_000) { $0.maySend("n4") })
        net.drained = []
        try leave(&net, "n4")
    }

    @Test func theLastOneJustEnds() throws {
        var net = NodeNet(["n1"])
        #expect(net.until(5_000) { $0.isWhole })
        net.give("n1", .drain(isFinal: true))
        #expect(net.until(5_000) { $0.drained.contains("n1") })
    }
}
