internal import Codes

/// Makes untrusted text safe to print on a terminal.
package enum Printable {
    /// The text with every control character replaced by `?`, so that a name cannot move the cursor or forge a line.
    package static func text(_ text: String) -> String {
        guard text.unicodeScalars.contains(where: isControl) else { return text }
        return String(String.UnicodeScalarView(text.unicodeScalars.map { isControl($0) ? "?" : $0 }))
    }

    /// JSON text that means the same, with its control characters written as escapes. Those below the space can only
    /// stand between values: line feeds and tabs stay, and a carriage return, which could hide a line, becomes a space.
    package static func json(_ text: String) -> String {
        var safe = ""
        for scalar in text.unicodeScalars {
            if scalar == "\n" || scalar == "\t" || !isControl(scalar) {
                safe.unicodeScalars.append(scalar)
            } else {
                safe += scalar == "\r" ? " " : JSONEscape.numeric(UInt16(scalar.value))
            }
        }
        return safe
    }

    private static func isControl(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case 0..<0x20, 0x7F..<0xA0: true
        // Marks that change the direction of what follows.
        case 0x202A...0x202E, 0x2066...0x2069, 0x2028, 0x2029: true
        default: false
        }
    }
}
