import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonCluster

/// How many names of a node that hands over are without service at once.
@Suite struct HandoffTrackerTests {
    private func draining() -> HandoffTracker {
        var tracker = HandoffTracker()
        tracker.drain(giveUpAt: .distantFuture, now: 0)
        return tracker
    }

    private func looks(_ tracker: inout HandoffTracker, now: BootTime) -> Bool { tracker.beginPoll(now: now) }

    @Test func aShardCountsUntilItsNewOwnerServesIt() {
        var tracker = draining()
        tracker.add(1, keyCount: 200, until: 100)
        tracker.add(2, keyCount: 300, until: 100)
        tracker.add(2, keyCount: 300, until: 100)
        #expect(tracker.count == 2 && tracker.keyCount == 500)
        tracker.moveOn(1, now: 10)
        #expect(tracker.count == 2 && tracker.keyCount == 500)
        tracker.noteServed(1)
        tracker.noteServed(1)
        #expect(tracker.count == 1 && tracker.keyCount == 300)
        tracker.noteServed(2)
        #expect(tracker.count == 1, "it is not let go yet")
        tracker.forget(2)
        #expect(tracker.count == 0 && tracker.keyCount == 0)
    }

    @Test func aShardOfWhichNothingIsHeardCountsForAMoment() {
        var tracker = draining()
        tracker.add(1, keyCount: 200, until: 100)
        tracker.moveOn(1, now: 1_000)
        #expect(looks(&tracker, now: 1_499) && tracker.count == 1)
        #expect(looks(&tracker, now: 1_509) && tracker.count == 0 && tracker.keyCount == 0)
    }

    @Test func aShardThatComesBackCountsOnce() {
        var tracker = draining()
        tracker.add(1, keyCount: 200, until: 100)
        tracker.moveOn(1, now: 10)
        tracker.add(1, keyCount: 210, until: 200)
        #expect(tracker.count == 1 && tracker.keyCount == 210)
    }

    @Test func whatIsWantedWaitsForRoom() {
        var tracker = HandoffTracker()
        #expect(tracker.nextDeadline == nil)
        tracker.want(1, epoch: 4, now: 1)
        tracker.want(1, epoch: 5, now: 2)
        #expect(tracker.wanted[1]?.epoch == 5 && tracker.wanted[1]?.since == 1 && tracker.count == 0)
        #expect(looks(&tracker, now: 10) && !looks(&tracker, now: 15))
        tracker.removeRequest(1)
        tracker.add(1, keyCount: 7, until: 100)
        tracker.want(1, epoch: 5, now: 2)
        #expect(tracker.wanted.isEmpty, "it is under way already")
        tracker.moveOn(1, now: 16)
        tracker.noteServed(1)
        #expect(tracker.nextDeadline == nil)
    }

    @Test func aServedShardMakesRoomAtOnce() {
        var tracker = draining()
        tracker.add(1, keyCount: 200, until: 100)
        tracker.moveOn(1, now: 10)
        #expect(looks(&tracker, now: 10) && !looks(&tracker, now: 11))
        tracker.noteServed(1)
        #expect(looks(&tracker, now: 11))
    }
}
