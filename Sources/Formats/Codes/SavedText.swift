/// Text that a user saved or copied, normalized to UTF-8 with LF line endings and no byte order mark.
///
/// Only the encoding changes. Typographic quotes and spaces may be intended inside a string, so they are kept: a
/// parser that fails calls `lookalike(onLine:)` to name the likely cause.
public struct SavedText: Sendable {
    /// A character that web pages and word processors put in place of an ASCII one.
    public struct Lookalike: Hashable, Sendable, CustomStringConvertible {
        /// The line, counted from 1.
        public let line: Int
        /// The column in Unicode scalars, counted from 1.
        public let column: Int
        /// For example `has a non-breaking space (U+00A0); replace it with a normal space`.
        public let advice: String

        /// The advice, preceded by the position: `line 3, column 8 has …`.
        public var description: String { "line \(line), column \(column) \(advice)" }
    }

    /// The normalized text. Bytes that are not valid UTF-8 or UTF-16 are kept, for the parser to reject.
    public let bytes: [UInt8]

    /// Decodes UTF-8, or UTF-16 that has a byte order mark, and converts CRLF and CR.
    public init(_ saved: some Sequence<UInt8>) {
        let text: [UInt8] = TextDecoder.utf8(Array(saved))
        var bytes: [UInt8] = []
        bytes.reserveCapacity(text.count)
        var returns: Int = 0
        for byte in text {
            if byte == 0x0D {
                returns += 1
                continue
            }
            if returns > 0, byte != 0x0A { bytes += repeatElement(0x0A, count: returns) }
            returns = 0
            bytes.append(byte)
        }
        self.bytes = bytes + repeatElement(0x0A, count: returns)
    }

    /// The normalized text, with U+FFFD for invalid bytes.
    public var string: String { String(decoding: bytes, as: UTF8.self) }

    /// The text with each lookalike replaced by its ASCII form. For formats that are all ASCII, such as keys.
    public var plain: String {
        var result: String = ""
        for scalar in string.unicodeScalars { result += Self.substitute(for: scalar)?.ascii ?? String(scalar) }
        return result
    }

    /// The first line that is not valid UTF-8, as in a file saved as Windows-1252.
    public var firstInvalidLine: Int? {
        bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
            .firstIndex { String(validating: $0, as: UTF8.self) == nil }.map { $0 + 1 }
    }

    /// The first lookalike on the given line, or in the whole text.
    public func lookalike(onLine wanted: Int? = nil) -> Lookalike? {
        var line: Int = 1
        var column: Int = 0
        for scalar in string.unicodeScalars {
            (line, column) = scalar == "\n" ? (line + 1, 0) : (line, column + 1)
            guard line == wanted ?? line, let (name, ascii) = Self.substitute(for: scalar) else { continue }
            let hex = String(scalar.value, radix: 16, uppercase: true)
            let number = String(repeating: "0", count: 4 - hex.count) + hex
            let fix: String = ascii.isEmpty ? "remove it" : "replace it with \(ascii == " " ? "a normal space" : ascii)"
            return Lookalike(line: line, column: column, advice: "has \(name) (U+\(number)); \(fix)")
        }
        return nil
    }

    private static func substitute(for scalar: Unicode.Scalar) -> (name: String, ascii: String)? {
        switch scalar.value {
        case 0x201C...0x201F: ("a typographic quote", "\"")
        case 0x2018...0x201B: ("a typographic quote", "'")
        case 0xA0, 0x2007, 0x202F: ("a non-breaking space", " ")
        case 0x2000...0x200A, 0x3000: ("a typographic space", " ")
        case 0x2010...0x2015, 0x2212: ("a typographic dash", "-")
        case 0xAD, 0x200B...0x200F, 0x2060, 0xFEFF: ("an invisible character", "")
        default: nil
        }
    }
}
