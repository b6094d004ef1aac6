/// Quotes the words of commands that a user may copy from a page or a message into a shell.
///
/// A quoted word has no backtick and no invisible character. It therefore passes unchanged through a message that marks
/// its command with backticks, a terminal, a page and the clipboard.
package enum ShellWord {
    /// Quotes `text` as one word of a POSIX shell. The text may be hostile, because names and IDs come from producers.
    package static func quoted(_ text: String) -> String {
        // zsh expands a leading `=`, and fish a leading `%`.
        if let first = text.utf8.first, !"=%".utf8.contains(first), text.utf8.allSatisfy(isPlain) { return text }
        if text.unicodeScalars.contains(where: isLostInPrint) { return spelledOut(text) }
        // Work on bytes, as a shell does: to Swift, a quote followed by a combining mark is a different character. A
        // backslash also goes outside the quotes, because fish treats it as an escape inside them.
        let quote = UInt8(ascii: "'")
        let backslash = UInt8(ascii: "\\")
        let bytes: [UInt8] = text.utf8.flatMap {
            $0 == quote || $0 == backslash ? [quote, backslash, $0, quote] : [$0]
        }
        return "'" + String(decoding: bytes, as: UTF8.self) + "'"
    }

    /// Quotes the last argument of a command, and puts `--` before it if it would be taken for an option.
    package static func argument(_ text: String) -> String {
        (text.utf8.first == UInt8(ascii: "-") ? "-- " : "") + quoted(text)
    }

    /// Whether a refusal or a warning would carry `text`, which has a command, unchanged. Clients decode only 2,048
    /// bytes of a refusal, and a name that looks like a secret is redacted.
    package static func fitsInFault(_ text: String) -> Bool {
        text.utf8.count <= 1_024 && SecretKind.redact(text) == text
    }

    /// Has `printf` write the word from octal escapes. Unlike `$'…'`, that works in dash and fish too.
    private static func spelledOut(_ text: String) -> String {
        var format: String = ""
        for scalar in text.unicodeScalars {
            // `printf` would take a leading dash for an option.
            let isSpecial: Bool = scalar == "%" || scalar == "-" && format.isEmpty
            let isLiteral: Bool = scalar.isASCII ? isPlain(UInt8(scalar.value)) && !isSpecial : !isLostInPrint(scalar)
            if isLiteral {
                format.unicodeScalars.append(scalar)
            } else {
                for byte in scalar.utf8 { format += "\\" + String(0o1000 + Int(byte), radix: 8).dropFirst() }
            }
        }
        return "\"$(printf '\(format)')\""
    }

    private static func isLostInPrint(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.properties.generalCategory {
        case .control, .format, .lineSeparator, .paragraphSeparator: true
        // A browser copies a no-break space as an ordinary one.
        case .spaceSeparator: scalar != " "
        default: scalar == "`"
        }
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
        switch byte {
        case 0x30...0x39, 0x41...0x5A, 0x61...0x7A: true
        default: "-_./:@%+=,".utf8.contains(byte)
        }
    }
}
