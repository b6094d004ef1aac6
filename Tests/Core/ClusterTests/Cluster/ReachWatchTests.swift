import CarillonClockLiterals
import CarillonDelivery
import CarillonPrimitives
import Testing

@testable import CarillonCluster

@Suite struct ReachWatchTests {
    private var watch = ReachWatch(lost: 2_000, found: 5_000)

    private mutating func advance(_ now: BootTime) -> Bool { watch.advance(now: now) }

    @Test mutating func whatIsLostForAWhileIsCutOff() {
        #expect(watch.nextDeadline == nil && !advance(0))
        watch.record(.lost(since: 1_000), now: 1_500)
        #expect(watch.nextDeadline == 3_000 && !advance(2_999) && !watch.isCutOff)
        #expect(advance(3_000) && watch.isCutOff)
        #expect(watch.nextDeadline == nil && !advance(60_000))
    }

    @Test mutating func whatComesBackInTimeIsNot() {
        watch.record(.lost(since: 1_000), now: 1_000)
        watch.record(.reached, now: 2_900)
        #expect(watch.nextDeadline == nil && !advance(10_000) && !watch.isCutOff)
    }

    @Test mutating func whatIsFoundHasToStay() {
        watch.record(.lost(since: 0), now: 0)
        #expect(advance(2_000))
        watch.record(.reached, now: 10_000)
        #expect(watch.nextDeadline == 15_000 && !advance(14_999))
        watch.record(.lost(since: 14_000), now: 14_000)
        #expect(watch.nextDeadline == nil && !advance(30_000) && watch.isCutOff)
        watch.record(.idle, now: 31_000)
        watch.record(.reached, now: 33_000)
        #expect(watch.nextDeadline == 36_000 && advance(36_000) && !watch.isCutOff)
    }
}
