internal import Codes

extension CommandOption {
    /// Ten years, so that a time can be added to any clock without an overflow.
    private static let millisecondsMax: Int64 = 87_600 * 3_600_000

    /// Checks a value, without saying where it came from.
    func check(_ value: String) -> Result<String, Fault> {
        switch kind {
        case .flag:
            return ["true", "1", "false", "0"].contains(value.lowercased())
                ? .success(["true", "1"].contains(value.lowercased()) ? "true" : "false")
                : bad(value, "true or false")
        case .text: return .success(value)
        case .path: return value.isEmpty ? bad(value, "a path") : .success(value)
        case .integer(let range):
            guard let number = Int(value), range.contains(number) else {
                return bad(value, "an integer from \(range.lowerBound) to \(range.upperBound)")
            }
            return .success(String(number))
        case .word(let words):
            guard words.contains(value) else {
                let guess = Suggestion.phrase(for: value, among: words)
                return bad(value, "one of \(words.joined(separator: ", "))", guess)
            }
            return .success(value)
        case .duration:
            guard let milliseconds = DurationText.milliseconds(value) else {
                return bad(value, "a duration such as 250ms, 5s, 2m or 1h")
            }
            return milliseconds <= Self.millisecondsMax ? .success(value) : bad(value, "a duration of at most 87600h")
        }
    }

    private func bad(_ value: String, _ expected: String, _ guess: String = "") -> Result<String, Fault> {
        .failure(Fault(.badOptionValue, "'\(Printable.text(value))' is not \(expected)\(guess)"))
    }
}

/// Times as people write them.
package enum DurationText {
    private static let units: [(suffix: String, milliseconds: Int64)] = [
        ("ms", 1), ("s", 1000), ("m", 60_000), ("h", 3_600_000),
    ]

    /// `250ms`, `5s`, `2m`, `1h` in milliseconds; nil for anything else, a number without a unit among it.
    package static func milliseconds(_ text: String) -> Int64? {
        for (suffix, factor) in units where text.hasSuffix(suffix) {
            guard let number = Int64(text.dropLast(suffix.count)), number >= 0 else { continue }
            let (product, overflow) = number.multipliedReportingOverflow(by: factor)
            return overflow ? nil : product
        }
        return nil
    }
}
