internal import CarillonTelemetry
internal import CarillonTerminal
internal import Codes

/// Points in time on the command line.
enum TimeText {
    /// Seconds since 1970 as such, or an RFC 3339 time; a fraction is dropped. Nil for anything else, also for
    /// milliseconds and for a time without a zone.
    static func seconds(_ text: String) -> Int64? {
        if let number = Int64(text) { return (0..<100_000_000_000).contains(number) ? number : nil }
        if let number = Double(text) { return (1e9..<1e11).contains(number) ? Int64(number) : nil }
        let marks: [(Int, Character)] = [(4, "-"), (7, "-"), (10, "T"), (13, ":"), (16, ":")]
        let letters = Array(text)
        guard letters.count >= 20, marks.allSatisfy({ letters[$0.0] == $0.1 }) else { return nil }
        func number(_ start: Int, _ count: Int, _ range: ClosedRange<Int64>) -> Int64? {
            let digits = letters[start..<start + count]
            guard digits.allSatisfy({ ("0"..."9").contains($0) }), let value = Int64(String(digits)) else { return nil }
            return range.contains(value) ? value : nil
        }
        guard let year = number(0, 4, 1970...9999), let month = number(5, 2, 1...12), let day = number(8, 2, 1...31),
            let hour = number(11, 2, 0...23), let minute = number(14, 2, 0...59), let second = number(17, 2, 0...60)
        else { return nil }
        var zone: Int = 19
        if letters[zone] == "." {
            zone += 1
            while zone < letters.count, ("0"..."9").contains(letters[zone]) { zone += 1 }
        }
        let minutes: Int64 = (Timestamp.days(year: year, month: month, day: day) * 24 + hour) * 60 + minute
        if letters.count == zone + 1, letters[zone] == "Z" { return minutes * 60 + second }
        guard letters.count == zone + 6, letters[zone] == "+" || letters[zone] == "-", letters[zone + 3] == ":",
            let offsetHours = number(zone + 1, 2, 0...23), let offsetMinutes = number(zone + 4, 2, 0...59)
        else { return nil }
        let offset: Int64 = offsetHours * 60 + offsetMinutes
        let utcMinutes: Int64 = letters[zone] == "+" ? minutes - offset : minutes + offset
        return utcMinutes < 0 ? nil : utcMinutes * 60 + second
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
