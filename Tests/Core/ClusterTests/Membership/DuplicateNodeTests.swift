import CarillonMembership
import Testing
import Wire

/// Later runs of members that were alive a moment ago.
@Suite struct DuplicateNodeTests {
    private static func node(_ generation: UInt64, at host: String) -> Member {
        var member = MembershipBench.member(2, generation: generation)
        member.control = "tcp://\(host):1"
        return member
    }

    private let first = node(10, at: "old")
    private let later = node(11, at: "new")

    private func bench() -> MembershipBench {
        var bench = MembershipBench()
        bench.join(first)
        bench.effects = []
        return bench
    }

    private func run(_ bench: MembershipBench) -> UInt64? {
        bench.membership.row(first.id)?.member.incarnation.generation
    }

    @Test func aLaterRunWaitsWhileTheEarlierOneResponds() {
        var bench = bench()
        bench.join(later)
        #expect(run(bench) == 10)
        for _ in 0..<20 {
            bench.respondToPings(tenths: 10) { $0.incarnation == first.incarnation ? 0 : nil }
            bench.effects = []
            bench.join(later)
            #expect(run(bench) == 10)
        }
        let duplicates = bench.membership.provenDuplicates
        #expect(duplicates.map(\.member) == [later] && duplicates.first?.control == first.control)
        bench.live(milliseconds: 600)
        #expect(bench.refusal == .running)
        // It has ended; nobody speaks of it for long.
        bench.respondToPings(tenths: 60) { $0.incarnation == first.incarnation ? 0 : nil }
        #expect(bench.membership.provenDuplicates.isEmpty && run(bench) == 10)
    }

    @Test func aNodeThatWasStartedAnewComesInAtOnce() {
        var bench = bench()
        bench.join(later)
        bench.live(milliseconds: 600)
        #expect(run(bench) == 11 && bench.membership.provenDuplicates.isEmpty)
        let responses = bench.sent(to: 2)
        #expect(responses.contains { if case .exchange(_, true, _) = $0 { true } else { false } })
        // What the former run had sent arrives late.
        bench.join(first)
        bench.respondToPings(tenths: 10) { $0.incarnation == later.incarnation ? 0 : nil }
        #expect(run(bench) == 11 && bench.membership.provenDuplicates.isEmpty)
    }

    /// The duplicate is gone, and others took it for the member: the earlier run has to begin above it.
    @Test func anEarlierRunIsToldOfALaterOneThatIsGone() {
        var bench = bench()
        bench.gossip([.alive(later), bench.verdict(.dead, later)], from: MembershipBench.member(3))
        #expect(run(bench) == 11 && bench.state(2) == .dead)
        bench.effects = []
        bench.join(first)
        let told = bench.effects.compactMap { effect -> Member? in
            if case .sendAside(_, let member) = effect { member } else { nil }
        }
        #expect(told.map(\.control) == [first.control] && told.first?.incarnation.generation == 11)
    }
}
