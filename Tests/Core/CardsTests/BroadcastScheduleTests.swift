import CarillonClockLiterals
import CarillonPrimitives
import CarillonRandomness
import Testing

@testable import CarillonCards

/// When a channel's state is broadcast again.
@Suite struct BroadcastScheduleTests {
    /// The times of the repeats that follow.
    private func repeats(_ schedule: BroadcastSchedule, isEnd: Bool) -> [Int64] {
        var (schedule, times) = (schedule, [Int64]())
        while let time = schedule.dueAt {
            times.append(time.milliseconds)
            schedule.noteRepeat(isEnd: isEnd, now: time)
        }
        return times
    }

    @Test(arguments: [(2 * second, [11 * second]), (7 * second, [])])
    func anUpdateIsRepeatedOnceIfAStartMayStillArrive(time: Int64, expected: [Int64]) {
        var schedule = BroadcastSchedule()
        schedule.noteStart(expiresAt: BootTime(milliseconds: hour), isOutdated: false, now: 0)
        #expect(schedule.dueAt == nil)
        schedule.noteBroadcast(isEnd: false, now: BootTime(milliseconds: time))
        #expect(repeats(schedule, isEnd: false) == expected)
    }

    @Test func anEndIsRepeatedUntilTheStartsHaveExpired() {
        var schedule = BroadcastSchedule()
        schedule.noteStart(expiresAt: BootTime(milliseconds: 30 * minute), isOutdated: false, now: 0)
        schedule.noteBroadcast(isEnd: true, now: BootTime(milliseconds: 20 * minute))
        #expect(repeats(schedule, isEnd: true) == [24 * minute, 28 * minute, 30 * minute + 6 * second])
        schedule.noteBroadcast(isEnd: true, now: BootTime(milliseconds: 31 * minute))
        #expect(schedule.dueAt == nil)
    }

    /// Starts leave for 20 s, wait up to 8 s for APNs and up to 5 s for their phone. So does each broadcast.
    @Test(arguments: 1...20 as ClosedRange<UInt64>) func everyFanGetsTheGoalWithinFifteenSeconds(seed: UInt64) {
        var random = SplitMix64(seed: seed)
        let (goal, wait) = (random.below(26 * second), 1 + random.below(seed % 2 == 0 ? 100 : 8 * second))
        let fans = (0..<1_000).map { index in
            let (sent, accepted) = (Int64(index) * 20, Int64(index) * 20 + random.below(wait))
            return (hasGoal: sent >= goal, accepted: accepted, arrived: accepted + random.below(5 * second))
        }
        let answers = Dictionary(grouping: fans, by: \.accepted)
        var (schedule, broadcasts) = (BroadcastSchedule(), [goal])
        for time in 0..<50 * second {
            if time == goal { schedule.noteBroadcast(isEnd: false, now: BootTime(milliseconds: time)) }
            for fan in answers[time] ?? [] {
                schedule.noteStart(
                    expiresAt: BootTime(milliseconds: hour), isOutdated: time >= goal && !fan.hasGoal,
                    now: BootTime(milliseconds: time))
            }
            guard schedule.dueAt?.milliseconds == time else { continue }
            broadcasts.append(time)
            schedule.noteRepeat(isEnd: false, now: BootTime(milliseconds: time))
        }
        let wrong = fans.count { fan in
            !fan.hasGoal && !broadcasts.contains { (fan.arrived...max(goal, fan.arrived) + 10 * second).contains($0) }
        }
        #expect(wrong == 0 && broadcasts.count <= 3 && schedule.dueAt == nil)
    }
}
