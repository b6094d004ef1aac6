import CarillonClockLiterals
import CarillonPrimitives
import Testing

/// A door in virtual time, and producers of both kinds.
@Suite struct BatchingTests {
    /// Runs for 20 s. A stream sends `perMillisecond` whatever happens; each of the `waiting` callers sends again
    /// 1 ms after its message was taken. Returns the messages and the turns that took any.
    private func run(
        milliseconds: Int64 = 5, perMillisecond: Double = 0, streamEnds: Int64 = .max, waiting: Int = 0, from: Int64 = 0
    )
        -> (
            messages: Int, turns: Int
        )
    {
        var batching = Batching(milliseconds: milliseconds)
        var (messages, turns, streamed) = (0, 0, 0)
        for now in 1...Int64(20_000) where now >= batching.until.milliseconds {
            let due = Int(Double(min(now, streamEnds)) * perMillisecond)
            let count = due - streamed + (now >= from ? waiting : 0)
            streamed = due
            batching.took(count, isAll: true, now: BootTime(milliseconds: now))
            messages += count
            turns += min(count, 1)
        }
        return (messages, turns)
    }

    @Test func aStreamIsTakenInFewTurns() {
        let result = run(perMillisecond: 1)
        #expect(result.messages >= 19_995 && result.turns < 4_500)
    }

    @Test func aStreamWithARhythmGathersToo() {
        var batching = Batching(milliseconds: 10)
        var (waiting, turns) = (0, 0)
        for now in (1...20_000).map(BootTime.init(milliseconds:)) {
            waiting += now.milliseconds % 100 == 70 ? 51 : 1
            guard now >= batching.until else { continue }
            batching.took(waiting, isAll: true, now: now)
            (waiting, turns) = (0, turns + 1)
        }
        #expect(turns < 4_000)
    }

    @Test func aThinStreamNeverWaits() {
        let result = run(perMillisecond: 0.1)
        #expect(result.turns == result.messages)
    }

    @Test(arguments: [1, 2, 8, 30]) func callersThatWaitForTheirResponsesAreHardlySlowed(_ count: Int) {
        #expect(run(waiting: count).messages > count * 20_000 * 96 / 100)
    }

    @Test(arguments: [0.02, 0.3]) func callersThatJoinAThinnerStreamAreHardlySlowed(_ perMillisecond: Double) {
        for from in stride(from: Int64(1_000), to: 1_100, by: 5) {
            let result = run(milliseconds: 10, perMillisecond: perMillisecond, waiting: 8, from: from)
            #expect(result.messages > 8 * 18_000, "\(from)")
        }
    }

    @Test func callersThatWaitAreFreedSoonAfterTheStreamHasEnded() {
        #expect(run(perMillisecond: 15, streamEnds: 1_000, waiting: 2).turns > 18_000)
    }

    @Test func nothingGathersWhenItIsSwitchedOffOrMuchComes() {
        #expect(run(milliseconds: 0, perMillisecond: 1).turns == 20_000)
        #expect(run(perMillisecond: 100).turns == 20_000)
    }
}
