/// Numbers and times as people read them.
enum Format {
    /// `1,234,567`.
    static func count(_ value: Int64) -> String {
        let digits = Array(String(value.magnitude))
        var text = value < 0 ? "-" : ""
        for (index, digit) in digits.enumerated() {
            if index > 0, (digits.count - index) % 3 == 0 { text.append(",") }
            text.append(digit)
        }
        return text
    }

    /// `1 name`, `3 names`.
    static func count(_ value: Int64, _ noun: String) -> String { "\(count(value)) \(noun)\(value == 1 ? "" : "s")" }

    /// `40 ms`, `1.2 s`, `48 s`, `3 min`, `2 h 5 min`, `4 days`: longer durations are shown less precisely.
    static func duration(_ milliseconds: Int64) -> String {
        let seconds = milliseconds / 1000
        switch milliseconds {
        case ..<1000: return "\(max(0, milliseconds)) ms"
        case ..<10_000: return "\(seconds).\(milliseconds % 1000 / 100) s"
        case ..<60_000: return "\(seconds) s"
        case ..<3_600_000:
            return "\(seconds / 60) min" + (seconds < 600 && seconds % 60 > 0 ? " \(seconds % 60) s" : "")
        case ..<86_400_000: return "\(seconds / 3600) h" + (seconds % 3600 >= 60 ? " \(seconds % 3600 / 60) min" : "")
        default: return count(seconds / 86_400, "day")
        }
    }

    /// The same for microseconds, which may be less than a millisecond.
    static func duration(microseconds: Int64) -> String {
        guard microseconds < 10_000 else { return duration(microseconds / 1000) }
        guard microseconds > 0 else { return "0 ms" }
        return microseconds < 100 ? "< 0.1 ms" : "\(microseconds / 1000).\(microseconds % 1000 / 100) ms"
    }

    /// `0`, `0.4`, `12`, `1,234`.
    static func rate(_ perSecond: Double) -> String {
        guard perSecond.isFinite, perSecond > 0 else { return "0" }
        guard perSecond < 10 else { return count(Int64(min(perSecond, 1e15).rounded())) }
        let tenths = Int64((perSecond * 10).rounded())
        return tenths == 0 ? "< 0.1" : tenths % 10 == 0 ? "\(tenths / 10)" : "\(tenths / 10).\(tenths % 10)"
    }

    /// `21:47:05`, in UTC: nodes and people may be in several zones. A script writes it in the reader's own.
    static func clock(_ milliseconds: Int64) -> String {
        let seconds = milliseconds / 1000 % 86_400
        return [seconds / 3600, seconds / 60 % 60, seconds % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }
            .joined(separator: ":")
    }

    /// A time of day that a script may write in the reader's own zone.
    static func time(_ milliseconds: Int64?) -> HTML {
        guard let milliseconds, milliseconds > 0 else { return "–" }
        return "<time data-ms=\"\(milliseconds)\">\(clock(milliseconds))</time>"
    }
}
