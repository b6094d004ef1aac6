/// Finds dotted keys with very many parts, like `a.a.a…`. The parser nests a table for each part and walks them
/// recursively, so a key of 100,000 parts would overflow the stack.
struct TomlPaths {
    /// Most parts of a key; the longest that means anything here has four.
    static let partsMax = 16

    private let bytes: [UInt8]
    private var place = 0

    private init(_ bytes: [UInt8]) { self.bytes = bytes }

    /// The line of the first key that has too many parts; nil when there is none. Invalid TOML is left for the parser
    /// to refuse.
    static func lineOfTooLong(_ bytes: [UInt8]) -> Int? {
        var paths = TomlPaths(bytes)
        return paths.search()
    }

    private mutating func search() -> Int? {
        var dots = 0
        while place < bytes.count {
            switch bytes[place] {
            case UInt8(ascii: "\""), UInt8(ascii: "'"): skipString()
            case UInt8(ascii: "#"): skipComment()
            case UInt8(ascii: "."):
                dots += 1
                if dots >= Self.partsMax { return bytes[..<place].count { $0 == UInt8(ascii: "\n") } + 1 }
                place += 1
            case UInt8(ascii: "\n"), UInt8(ascii: "="), UInt8(ascii: ","), UInt8(ascii: "{"), UInt8(ascii: "["):
                dots = 0
                place += 1
            default: place += 1
            }
        }
        return nil
    }

    private mutating func skipComment() {
        while place < bytes.count, bytes[place] != UInt8(ascii: "\n") { place += 1 }
    }

    /// The number of consecutive quotes at the current position, three at most.
    private func quotes(_ quote: UInt8) -> Int { bytes[place...].prefix(3).prefix { $0 == quote }.count }

    private mutating func skipString() {
        let quote = bytes[place]
        let isLong = quotes(quote) == 3
        place += isLong ? 3 : 1
        while place < bytes.count {
            if bytes[place] == UInt8(ascii: "\\"), quote == UInt8(ascii: "\"") {
                place += 2
            } else if bytes[place] == quote, !isLong || quotes(quote) == 3 {
                place += isLong ? 3 : 1
                // The content of a multi-line string may itself end with quotes.
                while isLong, place < bytes.count, bytes[place] == quote { place += 1 }
                return
            } else if bytes[place] == UInt8(ascii: "\n"), !isLong {
                return
            } else {
                place += 1
            }
        }
    }
}
