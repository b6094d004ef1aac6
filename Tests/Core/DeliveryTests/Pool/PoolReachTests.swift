import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonDelivery

/// Whether APNs is out of reach.
@Suite struct PoolReachTests {
    @Test func nothingIsLostBeforeAConnectionIsWanted() {
        let bench = PoolBench(min: 0)
        #expect(bench.pool.reach == .idle)
    }

    @Test func theFirstConnectionIsMissedFromItsBeginning() {
        var bench = PoolBench()
        bench.wait(500)
        bench.need(1)
        #expect(bench.pool.reach == .lost(since: 500))
        bench.opened(1)
        #expect(bench.pool.reach == .reached)
    }

    @Test func aLossCountsFromTheLastConnectionThroughAllAttempts() {
        var bench = PoolBench()
        bench.ready(limit: 10)
        bench.wait(1_000)
        bench.closed(1)
        #expect(bench.pool.reach == .lost(since: 1_000))
        for id in 2...5 as ClosedRange<UInt64> {
            bench.closed(id)
            bench.wait(10_000)
        }
        #expect(bench.pool.reach == .lost(since: 1_000, missedSince: 1_000))
        bench.opened(6)
        #expect(bench.pool.reach == .reached)
    }

    @Test func aSilentConnectionIsLostWhenItIsGivenUp() {
        var bench = PoolBench()
        bench.ready(limit: 10)
        bench.begin()
        bench.wait(3_000)
        #expect(bench.said().contains(.ping(connection(1))))
        #expect(bench.pool.reach == .reached)
        bench.wait(5_000)
        #expect(bench.said().contains(.close(connection(1), .silent)))
        bench.closed(1)
        #expect(bench.pool.reach == .lost(since: 3_000), "when it was asked")
    }

    /// Else a node would get its keys back as soon as it has given them away.
    @Test func whatRequestsHaveWaitedForIsMissedUntilItIsBack() {
        var bench = PoolBench()
        bench.pool.start(now: bench.now)
        bench.effects += bench.pool.takeEffects()
        bench.closed(1)
        #expect(bench.pool.reach == .lost(since: 0), "nobody has sent anything there")
        bench.wait(500)
        bench.need(1)
        bench.need(0)
        #expect(bench.pool.reach == .lost(since: 0, missedSince: 500))
        bench.wait(1_000)
        bench.opened(2)
        #expect(bench.pool.reach == .reached)
        // There was a connection, so every node misses the next: handing keys to another one would be of no use.
        bench.closed(2)
        #expect(bench.pool.reach == .lost(since: 1_500))
        bench.wait(10_000)
        bench.closed(3)
        #expect(bench.pool.reach == .lost(since: 1_500, missedSince: 11_500))
    }

    /// An idle connection that vanished is no trouble for hours.
    @Test func aNewConnectionEndsTheProblemOfAnIdleOne() {
        var bench = PoolBench()
        bench.ready(limit: 10)
        bench.wait(60_000)
        bench.wait(5_000)
        #expect(bench.said().contains(.close(connection(1), .silent)))
        #expect(bench.pool.problem?.reason == "connections stop responding")
        bench.closed(1)
        bench.opened(2)
        #expect(bench.pool.problem == nil)
        bench.closed(2)
        #expect(bench.pool.problem != nil, "it ended before it served")
        bench.wait(8_000)
        bench.opened(3)
        bench.begin()
        bench.pool.requestFinished(connection(3), .cutOff, now: bench.now)
        bench.effects += bench.pool.takeEffects()
        bench.closed(3)
        bench.wait(16_000)
        bench.opened(4)
        #expect(bench.pool.problem != nil, "requests met it")
        // What waited may have expired: then nothing is tried again, and nobody misses anything.
        let minutes = bench.now.boot + 120_000
        #expect(bench.pool.problem?.isRecent(bootMilliseconds: minutes) == false, "nobody has tried since")
    }

    @Test func aConnectionThatOnlyFinishesStillReaches() {
        var bench = PoolBench()
        bench.ready(limit: 10)
        bench.begin()
        bench.goAway(1)
        #expect(bench.pool.reach == .reached)
    }

    @Test func refusedCredentialsAreNoLoss() {
        var bench = PoolBench()
        bench.need(1)
        bench.closed(1, .credentialsRefused)
        #expect(bench.pool.reach == .idle)
    }

    @Test func anIdlePoolThatWantsNoConnectionHasLostNone() {
        var bench = PoolBench(min: 0)
        bench.ready(limit: 10)
        bench.closed(1)
        #expect(bench.pool.reach == .idle)
    }

    @Test func onePoolThatReachesIsEnough() {
        let lost = Reach.lost(since: 5)
        #expect(lost.merged(with: .reached) == .reached && Reach.reached.merged(with: lost) == .reached)
        #expect(lost.merged(with: .idle) == lost && Reach.idle.merged(with: lost) == lost)
        #expect(lost.merged(with: .lost(since: 9)) == .lost(since: 9))
        #expect(Reach.idle.merged(with: .idle) == .idle)
    }

    /// A host that answers says nothing of another one.
    @Test func whereRequestsWaitNothingMakesUpForTheLoss() {
        let missed = Reach.lost(since: 5, missedSince: 8)
        for (other, both) in [
            (Reach.reached, Reach.lost(since: 8, missedSince: 8)), (.idle, missed),
            (.lost(since: 6), .lost(since: 6, missedSince: 8)), (.lost(since: 9), .lost(since: 8, missedSince: 8)),
            (.lost(since: 9, missedSince: 9), .lost(since: 8, missedSince: 8)),
        ] {
            #expect(missed.merged(with: other) == both && other.merged(with: missed) == both)
        }
        #expect(Reach.lost(since: 5).merged(with: .reached) == .reached)
    }
}
