import CarillonClockLiterals
import CarillonDelivery
import CarillonPrimitives
import Testing

@Suite struct SendingLeaseTests {
    private let lease = SendingLease(untilBootMilliseconds: 3_000, clockMilliseconds: 1_000_000)

    private func isHeld(wall: Int64, boot: Int64) -> Bool {
        lease.isHeld(at: Moment(wallMilliseconds: 1_000_000 + wall, bootMilliseconds: boot))
    }

    @Test func endsByWhicheverClockSaysSoFirst() {
        #expect(isHeld(wall: 2_999, boot: 2_999))
        #expect(!isHeld(wall: 3_000, boot: 3_000))
        #expect(!isHeld(wall: 2_700, boot: 3_000))
        #expect(!isHeld(wall: 3_000, boot: 2_700), "the machine was paused, and its clock of the boot stood still")
    }

    @Test(arguments: [-3_600_000, -501, 501, 90_000_000] as [Int64])
    func doesNotHoldWhenTheClockWasSet(step: Int64) {
        #expect(!isHeld(wall: 1_000 + step, boot: 1_000))
    }

    @Test func nobodyJudgesClocksWithoutACluster() {
        let lease = SendingLease(untilBootMilliseconds: 3_000)
        let now = Moment(wallMilliseconds: -5, bootMilliseconds: 2_999)
        #expect(lease.isHeld(at: now) && lease.corrected(now) == now)
        #expect(SendingLease(untilBootMilliseconds: .distantFuture).isHeld(at: now.advanced(byMilliseconds: 1 << 40)))
    }

    @Test func theTimeIsThatOfTheLease() {
        let now = Moment(wallMilliseconds: 77, bootMilliseconds: 500)
        #expect(lease.corrected(now) == Moment(wallMilliseconds: 1_000_500, bootMilliseconds: 500))
    }
}
