internal import CLinux

/// Measures, pads and cuts text by its width in terminal columns. Escape sequences for color have no width.
package enum TextWidth {
    private static let escape: Character = "\u{1B}"
    private nonisolated(unsafe) static let locale: locale_t? = crl_utf8_locale()  // never changed or freed

    /// Columns of one line of text.
    package static func columns(_ text: String) -> Int {
        pieces(text).reduce(0) { $0 + $1.columns }
    }

    /// Pads the text with spaces to `columns`; longer text stays as it is.
    package static func padded(_ text: String, to columns: Int, right: Bool = false) -> String {
        let missing = columns - Self.columns(text)
        guard missing > 0 else { return text }
        let space = String(repeating: " ", count: missing)
        return right ? space + text : text + space
    }

    /// Cuts the text to `columns`. Text that was cut ends with `…`, and its color is reset.
    package static func cut(_ text: String, to columns: Int) -> String {
        guard Self.columns(text) > columns else { return text }
        guard columns > 0 else { return "" }
        var result = ""
        var used = 0
        var colored = false
        for piece in pieces(text) {
            if piece.columns == 0 && piece.text.first == escape { colored = true }
            guard used + piece.columns < columns else { break }
            result += piece.text
            used += piece.columns
        }
        return result + "…" + (colored ? "\u{1B}[0m" : "")
    }

    /// Characters and whole escape sequences, with the columns that each takes.
    private static func pieces(_ text: String) -> [(text: String, columns: Int)] {
        var pieces: [(text: String, columns: Int)] = []
        var rest = text[...]
        while let first = rest.first {
            if first == escape {
                let body = rest.dropFirst(2)
                let end = body.firstIndex { ("@"..."~").contains($0) }
                let after = end.map { body.index(after: $0) } ?? rest.endIndex
                pieces.append((String(rest[..<after]), 0))
                rest = rest[after...]
            } else {
                pieces.append((String(first), columns(of: first)))
                rest = rest.dropFirst()
            }
        }
        return pieces
    }

    private static func columns(of character: Character) -> Int {
        guard let first = character.unicodeScalars.first else { return 0 }
        // Terminals draw a flag, and any character with the emoji selector, in two columns.
        if first.properties.isEmojiPresentation || character.unicodeScalars.contains("\u{FE0F}") { return 2 }
        let columns = Int(crl_columns(locale, first.value))
        guard columns < 0 else { return columns }
        return first.properties.generalCategory == .control ? 0 : 1
    }

    /// Breaks a line at spaces to fit `columns`. The continuations of an indented line are indented by four.
    package static func wrapped(_ text: String, to columns: Int) -> [String] {
        let indent: String = text.hasPrefix(" ") ? "    " : "  "
        var lines: [String] = []
        var line = String(text.prefix { $0 == " " })
        for (index, word) in text.split(separator: " ").enumerated() {
            if index == 0 {
                line += word
            } else if Self.columns(line + " " + word) <= columns {
                line += " " + word
            } else {
                lines.append(line)
                line = indent + word
            }
        }
        return lines + [line]
    }
}
