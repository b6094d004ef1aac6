/// Base64 as keys and certificates use it.
enum KeyBase64 {
    private static let alphabet: [UInt8] = Array(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)

    /// Decodes either alphabet, ignoring whitespace, quotes and padding. Nil if there is any other character.
    static func decode(_ text: some Sequence<UInt8>) -> [UInt8]? {
        var bytes: [UInt8] = []
        var (bits, count): (UInt32, UInt32) = (0, 0)
        for character in text {
            guard let value = value(of: character) else {
                guard " \t\r\n\"'=".utf8.contains(character) else { return nil }
                continue
            }
            (bits, count) = (bits << 6 | UInt32(value), count + 6)
            guard count >= 8 else { continue }
            count -= 8
            bytes.append(UInt8(truncatingIfNeeded: bits >> count))
        }
        return bytes
    }

    /// Encodes with padding, in lines of 64 characters that each end in a line feed.
    static func lines(_ bytes: [UInt8]) -> [UInt8] {
        var text: [UInt8] = []
        for start in stride(from: 0, to: bytes.count, by: 3) {
            let group: ArraySlice<UInt8> = bytes[start...].prefix(3)
            let bits: Int = group.reduce(0) { $0 << 8 | Int($1) } << (24 - 8 * group.count)
            for digit in 0...group.count { text.append(alphabet[(bits >> (18 - 6 * digit)) & 63]) }
            text += repeatElement(UInt8(ascii: "="), count: 3 - group.count)
            if group.endIndex.isMultiple(of: 48) || group.endIndex == bytes.count { text.append(0x0A) }
        }
        return text
    }

    static func value(of character: UInt8) -> UInt8? {
        switch character {
        case UInt8(ascii: "A")...UInt8(ascii: "Z"): character - UInt8(ascii: "A")
        case UInt8(ascii: "a")...UInt8(ascii: "z"): character - UInt8(ascii: "a") + 26
        case UInt8(ascii: "0")...UInt8(ascii: "9"): character - UInt8(ascii: "0") + 52
        case UInt8(ascii: "+"), UInt8(ascii: "-"): 62
        case UInt8(ascii: "/"), UInt8(ascii: "_"): 63
        default: nil
        }
    }
}
