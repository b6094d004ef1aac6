import CarillonPrimitives
import Testing
import Wire

@testable import CarillonMembership

/// When seeds are called, tables are exchanged and dead members are probed.
@Suite struct MembershipTimerTests {
    private let second = MembershipBench.member(2)
    private let third = MembershipBench.member(3)

    /// Probes are so rare that silent members stay alive.
    private func bench(members: UInt64, seeds: [String] = []) -> MembershipBench {
        var bench = MembershipBench(
            settings: GossipSettings(probeMilliseconds: 1 << 32), seeds: seeds.map { Seed(name: $0, control: "c") })
        for number in (1...members).dropFirst() { bench.join(MembershipBench.member(number)) }
        bench.effects = []
        return bench
    }

    private func joins(_ bench: inout MembershipBench, seconds: Int64 = 1) -> [String] {
        bench.effects = []
        bench.live(milliseconds: seconds * 1000)
        return bench.effects.compactMap { if case .sendToSeed(let name, _, .join) = $0 { name } else { nil } }.sorted()
    }

    private func exchanges(_ bench: inout MembershipBench, seconds: Int64) -> [UInt64] {
        bench.effects = []
        bench.live(milliseconds: seconds * 1000)
        return bench.effects.compactMap {
            if case .send(.exchange(_, false, _), let to) = $0 { to.id.low } else { nil }
        }
    }

    private func runToExchange(_ bench: inout MembershipBench) {
        bench.live(milliseconds: bench.membership.exchangeDue - bench.now.boot)
    }

    @Test(
        arguments: [
            (1, ["n1", "n2"], ["n2"]), (1, [""], [""]), (2, ["", "n2"], []), (2, ["", "n2", "n3"], ["", "n3"]),
        ] as [(UInt64, [String], [String])])
    func seedsAreCalledOnlyWhileSomebodyIsMissing(members: UInt64, seeds: [String], called: [String]) {
        var bench = bench(members: members, seeds: seeds)
        #expect(joins(&bench) == called)
    }

    @Test(arguments: [(1, 3), (2, 1)]) func aLoneNodeCallsMoreSeedsAtOnce(members: UInt64, count: Int) {
        var bench = bench(members: members, seeds: ["a", "b", "c", "d"])
        let before = bench.membership.counters.deadProbes
        for _ in 0..<2 { #expect(Set(joins(&bench)).count == count) }
        #expect(bench.membership.counters.deadProbes - before == 2 * count)
    }

    @Test func callsBackOffUntilTheNodeIsAloneAgain() {
        var bench = bench(members: 2, seeds: ["n9"])
        #expect((1...36).filter { _ in !joins(&bench).isEmpty } == [1, 2, 4, 8, 16, 26, 36])
        bench.receive(.leave(second.incarnation), from: second)
        bench.live(milliseconds: 10_000)
        #expect(joins(&bench, seconds: 5).count == 5)
    }

    @Test func aDeadSeedIsCalledAgain() {
        var bench = bench(members: 3, seeds: ["n2", "n3"])
        bench.gossip([bench.verdict(.dead, second)], from: third)
        #expect(joins(&bench) == ["n2"])
    }

    @Test(arguments: [(32, 30), (33, 60), (65, 90)])
    func largerClustersExchangeLessOften(members: UInt64, seconds: Int64) {
        var bench = bench(members: members)
        runToExchange(&bench)
        #expect(exchanges(&bench, seconds: seconds - 1).isEmpty)
        #expect(exchanges(&bench, seconds: 1).count == 1)
    }

    @Test(arguments: [MemberState.suspect, .dead]) func onlyMembersKnownAliveGetTheTable(state: MemberState) {
        var bench = bench(members: 3)
        bench.gossip([bench.verdict(state, second)], from: third)
        #expect(Set(exchanges(&bench, seconds: 300)) == [3])
    }

    @Test(arguments: [(.dead, 10, [2]), (.dead, 11, []), (.suspect, 10, [])] as [(MemberState, UInt64, [UInt64])])
    func onlyAHealedPartitionBringsAnEarlyExchange(state: MemberState, generation: UInt64, early: [UInt64]) {
        var bench = bench(members: 9)
        runToExchange(&bench)
        bench.gossip([bench.verdict(state, second)], from: third)
        bench.gossip([.alive(MembershipBench.member(2, generation: generation, counter: 1))], from: third)
        #expect(bench.state(2) == .alive)
        #expect(exchanges(&bench, seconds: 1).isEmpty)
        #expect(exchanges(&bench, seconds: 1) == early)
        #expect(Set(exchanges(&bench, seconds: 300)).count > 1)
    }

    @Test func aDeadMemberIsPingedEveryTenSeconds() {
        var bench = bench(members: 3)
        bench.gossip([bench.verdict(.dead, second)], from: third)
        bench.live(milliseconds: 60_000)
        let pings = bench.sent(to: 2).count { if case .ping = $0 { true } else { false } }
        #expect(pings == 6 && bench.membership.counters.deadProbes == 6)
    }

    @Test func aLeavingNodeFallsSilentOnceItHasToldTheOthers() {
        var bench = bench(members: 3, seeds: ["", "n9"])
        bench.gossip([bench.verdict(.dead, second)], from: third)
        bench.membership.leave(now: bench.now)
        bench.live(milliseconds: 5000)
        bench.effects = []
        bench.live(milliseconds: 60_000)
        #expect(bench.effects.isEmpty)
    }
}
