/// Encodes JSON strings (RFC 8259, section 7) for log lines, command output and responses.
public enum JSONText {
    /// Appends `text` as a JSON string with its quotes.
    public static func append(_ text: String, to output: inout [UInt8]) {
        var text = text
        text.withUTF8 { append($0, to: &output) }
    }

    /// Appends constant text as a JSON string with its quotes.
    public static func append(_ text: StaticString, to output: inout [UInt8]) {
        text.withUTF8Buffer { append($0, to: &output) }
    }

    /// Appends `bytes` as a JSON string with its quotes. Runs of bytes that need no escape are copied in one step.
    private static func append(_ bytes: UnsafeBufferPointer<UInt8>, to output: inout [UInt8]) {
        output.append(UInt8(ascii: "\""))
        var start = 0
        var index = 0
        while index < bytes.count {
            guard let (value, length) = escaped(at: index, of: bytes) else {
                index += 1
                continue
            }
            output.append(contentsOf: UnsafeBufferPointer(rebasing: bytes[start..<index]))
            JSONEscape.append(value, to: &output)
            index += length
            start = index
        }
        output.append(contentsOf: UnsafeBufferPointer(rebasing: bytes[start...]))
        output.append(UInt8(ascii: "\""))
    }

    /// Returns the code point at `index` and its length in bytes if it must be escaped, and otherwise nil. Besides what
    /// JSON requires, this covers characters that would control a terminal or reverse the direction of the text.
    private static func escaped(at index: Int, of bytes: UnsafeBufferPointer<UInt8>) -> (UInt16, Int)? {
        let byte = bytes[index]
        if byte < 0x80 {
            let isEscaped = byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\") || byte == 0x7F
            return isEscaped ? (UInt16(byte), 1) : nil
        }
        // U+0080 to U+009F are control characters, too.
        if byte == 0xC2, index + 1 < bytes.count, bytes[index + 1] < 0xA0 { return (UInt16(bytes[index + 1]), 2) }
        guard byte == 0xE2, index + 2 < bytes.count else { return nil }
        switch (bytes[index + 1], bytes[index + 2]) {
        // Line separators, and marks that change the direction of what follows.
        case (0x80, 0xA8...0xAE), (0x81, 0xA6...0xA9):
            return (0x2000 | UInt16(bytes[index + 1] & 0x3F) << 6 | UInt16(bytes[index + 2] & 0x3F), 3)
        default: return nil
        }
    }
}
