import Codes

/// Rules about times, which are seconds since 1970 everywhere inside `aps`.
extension PayloadRules {
    /// The value from which a time is assumed to be in milliseconds by mistake. As seconds, it would be the year 5138
    /// (Docs/APNs.md 4.8).
    private static var millisecondsFrom: Double { 1e11 }

    mutating func checkTimestamp(_ bytes: Span<UInt8>) {
        let member = visitor[.timestamp]
        if member.kind?.isNumber == true, case let seconds = number(member, bytes), seconds < Self.millisecondsFrom {
            report.producerTimestampSeconds = whole(seconds)
            report.timestampOffset = member.spelled.lowerBound
        }
        guard inspector.requireTimestamp else { return }
        guard let kind = member.kind else {
            if let offset = visitor.rootTimestamp {
                add(.timestampMisplaced, .error, at: offset, "timestamp")
            } else {
                addMissing(.timestampMissing, .error, .timestamp)
            }
            return
        }
        guard kind.isNumber else { return addMissing(.timestampType, .error, .timestamp) }
        let seconds = number(member, bytes)
        guard seconds < Self.millisecondsFrom else { return add(.timestampMilliseconds, .error, .timestamp) }
        let ahead = seconds - Double(nowSeconds)
        if ahead > Double(PayloadInspector.futureToleranceSeconds) {
            add(.timestampFuture, .warning, .timestamp, "aps.timestamp is \(Int64(ahead)) s ahead of the clock")
        } else if -ahead > Double(PayloadInspector.pastToleranceSeconds) {
            add(.timestampPast, .warning, .timestamp)
        }
    }

    mutating func checkDates(_ bytes: Span<UInt8>) {
        if let stale = date(.staleDate, bytes) {
            report.staleDateSeconds = whole(stale)
            if stale < Double(nowSeconds) { add(.staleInPast, .warning, .staleDate) }
        }
        if let dismissal = date(.dismissalDate, bytes) {
            report.dismissalDateSeconds = whole(dismissal)
            if let event = report.event, event != .end {
                add(.dismissalOnNonEnd, .warning, .dismissalDate)
            } else if dismissal > Double(nowSeconds + PayloadInspector.dismissalSecondsMax) {
                add(.dismissalBeyond4h, .warning, .dismissalDate)
            }
        }
        if let kind = visitor[.relevanceScore].kind, !kind.isNumber {
            addMissing(.relevanceType, .error, .relevanceScore)
        }
    }

    /// Returns the date field `key` in seconds since 1970. Nil if it is missing, or if it is invalid, in which case a
    /// finding is added.
    private mutating func date(_ key: ApsKey, _ bytes: Span<UInt8>) -> Double? {
        let member = visitor[key]
        guard let kind = member.kind else { return nil }
        guard kind.isNumber else {
            addMissing(.dateType, .error, key)
            return nil
        }
        let seconds = number(member, bytes)
        guard seconds < Self.millisecondsFrom else {
            add(.dateMilliseconds, .error, key)
            return nil
        }
        return seconds
    }

    /// The field's value as a Double. One that overflows becomes infinity with its sign.
    func number(_ member: ApsMember, _ bytes: Span<UInt8>) -> Double {
        if member.kind == .integer, let value = JSONText.integer(bytes, member.value) { return Double(value) }
        if let value = JSONText.double(bytes, member.value) { return value }
        return bytes[member.value.lowerBound] == 0x2D ? -.infinity : .infinity
    }

    /// Rounds down to whole seconds without `rounded`, which would need the C library. Nil for a magnitude of 1e15 or
    /// more.
    private func whole(_ seconds: Double) -> Int64? {
        guard seconds.magnitude < 1e15 else { return nil }
        let whole = Int64(seconds)
        return Double(whole) > seconds ? whole - 1 : whole
    }
}
