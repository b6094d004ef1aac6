/// Base64 (RFC 4648): the standard alphabet with padding, and the URL-safe one without, as JWTs use it.
///
/// Foundation's decoder has no URL-safe option, accepts `AA=A` and `====`, and needs twice the instructions for a JWT.
package enum Base64 {
    /// A base64 alphabet, defined by its digits for 62 and 63. All other digits are the same in both alphabets.
    package struct Alphabet: Sendable {
        package static var standard: Alphabet { Alphabet(digit62: UInt8(ascii: "+"), digit63: UInt8(ascii: "/")) }
        package static var urlSafe: Alphabet { Alphabet(digit62: UInt8(ascii: "-"), digit63: UInt8(ascii: "_")) }

        private let digit62: UInt8
        private let digit63: UInt8

        func value(of digit: UInt8) -> UInt8? {
            switch digit {
            case UInt8(ascii: "A")...UInt8(ascii: "Z"): digit - UInt8(ascii: "A")
            case UInt8(ascii: "a")...UInt8(ascii: "z"): digit - UInt8(ascii: "a") + 26
            case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0") + 52
            case digit62: 62
            case digit63: 63
            default: nil
            }
        }

        func digit(for value: UInt8) -> UInt8 {
            switch value {
            case 0..<26: UInt8(ascii: "A") + value
            case 26..<52: UInt8(ascii: "a") + value - 26
            case 52..<62: UInt8(ascii: "0") + value - 52
            default: value == 62 ? digit62 : digit63
            }
        }
    }

    private static let padding = UInt8(ascii: "=")

    /// Encodes with the standard alphabet and padding.
    package static func encode(_ bytes: [UInt8]) -> String {
        let end = [UInt8](repeating: padding, count: (3 - bytes.count % 3) % 3)
        return String(decoding: digits(bytes, .standard) + end, as: UTF8.self)
    }

    /// Encodes with the URL-safe alphabet and no padding.
    package static func encodeURLSafe(_ bytes: [UInt8]) -> String {
        String(decoding: digits(bytes, .urlSafe), as: UTF8.self)
    }

    /// Decodes padded text in the standard alphabet. Nil for any other text.
    package static func decode(_ text: some Sequence<UInt8>) -> [UInt8]? {
        withoutPadding(Array(text)).flatMap { decodeUnpadded($0, .standard) }
    }

    /// Decodes unpadded text in the URL-safe alphabet. Nil for any other text.
    package static func decodeURLSafe(_ text: some Sequence<UInt8>) -> [UInt8]? {
        decodeUnpadded(ArraySlice(text), .urlSafe)
    }

    /// Decodes text that has no padding. Nil if a character is not in `alphabet` or a single digit is left over.
    package static func decodeUnpadded(_ text: ArraySlice<UInt8>, _ alphabet: Alphabet) -> [UInt8]? {
        text.count % 4 == 1 ? nil : unpack(text) { alphabet.value(of: $0) }
    }

    /// Whether `decode` accepts `text`, which may be empty. Does not allocate.
    package static func isValid(_ text: [UInt8]) -> Bool {
        withoutPadding(text)?.allSatisfy { Alphabet.standard.value(of: $0) != nil } ?? false
    }

    /// Decodes a key as people copy it: in either alphabet, ignoring whitespace, quotes and padding.
    static func decodeCopied(_ text: some Sequence<UInt8>) -> [UInt8]? {
        let digits: [UInt8] = text.filter { value(of: $0) != nil || !" \t\r\n\"'=".utf8.contains($0) }
        return unpack(digits[...], value: value(of:))
    }

    /// The value of a digit of either alphabet.
    static func value(of digit: UInt8) -> UInt8? {
        Alphabet.standard.value(of: digit) ?? Alphabet.urlSafe.value(of: digit)
    }

    /// Joins the six-bit values of the digits into bytes and drops leftover bits. Nil if a digit has no value.
    private static func unpack(_ text: ArraySlice<UInt8>, value: (UInt8) -> UInt8?) -> [UInt8]? {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(text.count * 3 / 4)
        var bits: UInt32 = 0
        var count: UInt32 = 0
        for digit in text {
            guard let value = value(digit) else { return nil }
            bits = bits << 6 | UInt32(value)
            count += 6
            guard count >= 8 else { continue }
            count -= 8
            bytes.append(UInt8(truncatingIfNeeded: bits >> count))
        }
        return bytes
    }

    private static func digits(_ bytes: [UInt8], _ alphabet: Alphabet) -> [UInt8] {
        var text: [UInt8] = []
        text.reserveCapacity((bytes.count + 2) / 3 * 4)
        var bits: UInt32 = 0
        var count: UInt32 = 0
        for byte in bytes {
            bits = bits << 8 | UInt32(byte)
            count += 8
            while count >= 6 {
                count -= 6
                text.append(alphabet.digit(for: UInt8(truncatingIfNeeded: bits >> count) & 63))
            }
        }
        if count > 0 { text.append(alphabet.digit(for: UInt8(truncatingIfNeeded: bits << (6 - count)) & 63)) }
        return text
    }

    /// Removes up to two `=`. Nil unless `text` consists of whole groups of four.
    private static func withoutPadding(_ text: [UInt8]) -> ArraySlice<UInt8>? {
        guard text.count.isMultiple(of: 4) else { return nil }
        var digits = text[...]
        for _ in 0..<2 where digits.last == padding { digits = digits.dropLast() }
        return digits
    }
}
