import CarillonPrimitives
import Testing
import Wire

@testable import CarillonMembership

/// A node that was paused does not blame its peers for the silence.
@Suite struct PausedNodeTests {
    private let second = MembershipBench.member(2)
    private let third = MembershipBench.member(3)

    @Test(arguments: [false, true]) func aSuspectKeepsItsTimeToRefute(wakesByMessage: Bool) {
        var bench = MembershipBench.quiet(members: 3)
        bench.gossip([bench.verdict(.suspect, second)], from: third)
        bench.now = bench.now.advanced(byMilliseconds: 60_000)
        if wakesByMessage { bench.gossip([], from: third) }
        bench.tick()
        // The suspicion's 3 s, and one time-out to read what has arrived.
        bench.live(milliseconds: 3_249)
        #expect(bench.state(2) == .suspect)
        bench.live(milliseconds: 1)
        #expect(bench.state(2) == .dead && bench.membership.counters.stalls == 1)
    }

    @Test(arguments: [(250, 0), (251, 1)]) func onlyMoreThanATimeOutIsAStall(lateness: Int64, stalls: Int) {
        var bench = MembershipBench()
        bench.tick(after: bench.membership.nextDeadline - bench.now.boot + lateness)
        #expect(bench.membership.counters.stalls == UInt64(stalls) && bench.membership.health == stalls)
    }

    @Test(arguments: [false, true]) func aProbeWaitsForItsUnreadAck(hasAskedOthers: Bool) throws {
        var bench = MembershipBench.quiet(members: 3)
        let probe = try bench.nextProbe()
        if hasAskedOthers { bench.live(milliseconds: 250) }
        bench.tick(after: 60_000)
        bench.live(milliseconds: 249)
        bench.ack(probe.sequence, from: probe.node)
        let counters = bench.membership.counters
        #expect(counters.acks == 1 && counters.failures == 0 && counters.indirect == (hasAskedOthers ? 1 : 0))
    }

    @Test func theNextProbeStartsOnlyAfterATimeOut() {
        var bench = MembershipBench.quiet(members: 3)
        bench.tick(after: 60_000)
        bench.live(milliseconds: 249)
        #expect(bench.membership.counters.probes == 0)
    }

    @Test func aPausedRelaySendsNoNack() {
        var bench = MembershipBench.quiet(members: 3)
        bench.receive(.pingRequest(sequence: 77, node: third.id, Gossip(wallMilliseconds: 0)), from: second)
        bench.tick(after: 1_000)
        #expect(!bench.sent(to: 2).contains(.nack(sequence: 77)))
    }
}
