/// A topic's name, for telling a misspelling from another topic of the same family, such as `line.u2` and `line.u5`.
struct TopicSpelling {
    /// The shortest word in which one different letter counts as a misspelling. `group.a` and `group.b` are simply
    /// different topics.
    private static let wordBytesMin: Int = 4

    private let name: [UInt8]
    private let lowercased: [UInt8]
    /// The name in lower case, with only its letters and digits.
    private let bare: [UInt8]

    init(_ name: [UInt8]) {
        self.name = name
        lowercased = name.map { (0x41...0x5A).contains($0) ? $0 | 0x20 : $0 }
        bare = lowercased.filter { Self.isLetter($0) || Self.isDigit($0) }
    }

    /// Whether the two differ only in case and punctuation, in two swapped letters, or in one letter of a word.
    func isMisspelling(of other: TopicSpelling) -> Bool {
        guard bare != other.bare else { return name != other.name }
        let left: [UInt8] = lowercased
        let right: [UInt8] = other.lowercased
        let head: Int = zip(left, right).prefix { $0 == $1 }.count
        let tail: Int = zip(left[head...].reversed(), right[head...].reversed()).prefix { $0 == $1 }.count
        let own = left[head...].dropLast(tail)
        let others = right[head...].dropLast(tail)
        guard own.allSatisfy(Self.isLetter), others.allSatisfy(Self.isLetter) else { return false }
        if own.count == 2, own.elementsEqual(others.reversed()) { return true }
        let rest: Int =
            left[..<head].reversed().prefix(while: Self.isLetter).count
            + left.suffix(tail).prefix(while: Self.isLetter).count
        return max(own.count, others.count) == 1 && rest + 1 >= Self.wordBytesMin
    }

    private static func isLetter(_ byte: UInt8) -> Bool { (0x61...0x7A).contains(byte) || byte >= 0x80 }

    private static func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }
}
