import Codes

/// Normalizes JSON that Windows editors and shells have saved as UTF-16 or with a byte order mark.
public enum SavedJSON {
    /// Converts UTF-16 and removes a byte order mark. Plain UTF-8 stays byte for byte, line endings included.
    public static func utf8(_ bytes: [UInt8]) -> [UInt8] {
        bytes.prefix(2).contains { $0 == 0 || $0 >= 0xEF } ? SavedText(bytes).bytes : bytes
    }
}
