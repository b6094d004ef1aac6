import Testing

@testable import CarillonAPNs

/// Boot time starts at an odd place and the wall clock at a real date, so that mixing them up shows.
private let boot: Int64 = 777_000
private let wall: Int64 = 1_790_000_000_000
private let minute: Int64 = 60_000

private func signedSchedule(renewAfterMilliseconds: Int64 = 45 * minute) -> ProviderTokenSchedule {
    var schedule = ProviderTokenSchedule(renewAfterMilliseconds: renewAfterMilliseconds)
    schedule.signed(bootMilliseconds: boot, wallMilliseconds: wall)
    return schedule
}

@Suite struct ProviderTokenScheduleTests {
    @Test func signsFirstAndThenAfter45Minutes() {
        var schedule = ProviderTokenSchedule()
        #expect(schedule.decide(bootMilliseconds: boot, wallMilliseconds: wall) == .sign)
        schedule.signed(bootMilliseconds: boot, wallMilliseconds: wall)
        for (minutes, decision) in [(0, ProviderTokenSchedule.Decision.keep), (44, .keep), (45, .sign), (300, .sign)] {
            let later = Int64(minutes) * minute
            #expect(schedule.decide(bootMilliseconds: boot + later, wallMilliseconds: wall + later) == decision)
        }
    }

    @Test func aTokenThatExpiredWhileTheBootClockStoodStillIsRenewed() {
        var schedule = signedSchedule()
        schedule.accepted(serial: 1)
        let (later, muchLater) = (boot + 2 * minute, wall + 62 * minute)
        #expect(schedule.decide(bootMilliseconds: later, wallMilliseconds: muchLater) == .keep, "the step may be wrong")
        schedule.expired(serial: 1, bootMilliseconds: later)
        #expect(schedule.decide(bootMilliseconds: later, wallMilliseconds: muchLater) == .sign)
    }

    /// A pool made long before its first send must not age a token that does not exist yet.
    @Test func ageCountsFromTheSigning() {
        var schedule = ProviderTokenSchedule()
        let late = boot + 45 * minute
        #expect(schedule.decide(bootMilliseconds: late, wallMilliseconds: wall) == .sign)
        schedule.signed(bootMilliseconds: late, wallMilliseconds: wall)
        #expect(
            schedule.decide(bootMilliseconds: late + 10 * minute, wallMilliseconds: wall + 10 * minute) == .keep)
    }

    @Test func settingIsHeldBetween20And55Minutes() {
        #expect(ProviderTokenSchedule(renewAfterMilliseconds: 1).renewAfterMilliseconds == 20 * minute)
        #expect(ProviderTokenSchedule(renewAfterMilliseconds: 90 * minute).renewAfterMilliseconds == 55 * minute)
    }

    @Test(arguments: [-120, 120] as [Int64])
    func clockStepRenewsOnceAndNotBefore20Minutes(stepMinutes: Int64) {
        var schedule = signedSchedule()
        let step = stepMinutes * minute
        var signings: [Int64] = []
        for minutes in Int64(1)...120 {
            let now = boot + minutes * minute
            let shown = wall + minutes * minute + (minutes >= 5 ? step : 0)
            if schedule.decide(bootMilliseconds: now, wallMilliseconds: shown) == .sign {
                signings.append(minutes)
                schedule.signed(bootMilliseconds: now, wallMilliseconds: shown)
            }
        }
        #expect(signings == [20, 65, 110])
    }

    @Test func smallCorrectionsOfTheClockChangeNothing() {
        var schedule = signedSchedule()
        let later = 30 * minute
        #expect(schedule.decide(bootMilliseconds: boot + later, wallMilliseconds: wall + later + 4 * minute) == .keep)
    }

    @Test func expiryReportedLateRenewsAtOnceAndOnlyOnce() {
        var schedule = signedSchedule()
        let now = boot + 30 * minute
        for _ in 0..<10_000 { schedule.expired(serial: 1, bootMilliseconds: now) }
        #expect(schedule.decide(bootMilliseconds: now, wallMilliseconds: wall + 30 * minute) == .sign)
        schedule.signed(bootMilliseconds: now, wallMilliseconds: wall + 30 * minute)
        // Answers to requests with the old token still come in.
        for _ in 0..<10_000 { schedule.expired(serial: 1, bootMilliseconds: now + 10) }
        #expect(schedule.decide(bootMilliseconds: now + 10, wallMilliseconds: wall + 30 * minute) == .keep)
    }

    @Test func expiryReportedEarlyHoldsAndNeverSpins() {
        var schedule = signedSchedule()
        var now = boot
        var signings: [Int64] = []
        var tries = 0
        while now < boot + 61 * minute {
            switch schedule.decide(bootMilliseconds: now, wallMilliseconds: wall + now - boot) {
            case .sign:
                schedule.signed(bootMilliseconds: now, wallMilliseconds: wall + now - boot)
                signings.append((now - boot) / minute)
            case .hold(let until):
                #expect(until > now)
                now = until
            case .keep:
                tries += 1
                schedule.expired(serial: schedule.serial, bootMilliseconds: now)
            }
        }
        #expect(signings == [20, 40, 60])
        // One every 15 s.
        #expect(tries < 250)
    }

    @Test func refusalsHoldAndEndWithAGoodResponse() {
        var schedule = signedSchedule()
        var waits: [Int64] = []
        var now = boot
        for _ in 0..<4 {
            schedule.expired(serial: 1, bootMilliseconds: now)
            let shown = wall + now - boot
            guard case .hold(let until) = schedule.decide(bootMilliseconds: now, wallMilliseconds: shown) else {
                Issue.record("expected a hold")
                return
            }
            waits.append(until - now)
            now = until
        }
        #expect(waits == [15_000, 15_000, 15_000, 15_000])
        schedule.accepted(serial: 1)
        #expect(schedule.decide(bootMilliseconds: now, wallMilliseconds: wall + now - boot) == .keep)
        schedule.expired(serial: 1, bootMilliseconds: now)
        // It was good before: perhaps only that connection thinks otherwise.
        let shown = wall + now - boot
        #expect(
            schedule.decide(bootMilliseconds: now, wallMilliseconds: shown) == .hold(untilMilliseconds: now + 1_000))
    }

    /// Signed by a clock that was an hour off, in either direction, and refused for it: the right clock signs at once.
    @Test(arguments: [true, false]) func aTokenThatWasNeverAcceptedIsReplacedWhenTheClockIsPutRight(isLate: Bool) {
        var schedule = signedSchedule()
        if isLate {
            schedule.expired(serial: 1, bootMilliseconds: boot)
        } else {
            schedule.refused(serial: 1)
        }
        let later = boot + 30_000
        #expect(schedule.decide(bootMilliseconds: later, wallMilliseconds: wall + 30_000) == .keep)
        let right = wall + (isLate ? 65 : -65) * minute
        #expect(schedule.decide(bootMilliseconds: later, wallMilliseconds: right) == .sign)
        schedule.signed(bootMilliseconds: later, wallMilliseconds: right)
        #expect(schedule.decide(bootMilliseconds: later, wallMilliseconds: right) == .keep)
        // Nobody has refused this one: it is kept for its 20 minutes.
        #expect(schedule.decide(bootMilliseconds: later, wallMilliseconds: wall) == .keep)
    }

    @Test func illegalSequencesAreHarmless() {
        var schedule = ProviderTokenSchedule()
        schedule.expired(serial: 1, bootMilliseconds: boot)
        schedule.accepted(serial: 7)
        #expect(schedule.decide(bootMilliseconds: boot, wallMilliseconds: wall) == .sign)
        schedule.signed(bootMilliseconds: boot, wallMilliseconds: wall)
        #expect(schedule.decide(bootMilliseconds: boot - 5000, wallMilliseconds: wall) == .keep)
    }
}
