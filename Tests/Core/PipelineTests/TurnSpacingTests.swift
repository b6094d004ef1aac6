import CarillonClockLiterals
import CarillonPrimitives
import CarillonRandomness
import Testing

@testable import CarillonPipeline

@Suite struct TurnSpacingTests {
    private func makeSpacing(_ gather: Int64) -> TurnSpacing {
        TurnSpacing(gatherMilliseconds: gather, turnsMin: TurnLimits().spacedTurnsMin)
    }

    /// Runs for a minute, with random arrivals and with callers that need two turns for each request.
    private func run(gather: Int64 = 10, perSecond: UInt64 = 0, waiting: Int = 0, nodes: Int = 0, seed: UInt64 = 1)
        -> (turns: Int, waitingServed: Int)
    {
        var (spacing, random) = (makeSpacing(gather), SplitMix64(seed: seed))
        var (queued, turns, served, nextAt) = (0, 0, 0, Int64(0))
        for now in 0..<Int64(60_000) {
            if random.next() % 1_000 < perSecond { queued += 1 }
            guard now >= nextAt else { continue }
            let repeated = turns % 2 == 0 ? waiting : 0
            nextAt =
                now + spacing.interval(after: queued + repeated, flushingNodes: nodes, now: WallTime(milliseconds: now))
            (queued, turns, served) = (0, turns + 1, served + repeated)
        }
        return (turns, served)
    }

    @Test(arguments: 1...5 as ClosedRange<UInt64>) func aRandomStreamIsSpaced(seed: UInt64) {
        #expect(run(perSecond: 400, seed: seed).turns < 26_000)
        #expect(run(perSecond: 480, nodes: 12, seed: seed).turns < 15_000)
    }

    @Test func aLongerWindowDoesNotLengthenTheRests() {
        #expect(run(gather: 50, perSecond: 400) == run(perSecond: 400))
    }

    /// A request takes 4 ms, or 7 with rests.
    @Test func aCallerOnASlowDiskIsSeldomTried() {
        var (spacing, now, served) = (makeSpacing(10), Int64(0), 0)
        while now < 300_000 {
            now += 4 + spacing.interval(after: 1, flushingNodes: 0, now: WallTime(milliseconds: now))
            served += 1
        }
        #expect(served > 74_000)
    }

    @Test func nothingWaitsInAThinStreamOrWithoutAWindow() {
        #expect(run(perSecond: 100).turns == 60_000 && run(gather: 0, perSecond: 900).turns == 60_000)
    }

    @Test(arguments: [1, 8, 100]) func callersThatWaitForTheirAcksAreHardlySlowed(count: Int) {
        #expect(run(waiting: count).waitingServed > count * 29_800)
    }
}
