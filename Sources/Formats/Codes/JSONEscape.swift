/// The escapes in JSON strings (RFC 8259, section 7). Each writer decides which characters get one.
package enum JSONEscape {
    /// Appends the escape of a character below U+10000: a backslash and one letter for the usual ones, else `numeric`.
    package static func append(_ character: UInt16, to output: inout [UInt8]) {
        let letter: UInt8
        switch character {
        case 0x22, 0x5C: letter = UInt8(character)
        case 0x0A: letter = UInt8(ascii: "n")
        case 0x0D: letter = UInt8(ascii: "r")
        case 0x09: letter = UInt8(ascii: "t")
        default: return output.append(contentsOf: numeric(character).utf8)
        }
        output.append(UInt8(ascii: "\\"))
        output.append(letter)
    }

    /// The escape with four digits, such as `\u001b`.
    package static func numeric(_ character: UInt16) -> String {
        "\\u" + Hex.encode([UInt8(character >> 8), UInt8(character & 0xFF)])
    }
}
