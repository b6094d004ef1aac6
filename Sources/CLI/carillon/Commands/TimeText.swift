internal import CarillonTelemetry
internal import CarillonTerminal
internal import Codes
internal import FoundationEssentials

/// Points in time on the command line.
enum TimeText {
    /// Seconds since 1970 as such, or an RFC 3339 time; a fraction is dropped. Nil for anything else, also for
    /// milliseconds and for a time without a zone.
    static func seconds(_ text: String) -> Int64? {
        if let number = Int64(text) { return (0..<100_000_000_000).contains(number) ? number : nil }
        if let number = Double(text) { return (1e9..<1e11).contains(number) ? Int64(number) : nil }
        // Foundation would ignore text after the zone, and carry 61 minutes over into the next hour.
        let form: Regex<(Substring, Substring, Substring)> =
            #/(\d{4}-\d\d-\d\dT(?:[01]\d|2[0-3]):[0-5]\d:(?:[0-5]\d|60))(?:\.\d+)?(Z|[+-]\d\d:[0-5]\d)/#
        guard let match = text.wholeMatch(of: form),
            let date = try? Date.ISO8601FormatStyle().parse(String(match.1 + match.2))
        else { return nil }
        // It would also read February 30 as a day in March.
        let day: Substring = match.1.prefix(10)
        let midnight: Date? = try? Date.ISO8601FormatStyle().parse("\(day)T00:00:00Z")
        guard midnight.map(Date.ISO8601FormatStyle().format)?.hasPrefix(day) == true else { return nil }
        return date.timeIntervalSince1970 < 0 ? nil : Int64(date.timeIntervalSince1970)
    }

    /// Milliseconds since 1970 as `2026-09-21T14:13:20.123Z`.
    static func utc(milliseconds: Int64) -> String {
        Timestamp.text(max(0, milliseconds))
    }
}

extension Invocation {
    /// The point in time that an option gives, in seconds since 1970.
    func seconds(_ option: String) throws(Fault) -> Int64? {
        guard let text = text(option) else { return nil }
        guard let seconds = TimeText.seconds(text) else {
            throw Fault(.badOptionValue, "expected Unix seconds or a time like 2026-09-21T14:13:20Z", at: "--\(option)")
        }
        return seconds
    }
}
