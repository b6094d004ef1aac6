import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonDelivery

/// Firewalls forget connections on which nothing was said for a while, and tell nobody.
@Suite struct QuietConnectionTests {
    private func bench(quiet: Int64) -> PoolBench {
        var bench = PoolBench()
        bench.ready(limit: 10)
        bench.wait(quiet)
        bench.effects = []
        bench.pool.wake(now: bench.now)
        bench.effects += bench.pool.takeEffects()
        return bench
    }

    @Test func aRequestWaitsForASignOfLifeOfAQuietConnection() {
        var bench = bench(quiet: 3_000)
        #expect(bench.said() == [.ping(connection(1))])
        #expect(bench.pool.room == 0 && bench.begin() == nil)
        bench.need(1)
        bench.pool.wake(now: bench.now)
        bench.effects += bench.pool.takeEffects()
        #expect(bench.said() == [], "neither a second question nor a second connection")
        bench.pool.pong(connection(1), now: bench.now)
        bench.pool.wake(now: bench.now)
        bench.effects += bench.pool.takeEffects()
        #expect(bench.begin() == 1 && bench.said() == [])
    }

    @Test func anotherConnectionFollowsSoonWhenNoneComes() {
        var bench = bench(quiet: 3_000)
        bench.need(1)
        #expect(bench.pool.nextDeadline == 4_000)
        bench.effects = []
        bench.wait(1_000)
        #expect(bench.said() == [.close(connection(1), .silent), .connect(connection(2))])
        bench.closed(1, .asked)
        bench.opened(2, limit: 10)
        #expect(bench.begin() == 2)
        #expect(bench.pool.problem == nil, "no request met it")
    }

    @Test func whereSomethingWasHeardLatelyNothingWaits() {
        var bench = bench(quiet: 2_999)
        #expect(bench.said() == [] && bench.begin() == 1)
        bench.wait(2_000)
        bench.pool.wake(now: bench.now)
        bench.effects += bench.pool.takeEffects()
        #expect(bench.begin() == 1, "with requests under way silence has its own rules")
    }

    /// While nobody tries again nobody misses anything.
    @Test func aProblemLastsAsLongAsItIsMet() {
        var bench = PoolBench()
        bench.ready(limit: 10)
        bench.begin()
        bench.wait(3_000)
        bench.wait(5_000)
        #expect(bench.pool.problem?.reason == "connections stop responding")
        bench.closed(1)
        bench.opened(2)
        bench.wait(30_000)
        #expect(bench.pool.problem.map { $0.milliseconds < 15_000 } ?? true)
    }
}
