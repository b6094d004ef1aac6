import ActivityTypes
import Delivery
package import Keys
import LiveActivity
package import Primitives
import Wire

/// The timers of `end_after_idle_s`. A key's newest record stores the time, so every owner can set the timer.
package final class IdleEnds {
    /// How long a loaded key waits at most for events that producers could not publish while it had no owner.
    private static let graceMilliseconds: Int64 = 60_000

    /// When each key is checked next, in milliseconds since 1970. An event that postpones the end changes no timer.
    private var times: LargeMap<Name, Int64> = LargeMap()
    private var line: TimeLine<Name> = TimeLine()

    /// In milliseconds since boot.
    package func deadline(now: Moment) -> Int64 {
        line.first.map { now.bootMilliseconds + max(1, $0.milliseconds - now.wallMilliseconds) } ?? .max
    }

    package func watch(_ name: Name, notBefore earliest: Int64 = .min) {
        guard let time = name.idleEndMilliseconds.map({ max($0, earliest) }), time < times[name] ?? .max else { return }
        times.updateValue(time, forKey: name)
        line.append(TimeLine.Entry(name: name, milliseconds: time))
        if line.hasDoubled { line.keep { times[$0.name] == $0.milliseconds } }
    }

    package func watch(loaded name: Name, now: Moment) {
        guard let end = name.idleEndMilliseconds, let since = name.newest?.record.acceptedAtMilliseconds else { return }
        watch(name, notBefore: now.wallMilliseconds + min(Self.graceMilliseconds, end - since))
    }

    func remove(_ name: Name) { times.removeValue(forKey: name) }

    /// Checks up to `count` timers, and returns the keys that are to be ended.
    package func takeDue(now: Moment, atMost count: Int) -> [Name] {
        var due: [Name] = []
        for _ in 0..<count {
            guard let time = line.first?.milliseconds, let name = line.takeDue(now.wallMilliseconds) else { break }
            guard times.removeValue(forKey: name, if: { $0 == time }) != nil else { continue }
            if name.idleEndMilliseconds ?? .max <= now.wallMilliseconds { due.append(name) } else { watch(name) }
        }
        return due
    }
}
