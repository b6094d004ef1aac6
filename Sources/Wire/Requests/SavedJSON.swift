import Codes

/// JSON as editors and shells on Windows save it.
public enum SavedJSON {
    /// Converts UTF-16 and removes a byte order mark. Plain UTF-8 stays byte for byte, line endings included.
    public static func utf8(_ bytes: [UInt8]) -> [UInt8] {
        bytes.prefix(2).contains { $0 == 0 || $0 >= 0xEF } ? SavedText(bytes).bytes : bytes
    }

    /// The likely cause of a syntax error on `line`, as a suffix for its message; empty if none is known.
    public static func hint(for bytes: [UInt8], line: Int) -> String {
        let text = SavedText(bytes)
        if text.firstInvalidLine == line { return "; save the file as UTF-8" }
        return text.lookalike(onLine: line).map { "; \($0)" } ?? ""
    }
}
