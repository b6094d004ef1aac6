/// Numbers and times as people read them.
enum Format {
    /// Formats an integer with thousands separators, as in `1,234,567`.
    static func count(_ value: Int64) -> String {
        let digits = Array(String(value.magnitude))
        var text = value < 0 ? "-" : ""
        for (index, digit) in digits.enumerated() {
            if index > 0, (digits.count - index) % 3 == 0 { text.append(",") }
            text.append(digit)
        }
        return text
    }

    /// Formats a count with its noun, which gets an "s" in the plural: `1 token`, `3 tokens`.
    static func count(_ value: Int64, _ noun: String) -> String { "\(count(value)) \(noun)\(value == 1 ? "" : "s")" }

    /// Formats a duration in units that suit its size: `40 ms`, `1.2 s`, `3 min`, `2 h 5 min`, `2 days 7 h`.
    static func duration(_ milliseconds: Int64) -> String {
        let seconds = milliseconds / 1000
        switch milliseconds {
        case ..<1000: return "\(max(0, milliseconds)) ms"
        case ..<10_000: return "\(seconds).\(milliseconds % 1000 / 100) s"
        case ..<60_000: return "\(seconds) s"
        case ..<3_600_000:
            return "\(seconds / 60) min" + (seconds < 600 && seconds % 60 > 0 ? " \(seconds % 60) s" : "")
        case ..<172_800_000: return "\(seconds / 3600) h" + (seconds % 3600 >= 60 ? " \(seconds % 3600 / 60) min" : "")
        default:
            let hours: Int64 = seconds % 86_400 / 3600
            return count(seconds / 86_400, "day") + (seconds < 604_800 && hours > 0 ? " \(hours) h" : "")
        }
    }

    /// Formats a duration given in microseconds. Below 10 ms it shows tenths, as in `0.4 ms`.
    static func duration(microseconds: Int64) -> String {
        guard microseconds < 10_000 else { return duration(microseconds / 1000) }
        guard microseconds > 0 else { return "0 ms" }
        return microseconds < 100 ? "< 0.1 ms" : "\(microseconds / 1000).\(microseconds % 1000 / 100) ms"
    }

    /// As in `67 MiB` and `2.0 GiB`.
    static func bytes(_ count: Int64) -> String {
        let mebibytes: Int64 = count >> 20
        let tenths: Int64 = (mebibytes * 10 + 512) >> 10
        return mebibytes < 1024 ? "\(mebibytes) MiB" : "\(tenths / 10).\(tenths % 10) GiB"
    }

    /// Formats a rate, with one decimal below 10: `0`, `0.4`, `12`, `1,234`.
    static func rate(_ perSecond: Double) -> String {
        guard perSecond.isFinite, perSecond > 0 else { return "0" }
        guard perSecond < 10 else { return count(Int64(min(perSecond, 1e15).rounded())) }
        let tenths = Int64((perSecond * 10).rounded())
        return tenths == 0 ? "< 0.1" : tenths % 10 == 0 ? "\(tenths / 10)" : "\(tenths / 10).\(tenths % 10)"
    }

    /// Formats milliseconds since 1970 as the time of day in UTC, such as `21:47:05`.
    static func clock(_ milliseconds: Int64) -> String {
        let seconds = milliseconds / 1000 % 86_400
        return [seconds / 3600, seconds / 60 % 60, seconds % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }
            .joined(separator: ":")
    }

    /// A `<time>` element such as `2026-12-29 21:47:05 UTC`, which console.js rewrites in the browser's time zone.
    static func date(_ milliseconds: Int64) -> HTML {
        let time: Int64 = min(max(0, milliseconds), lastMilliseconds)
        var year: Int64 = 1970
        var month: Int64 = 1
        var day: Int64 = time / 86_400_000
        while day >= days(inMonth: month, of: year) {
            day -= days(inMonth: month, of: year)
            (year, month) = month == 12 ? (year + 1, 1) : (year, month + 1)
        }
        let parts: [String] = [year, month, day + 1].map { $0 < 10 ? "0\($0)" : "\($0)" }
        return "<time class=\"date\" data-ms=\"\(time)\">\(parts.joined(separator: "-")) \(clock(time)) UTC</time>"
    }

    /// Formats a future time with the wait until then: `2026-12-29 21:47:05 UTC, in 10 min`.
    static func due(_ milliseconds: Int64, now: Int64) -> HTML {
        "\(date(milliseconds)), in \(duration(milliseconds - now))"
    }

    /// The end of the year 9999.
    private static let lastMilliseconds: Int64 = 253_402_300_799_999

    private static func days(inMonth month: Int64, of year: Int64) -> Int64 {
        switch month {
        case 2: year.isMultiple(of: year.isMultiple(of: 100) ? 400 : 4) ? 29 : 28
        case 4, 6, 9, 11: 30
        default: 31
        }
    }

    /// Joins up to `most` items, as in `a, b and 7 more`. `total` is the full count if `items` is only a part.
    static func list(_ items: [HTML], atMost most: Int = 8, of total: Int64 = 0) -> HTML {
        let shown: [HTML] = items.prefix(most).enumerated().map { $0 == 0 ? $1 : ", \($1)" }
        let rest: Int64 = max(total, Int64(items.count)) - Int64(shown.count)
        return rest > 0 ? "\(shown) and \(count(rest)) more" : "\(shown)"
    }

    /// A `<time>` element with the time of day in UTC, which console.js rewrites in the browser's time zone. A dash if
    /// the time is nil or not positive.
    static func time(_ milliseconds: Int64?) -> HTML {
        guard let milliseconds, milliseconds > 0 else { return "–" }
        return "<time data-ms=\"\(milliseconds)\">\(clock(milliseconds))</time>"
    }
}
