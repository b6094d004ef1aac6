package import CarillonActivityTypes
package import CarillonPrimitives
package import Codes

/// Checks that an event's times are plausible. A wrong one would be accepted silently, and phones would wait for ever.
package enum EventTimes {
    private static let day: Int64 = 24 * 3_600_000
    /// How far ahead an event may be scheduled: enough to publish a whole season at once.
    private static let aheadMilliseconds = 366 * day
    /// Ten years. A time that is this close to now when read as seconds, microseconds or nanoseconds is assumed to be
    /// in that unit by mistake.
    private static let nearMilliseconds = 3_652 * day

    /// Why the event's `not_before_ms` or `expires_at_ms` is refused; nil if both are plausible.
    package static func fault(_ event: PublishInput, now: WallTime) -> Fault? {
        fault(notBefore: event.notBeforeMilliseconds, expiresAt: event.expiresAtMilliseconds, now: now)
    }

    package static func fault(notBefore start: WallTime?, expiresAt end: WallTime?, now: WallTime) -> Fault? {
        guard start != nil || end != nil else { return nil }
        for (time, place) in [(start, "not_before_ms"), (end, "expires_at_ms")] {
            guard let unit = time.flatMap({ otherUnit($0.milliseconds, now: now) }) else { continue }
            return Fault(.badField, "`\(place)` looks like \(unit); expected milliseconds since 1970", at: place)
        }
        if let end, end <= now { return Fault(.badField, "`expires_at_ms` is in the past", at: "expires_at_ms") }
        guard let start else { return nil }
        if start > now, start - now > aheadMilliseconds {
            let words = "`not_before_ms` is more than a year ahead; expected milliseconds since 1970"
            return Fault(.badField, words, at: "not_before_ms")
        }
        guard let end, end <= start else { return nil }
        let words: String = "`not_before_ms` is not before expires_at_ms, so the event could never be sent"
        return Fault(.badField, words, at: "not_before_ms")
    }

    /// The unit other than milliseconds in which the number would be a time near now, if any.
    private static func otherUnit(_ time: Int64, now: WallTime) -> String? {
        func isNear(_ milliseconds: Int64) -> Bool {
            let time = WallTime(milliseconds: milliseconds)
            return now - nearMilliseconds < time && time < now + nearMilliseconds
        }
        if time > 0, time < now.milliseconds / 100, isNear(time * 1_000) { return "seconds" }
        if isNear(time / 1_000) { return "microseconds" }
        return isNear(time / 1_000_000) ? "nanoseconds" : nil
    }
}
