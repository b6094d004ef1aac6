import Testing
import Wire

@testable import CarillonMembership

/// A node without a cluster identity must not carry members from one cluster into another.
@Suite struct ClusterBindingTests {
    private let other = NodeID(high: 8, low: 8)
    private let second = MembershipBench.member(2)
    private let third = MembershipBench.member(3)
    private let fourth = MembershipBench.member(4)

    @Test func updatesAboutMembersWaitForTheClusterIdentity() {
        var bench = MembershipBench.quiet(members: 3, cluster: .none)
        #expect(bench.updates(toldTo: 2).isEmpty)
        #expect(!bench.membership.hasNews, "the gossip timer rests")
        bench.membership.setCluster(MembershipBench.cluster)
        #expect(bench.membership.hasNews)
        #expect(bench.updates(toldTo: 2) == [.alive(third)])
    }

    @Test func anExchangeListsOnlyNodesWithoutACluster() {
        var bench = MembershipBench(cluster: .none)
        bench.join(second)
        bench.join(third, cluster: .none)
        #expect(bench.membership.exchangeRows.map(\.member.id.low) == [1, 3])
        bench.gossip([], from: third)
        #expect(bench.membership.exchangeRows.map(\.member.id.low) == [1])
    }

    @Test func theFirstClusterKeepsOthersOut() {
        var bench = MembershipBench(cluster: .none)
        bench.gossip([.alive(second)], from: second)
        bench.gossip([.alive(third)], from: third, cluster: other)
        bench.join(third, cluster: other)
        #expect(bench.refusal == .otherCluster && bench.membership.counters.otherCluster == 1)
        #expect(bench.state(2) == .alive && bench.state(3) == nil)
    }

    @Test func aNodeLeftAloneForgetsTheFirstClusterWhenAnotherCalls() {
        var bench = MembershipBench(cluster: .none)
        bench.join(second)
        bench.receive(.leave(second.incarnation), from: second)
        bench.live(milliseconds: 1_000)
        bench.join(fourth, cluster: .none)
        #expect(bench.state(2) == .left)
        bench.join(third, cluster: other)
        #expect(bench.membership.rows.map(\.member.id.low) == [1, 3, 4])
    }

    @Test func theIdentityDropsMembersOfAnotherCluster() {
        var bench = MembershipBench(cluster: .none)
        bench.join(second)
        bench.join(third, cluster: .none)
        bench.membership.setCluster(other)
        #expect(bench.membership.rows.map(\.member.id.low) == [1, 3])
    }

    @Test func aSenderWithoutAClusterSpeaksOnlyOfItselfAndTheReceiver() {
        var bench = MembershipBench()
        let doubt = bench.verdict(.suspect, bench.membership.me)
        bench.gossip([.alive(second), .alive(third), doubt], from: second, cluster: .none)
        let rows = [MemberRow(member: fourth, state: .alive)]
        bench.receive(.exchange(rows: rows, isReply: true, Gossip(wallMilliseconds: 0)), from: second, cluster: .none)
        #expect(bench.membership.rows.map(\.member.id.low) == [1, 2])
        #expect(bench.membership.me.incarnation.counter == 1)
    }

    @Test func messagesForAnotherNodeChangeNothing() {
        var bench = MembershipBench(cluster: .none)
        let messages: [MembershipMessage] = [
            .join(clusterName: "test", second), .refused(code: .nameTaken, detail: ""),
            .gossip(Gossip(updates: [.alive(second)], wallMilliseconds: 0)),
        ]
        for message in messages { bench.receive(message, from: second, target: third.id) }
        #expect(bench.effects.isEmpty && bench.membership.counters.misaddressed == 3)
        #expect(bench.membership.knownCluster == .none && !bench.membership.isDuplicate)
    }
}
