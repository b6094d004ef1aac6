import CarillonCluster
import CarillonDelivery
import CarillonMembership
import Testing
import Wire

/// Nodes that the log does not name.
@Suite struct StrangerTests {
    private func rows(_ numbers: Range<UInt64>, _ state: MemberState = .alive) -> [MemberRow] {
        numbers.map { MemberRow(member: MembershipBench.member($0), state: state) }
    }

    private func exchange(_ rows: [MemberRow]) -> MembershipMessage {
        .exchange(rows: rows, isReply: true, Gossip(wallMilliseconds: 0))
    }

    @Test func strangersCountByTheirOwnWordAlone() {
        var bench = MembershipBench()
        let (second, third) = (MembershipBench.member(2), MembershipBench.member(3))
        bench.join(second)
        bench.membership.setEnrolled([bench.membership.me.id, second.id])
        for state in [MemberState.alive, .suspect, .dead, .left] {
            bench.receive(exchange(rows(10..<900, state)), from: second)
        }
        bench.gossip([.alive(third)], from: second)
        #expect(bench.membership.rows.count == 2 && bench.membership.counters.hearsay == 4 * 890 + 1)
        bench.join(third)
        #expect(bench.state(3) == .alive)
        bench.membership.setEnrolled([bench.membership.me.id, second.id, third.id])
        bench.live(milliseconds: 60_000)
        #expect(bench.state(3) == .dead, "members are knocked at for ever")
    }

    @Test func aDeadStrangerIsForgotten() {
        var bench = MembershipBench()
        bench.membership.setEnrolled([bench.membership.me.id])
        bench.join(MembershipBench.member(3))
        #expect(bench.state(3) == .alive)
        bench.live(milliseconds: 60_000)
        #expect(bench.state(3) == nil)
    }

    /// A run that has just begun believes everybody, because its log may be behind. An attacker who fills its table
    /// then cannot keep out a node that speaks for itself, and keeps out others only until the log has caught up.
    @Test func aFullTableKeepsNobodyOut() {
        var bench = MembershipBench()
        let second = MembershipBench.member(2)
        bench.join(second)
        bench.receive(exchange(rows(10..<2_000)), from: second)
        #expect(bench.membership.rows.count == 1_024)
        bench.join(MembershipBench.member(3))
        #expect(bench.state(3) == .alive)
        bench.membership.setEnrolled([bench.membership.me.id, second.id])
        #expect(bench.membership.rows.count <= 3)
    }

    /// One frame with a thousand names that nobody has.
    @Test func inventedNamesKeepNoNewNodeOut() {
        var net = NodeNet(["n1", "n2", "n3"])
        #expect(net.until(30_000) { $0.isWhole })
        let liar = net.nodes["n3"]!.core.identity!
        for name in ["n1", "n2"] {
            let record = net.nodes[name]!.core.identity!
            let header = MeshHeader(
                cluster: net.nodes[name]!.core.bootstrapConfig!.cluster, sender: liar.id, generation: liar.generation,
                target: record.id, targetGeneration: record.generation)
            net.give(name, .control(.membership(exchange(rows(10..<1_033))), header))
            #expect(net.nodes[name]!.core.members.count == 3)
        }
        net.start("n4")
        let isIn = net.until(20_000) { net in
            net.isWhole && net.up.allSatisfy { net.nodes[$0]!.core.members.count == 4 }
        }
        #expect(isIn, "\(net.notices.suffix(20))")
    }
}
