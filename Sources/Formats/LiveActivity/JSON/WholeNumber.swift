/// Date arithmetic yields floats in many languages, so an integer may arrive as `600.0` or `1.8E12`.
extension FixedWidthInteger {
    /// Reads an integer exactly, with or without a decimal point or an exponent. Nil if it has a fraction or does not
    /// fit, and for a float from 2^53 on, which may have lost digits.
    package static func wholeNumber(_ text: String) -> Self? {
        if let plain = Self(text) { return plain }
        let halves: [Substring] = text.split(maxSplits: 1, omittingEmptySubsequences: false) { $0 == "e" || $0 == "E" }
        let parts: [Substring] = halves[0].split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
        guard let exponent = halves.count == 2 ? Int8(halves[1]) : 0, text.allSatisfy("0123456789+-.eE".contains),
            let value = Double(text), value.magnitude < 0x1p53
        else { return nil }
        let digits: Int = Swift.max(0, parts.dropFirst().joined().count - Int(exponent))
        guard parts.joined().suffix(digits).allSatisfy({ $0 == "0" || $0 == "-" }) else { return nil }
        return Self(exactly: value)
    }
}

extension JSONKind {
    /// The rule that an integer field with a value of this kind has broken.
    package func integerRule<Number: BinaryInteger>(_ range: ClosedRange<Number>) -> String {
        "must be an integer from \(range.lowerBound) to \(range.upperBound)"
            + (self == .decimal ? "; round it, and send it without a decimal point" : "")
    }
}
