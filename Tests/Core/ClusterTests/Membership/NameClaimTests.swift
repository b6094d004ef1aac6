import CarillonPrimitives
import Testing
import Wire

@testable import CarillonMembership

/// When a process that claims a member's name is let in, and how a refused one behaves.
@Suite struct NameClaimTests {
    private let second = MembershipBench.member(2)

    private func run(_ generation: UInt64, at host: String = "new") -> Member {
        var member = MembershipBench.member(2, generation: generation)
        member.control = "tcp://\(host):1"
        return member
    }

    @Test(arguments: [("10.0.0.2", false), ("host", true)])
    func onlyANumericAddressProvesThatTheEarlierRunEnded(host: String, waits: Bool) {
        var bench = MembershipBench()
        bench.join(run(10, at: host))
        bench.join(run(11, at: host))
        #expect(bench.membership.isWaiting(second.id, generation: 11) == waits)
        #expect(!bench.membership.isWaiting(second.id, generation: 10))
    }

    @Test func aSuspectIsReplacedAtOnce() {
        var bench = MembershipBench.quiet(members: 3)
        bench.gossip([bench.verdict(.suspect, second)], from: MembershipBench.member(3))
        bench.join(run(11))
        #expect(bench.membership.member(named: "n2") == run(11))
    }

    @Test func aPauseOfThisNodeDoesNotDecideTheClaim() {
        var bench = MembershipBench.quiet(members: 3)
        bench.join(run(11))
        bench.tick(after: 2_000)
        #expect(bench.membership.member(named: "n2") == second)
        bench.live(milliseconds: 1_000)
        #expect(bench.membership.member(named: "n2") == run(11))
    }

    @Test func anAckToAnEarlierPingProvesNothing() throws {
        var bench = MembershipBench.quiet(members: 2)
        let probe = try bench.nextProbe()
        bench.live(milliseconds: 1)
        bench.join(run(11))
        bench.ack(probe.sequence, from: second.id)
        #expect(bench.membership.provenDuplicates.isEmpty)
        bench.ack(probe.sequence + 1, from: second.id)
        #expect(bench.membership.provenDuplicates.map(\.member) == [run(11)])
    }

    @Test func aDuplicateSucceedsHalfAMinuteAfterTheMemberLeft() {
        var bench = MembershipBench.quiet(members: 2)
        bench.join(run(11))
        bench.ack(bench.membership.sequence, from: second.id)
        bench.receive(.leave(second.incarnation), from: second)
        for _ in 0..<30 {
            bench.gossip([.alive(run(11))], from: run(11))
            #expect(bench.state(2) == .left)
            bench.live(milliseconds: 1_000)
            bench.join(run(11))
        }
        #expect(bench.state(2) == .alive && bench.membership.provenDuplicates.isEmpty)
    }

    @Test(arguments: [RefusalReason.running, .nameTaken])
    func aRefusedDuplicateIgnoresJoinsForHalfAMinute(reason: RefusalReason) {
        var bench = MembershipBench()
        for _ in 0..<2 { bench.receive(.refused(code: reason, detail: ""), from: second) }
        #expect(bench.effects.count == 1, "it is logged once")
        bench.live(milliseconds: 29_000)
        bench.join(second)
        #expect(bench.state(2) == nil)
        bench.live(milliseconds: 1_000)
        bench.join(second)
        #expect(bench.state(2) == .alive)
    }

    @Test func aFreshNodeIgnoresADuplicateForHalfAMinute() {
        var bench = MembershipBench()
        var duplicate = second
        duplicate.isDuplicate = true
        bench.live(milliseconds: 29_999)
        bench.join(duplicate)
        #expect(bench.state(2) == nil)
        bench.live(milliseconds: 1)
        bench.join(duplicate)
        #expect(bench.membership.member(named: "n2") == second)
    }

    @Test(arguments: ["n1", "n2"]) func claimsAreBounded(name: String) {
        var bench = MembershipBench.quiet(members: 2)
        for number: UInt64 in 10..<40 { bench.join(MembershipBench.member(number, name: name)) }
        #expect(bench.membership.duplicates.count == 16 && bench.membership.rows.count == 2)
    }
}
