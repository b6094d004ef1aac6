/// Converts saved text to UTF-8, piece by piece. It is UTF-16 if its byte order mark says so, and otherwise passes
/// unchanged. The mark is converted with the text.
package struct TextDecoder {
    /// The byte order mark in UTF-8.
    package static let mark: [UInt8] = [0xEF, 0xBB, 0xBF]

    /// Which byte of a UTF-16 code unit is the high one; nil for UTF-8.
    private let highByte: Int?
    /// The part of a UTF-16 character that the last piece ended in.
    private var partial: [UInt8] = []

    /// A decoder for the text that begins with `start`. UTF-16 that `isDeclared` needs no mark if it begins in ASCII.
    package init(start: [UInt8], isDeclared: Bool = false) {
        if start.starts(with: [0xFE, 0xFF]) {
            highByte = 0
        } else if start.starts(with: [0xFF, 0xFE]) {
            highByte = 1
        } else {
            highByte = isDeclared ? start.prefix(2).firstIndex(of: 0) : nil
        }
    }

    /// Whether the pieces so far end between two characters.
    package var isComplete: Bool { partial.isEmpty }

    /// The next piece in UTF-8; nil if it is broken UTF-16.
    package mutating func convert(_ piece: [UInt8]) -> [UInt8]? {
        guard let highByte else { return piece }
        partial += piece
        var units: [UInt16] = stride(from: 0, to: partial.count - 1, by: 2).map { (index: Int) -> UInt16 in
            let high: UInt8 = partial[index + highByte]
            let low: UInt8 = partial[index + 1 - highByte]
            return UInt16(high) << 8 | UInt16(low)
        }
        if units.last.map(UTF16.isLeadSurrogate) == true { units.removeLast() }
        partial.removeFirst(2 * units.count)
        return String(validating: units, as: UTF16.self).map { Array($0.utf8) }
    }

    /// A whole text in UTF-8, without its byte order mark. Broken UTF-16 is kept, for the parser to reject.
    package static func utf8(_ saved: [UInt8], isDeclared: Bool = false) -> [UInt8] {
        var decoder = TextDecoder(start: saved, isDeclared: isDeclared)
        guard let text = decoder.convert(saved), decoder.isComplete else { return saved }
        var rest: ArraySlice<UInt8> = text[...]
        while rest.starts(with: mark) { rest = rest.dropFirst(mark.count) }
        return rest.count == text.count ? text : Array(rest)
    }

    /// Whether `start` looks like UTF-16 without a byte order mark: every other byte is zero.
    package static func lacksMark(_ start: [UInt8]) -> Bool {
        let zeros: [Bool] = start.prefix(4).map { $0 == 0 }
        return zeros == [false, true, false, true] || zeros == [true, false, true, false]
    }

    /// Refuses UTF-16 without a byte order mark, which a parser would report as something else.
    package static func requireMark(_ start: [UInt8], code: Code, at place: String) throws(Fault) {
        guard lacksMark(start) else { return }
        throw Fault(code, "the text is UTF-16 without a byte order mark; save it as UTF-8", at: place)
    }
}
