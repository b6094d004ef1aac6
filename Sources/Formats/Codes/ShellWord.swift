/// Quotes the words of commands that a user may copy from a page or a message into a shell.
public enum ShellWord {
    /// Quotes `text` as one word of a POSIX shell. The text may be hostile, because names and IDs come from producers.
    public static func quoted(_ text: String) -> String {
        if !text.isEmpty, text.utf8.allSatisfy(isPlain) { return text }
        // Work on bytes, as a shell does: to Swift, a quote followed by a combining mark is a different character. A
        // backslash also goes outside the quotes, because fish treats it as an escape inside them.
        let (quote, backslash) = (UInt8(ascii: "'"), UInt8(ascii: "\\"))
        let bytes: [UInt8] = text.utf8.flatMap {
            $0 == quote || $0 == backslash ? [quote, backslash, $0, quote] : [$0]
        }
        return "'" + String(decoding: bytes, as: UTF8.self) + "'"
    }

    /// Quotes the last argument of a command, and puts `--` before it if it would be taken for an option.
    public static func argument(_ text: String) -> String {
        (text.utf8.first == UInt8(ascii: "-") ? "-- " : "") + quoted(text)
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A: true
        default: "-_./:@%+=,".utf8.contains(byte)
        }
    }
}
