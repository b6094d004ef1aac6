/// Base64 as keys and certificates use it.
enum KeyBase64 {
    /// Decodes either alphabet, ignoring whitespace, quotes and padding. Nil if there is any other character.
    static func decode(_ text: some Sequence<UInt8>) -> [UInt8]? {
        let digits: [UInt8] = text.filter { value(of: $0) != nil || !" \t\r\n\"'=".utf8.contains($0) }
        return Base64.unpack(digits[...], value: value(of:))
    }

    /// Encodes with padding, in lines of 64 characters that each end in a line feed.
    static func lines(_ bytes: [UInt8]) -> [UInt8] {
        stride(from: 0, to: bytes.count, by: 48).flatMap { Base64.paddedDigits(bytes[$0...].prefix(48)) + [0x0A] }
    }

    static func value(of character: UInt8) -> UInt8? {
        Base64.Alphabet.standard.value(of: character) ?? Base64.Alphabet.urlSafe.value(of: character)
    }
}
