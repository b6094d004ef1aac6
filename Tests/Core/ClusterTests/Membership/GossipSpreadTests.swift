import CarillonPrimitives
import Testing
import Wire

@testable import CarillonMembership

extension MembershipBench {
    /// Members 2 to `last` have joined, and all updates about that have been spread.
    static func quiet(members last: UInt64, cluster: NodeID = Self.cluster) -> MembershipBench {
        var bench = MembershipBench(cluster: cluster)
        for number in 2...last { bench.join(member(number)) }
        for _ in 0..<8 {
            for number in 2...last { _ = bench.updates(toldTo: number) }
        }
        return bench
    }

    /// The updates in the ack to a ping from this member.
    mutating func updates(toldTo number: UInt64) -> [MemberUpdate] {
        effects = []
        receive(.ping(sequence: 1, Gossip(wallMilliseconds: 0)), from: Self.member(number))
        for case .ack(_, let gossip) in sent(to: number) { return gossip.updates }
        Issue.record("no ack")
        return []
    }
}

/// Which updates a node passes on, how often, and which it believes.
@Suite struct GossipSpreadTests {
    private let second = MembershipBench.member(2)
    private let third = MembershipBench.member(3)

    @Test(arguments: [(3, 4), (9, 4), (10, 8)])
    func aNodeRepeatsItsOwnUpdateMoreOftenInALargerCluster(members: UInt64, times: Int) {
        var bench = MembershipBench.quiet(members: members)
        bench.membership.describe({ $0.isDraining = true }, now: bench.now)
        for _ in 0..<times { #expect(bench.updates(toldTo: 2) == [.alive(bench.membership.me)]) }
        #expect(bench.updates(toldTo: 2).isEmpty)
    }

    @Test func aPeersUpdateGoesToOthersFourTimes() {
        var bench = MembershipBench.quiet(members: 3)
        let update = MemberUpdate.alive(MembershipBench.member(3, counter: 1))
        bench.gossip([update], from: third)
        #expect(bench.updates(toldTo: 3).isEmpty)
        for _ in 0..<4 { #expect(bench.updates(toldTo: 2) == [update]) }
        #expect(bench.updates(toldTo: 2).isEmpty)
    }

    @Test func aFullMessageLeavesTheRestToBeFirstInTheNext() {
        var bench = MembershipBench.quiet(members: 3)
        let news = (0...Gossip.updatesMax).map { MemberUpdate.alive(MembershipBench.member(10 + UInt64($0))) }
        for update in news { bench.gossip([update], from: third) }
        #expect(bench.updates(toldTo: 2) == news.dropLast())
        #expect(bench.updates(toldTo: 2).first == news.last)
    }

    @Test func aReplacementIsToldAfterTheDeathOfTheNamesFormerHolder() {
        var bench = MembershipBench.quiet(members: 3)
        let death = bench.verdict(.dead, third)
        bench.gossip([death], from: second)
        let new = MemberUpdate.alive(MembershipBench.member(4, name: "n3"))
        for _ in 0..<2 { #expect(bench.updates(toldTo: 2) == [death]) }
        bench.gossip([new], from: second)
        for _ in 0..<4 { #expect(bench.updates(toldTo: 2) == [death, new]) }
    }

    @Test func aLeavingNodeGossipsThatItHasLeft() {
        var bench = MembershipBench.quiet(members: 3)
        bench.membership.leave(now: bench.now)
        #expect(bench.updates(toldTo: 2) == [bench.verdict(.left, bench.membership.me, by: 1)])
        bench.membership.leave(now: bench.now)
        #expect(bench.membership.takeEffects().isEmpty)
    }

    @Test func anUnlikelyIncarnationIsBelievedOnlyFromTheNodeItself() {
        let tomorrow = UInt64(MembershipBench().now.wall.milliseconds) + 86_400_000
        for odd in [MembershipBench.member(4, generation: tomorrow + 1), MembershipBench.member(4, counter: 1 << 31)] {
            var bench = MembershipBench.quiet(members: 3)
            bench.gossip([.alive(odd)], from: second)
            let rows = [MemberRow(member: odd, state: .alive)]
            bench.receive(.exchange(rows: rows, isReply: true, Gossip(wallMilliseconds: 0)), from: second)
            #expect(bench.state(4) == nil && bench.membership.counters.malformed == 2)
            bench.gossip([.alive(odd)], from: odd)
            bench.gossip([bench.verdict(.suspect, odd)], from: second)
            #expect(bench.state(4) == .suspect, "others may speak of it once it is known")
        }
    }
}
