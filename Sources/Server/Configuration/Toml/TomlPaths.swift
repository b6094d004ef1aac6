/// Finds dotted keys with very many parts, like `a.a.a…`. The parser nests a table for each part and walks them
/// recursively, so a key of 100,000 parts would overflow the stack.
struct TomlPaths {
    /// The maximum number of parts in a key. The longest valid key has four.
    static let partsMax = 16

    private let bytes: [UInt8]
    private var position = 0

    private init(_ bytes: [UInt8]) { self.bytes = bytes }

    /// The line of the first key that has too many parts; nil when there is none. Invalid TOML is left for the parser
    /// to refuse.
    static func lineOfTooLong(_ bytes: [UInt8]) -> Int? {
        var paths = TomlPaths(bytes)
        return paths.search()
    }

    private mutating func search() -> Int? {
        var dots = 0
        while position < bytes.count {
            switch bytes[position] {
            case UInt8(ascii: "\""), UInt8(ascii: "'"): skipString()
            case UInt8(ascii: "#"): skipComment()
            case UInt8(ascii: "."):
                dots += 1
                if dots >= Self.partsMax { return bytes[..<position].count { $0 == UInt8(ascii: "\n") } + 1 }
                position += 1
            case UInt8(ascii: "\n"), UInt8(ascii: "="), UInt8(ascii: ","), UInt8(ascii: "{"), UInt8(ascii: "["):
                dots = 0
                position += 1
            default: position += 1
            }
        }
        return nil
    }

    private mutating func skipComment() {
        while position < bytes.count, bytes[position] != UInt8(ascii: "\n") { position += 1 }
    }

    /// How many `quote` characters in a row begin at the current position, counting no further than three.
    private func quotes(_ quote: UInt8) -> Int { bytes[position...].prefix(3).prefix { $0 == quote }.count }

    private mutating func skipString() {
        let quote = bytes[position]
        let isLong = quotes(quote) == 3
        position += isLong ? 3 : 1
        while position < bytes.count {
            if bytes[position] == UInt8(ascii: "\\"), quote == UInt8(ascii: "\"") {
                position += 2
            } else if bytes[position] == quote, !isLong || quotes(quote) == 3 {
                position += isLong ? 3 : 1
                // The content of a multi-line string may itself end with quotes.
                while isLong, position < bytes.count, bytes[position] == quote { position += 1 }
                return
            } else if bytes[position] == UInt8(ascii: "\n"), !isLong {
                return
            } else {
                position += 1
            }
        }
    }
}
