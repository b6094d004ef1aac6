import CarillonActivityTypes
import CarillonDelivery
package import CarillonKeys
package import CarillonPrimitives
import LiveActivity
import Wire

/// One timer for each key, for its next timeline entry, its `end_after_idle_s`, or the cards that wait for its next
/// run. Rows store these times, so every owner can set the timer.
package final class KeyTimers {
    /// The longest time for which a newly loaded key is spared its automatic end (`end_after_idle_s`). Producers can
    /// then publish the events that they could not while the key had no owner.
    private static let graceMilliseconds: Int64 = 60_000

    /// When each key is checked next. An event that postpones the automatic end leaves this alone, and `takeDue` then
    /// sets a new timer.
    private var times = LargeMap<KeyState, WallTime>()
    private var line = TimeLine<WallTime, KeyState>()
    private var jumps = ClockJumps()
    /// The keys whose end seems due only because the wall clock has jumped ahead. They wait on the boot clock, since
    /// the wall clock may be set back again.
    private var sparedUntil = LargeMap<KeyState, BootTime>()
    private var spared = TimeLine<BootTime, KeyState>()

    /// When the earliest timer fires; `.distantFuture` if there is none.
    package func deadline(now: Moment) -> BootTime {
        let next: BootTime = line.first.map { now.boot + max(1, $0.time - now.wall) } ?? .distantFuture
        return spared.first.map { min(next, max($0.time, now.boot + 1)) } ?? next
    }

    package func watch(_ keyState: KeyState, notBefore earliest: WallTime = .distantPast) {
        guard let time = keyState.timerMilliseconds.map({ max($0, earliest) }), time < times[keyState] ?? .distantFuture
        else {
            return
        }
        times.updateValue(time, forKey: keyState)
        line.append(TimeLine.Entry(item: keyState, time: time))
        if line.hasDoubled { line.keep { times[$0.item] == $0.time } }
    }

    package func watch(loaded keyState: KeyState, now: Moment) {
        guard !keyState.hasPendingEntry, !keyState.hasEnded else { return watch(keyState) }
        guard let end = keyState.idleEndMilliseconds, let since = keyState.newest?.record.acceptedAtMilliseconds else {
            return
        }
        watch(keyState, notBefore: now.wall + min(Self.graceMilliseconds, end - since))
    }

    func remove(_ keyState: KeyState) {
        times.removeValue(forKey: keyState)
        if spared.count > 0 { sparedUntil.removeValue(forKey: keyState) }
    }

    /// Checks up to `count` timers, and returns the keys whose time has come.
    package func takeDue(now: Moment, atMost count: Int) -> [KeyState] {
        jumps.observe(now)
        for _ in 0..<count {
            guard let time = spared.first?.time, let keyState = spared.takeDue(now.boot) else { break }
            if sparedUntil.removeValue(forKey: keyState, if: { $0 == time }) != nil { watch(keyState) }
        }
        var due: [KeyState] = []
        for _ in 0..<count {
            guard let time = line.first?.time, let keyState = line.takeDue(now.wall) else { break }
            guard times.removeValue(forKey: keyState, if: { $0 == time }) != nil else { continue }
            if keyState.timerMilliseconds ?? .distantFuture > now.wall {
                watch(keyState)
            } else if let time = trueTimeOfEnd(keyState, now: now), time > now.boot {
                spare(keyState, until: time)
            } else {
                due.append(keyState)
            }
        }
        return due
    }

    /// Whether this many milliseconds have passed since `time`, not counting the jumps of the wall clock.
    package func hasPassed(_ milliseconds: Int64, since time: WallTime, now: Moment) -> Bool {
        jumps.observe(now)
        return now.wall - time - jumps.lead(since: time, now: now) >= milliseconds
    }

    /// When the key's end is due, not counting the jumps of the wall clock since its last event. Nil if it waits for a
    /// timeline entry, whose time is a date.
    private func trueTimeOfEnd(_ keyState: KeyState, now: Moment) -> BootTime? {
        guard !keyState.hasPendingEntry, let end = keyState.timerMilliseconds,
            let since = keyState.newest?.record.acceptedAtMilliseconds
        else { return nil }
        return now.bootTime(of: end) + jumps.lead(since: since, now: now)
    }

    private func spare(_ keyState: KeyState, until time: BootTime) {
        guard time < sparedUntil[keyState] ?? .distantFuture else { return }
        sparedUntil.updateValue(time, forKey: keyState)
        spared.append(TimeLine.Entry(item: keyState, time: time))
        if spared.hasDoubled { spared.keep { sparedUntil[$0.item] == $0.time } }
    }
}
