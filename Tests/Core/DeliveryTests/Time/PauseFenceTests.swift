import CarillonPrimitives
import Testing

@testable import CarillonDelivery

@Suite struct PauseFenceTests {
    private var fence = PauseFence()

    private mutating func overdue(at now: Int64, leaseUntil: Int64 = .max, paused: Set<UInt16>) -> Set<UInt16> {
        var lease = SendingLease(untilBootMilliseconds: BootTime(milliseconds: leaseUntil))
        lease.pausedApps = paused
        fence.observe(lease, now: BootTime(milliseconds: now))
        return fence.overdueApps
    }

    @Test mutating func aStalledLoopWritesNothingThatItChoseBeforeThePause() {
        #expect(overdue(at: 0, leaseUntil: 2_000, paused: []) == [])
        #expect(overdue(at: 7_000, leaseUntil: 9_000, paused: [3]) == [3])
        #expect(overdue(at: 7_001, leaseUntil: 9_000, paused: [3]) == [3])
        fence.noteCut([3])
        #expect(overdue(at: 7_002, leaseUntil: 9_000, paused: [3]) == [])
    }

    @Test(arguments: [(Int64.max, 500), (200, 200)] as [(Int64, Int64)])
    mutating func earlierRequestsGetAMomentWithinTheirLease(leaseUntil: Int64, deadline: Int64) {
        #expect(overdue(at: 0, leaseUntil: leaseUntil, paused: []) == [])
        #expect(overdue(at: deadline - 1, paused: [3]) == [])
        #expect(overdue(at: deadline, paused: [3]) == [3])
        #expect(overdue(at: deadline + 1, paused: []) == [])
    }
}
