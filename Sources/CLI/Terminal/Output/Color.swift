internal import CLinux

/// Whether a stream may be colored.
package enum ColorPolicy {
    /// Whether to use color: only on a terminal, and not if NO_COLOR is non-empty (no-color.org), TERM is `dumb`, or
    /// `noColor` is set.
    package static func isOn(terminal: Bool, environment: [String: String], noColor: Bool) -> Bool {
        terminal && !noColor && environment["NO_COLOR", default: ""].isEmpty && environment["TERM"] != "dumb"
    }

    /// Whether the descriptor is a terminal.
    package static func isTerminal(_ descriptor: Int32) -> Bool { isatty(descriptor) == 1 }
}

/// How a piece of text stands out. Color never carries the only meaning.
package enum Style: String, Sendable, CaseIterable {
    /// Heavier text.
    case bold = "1"
    /// Marks errors.
    case red = "31"
    /// Marks success.
    case green = "32"
    /// Marks warnings.
    case yellow = "33"
}

/// Colors text if color is on.
package struct Painter: Sendable, Hashable {
    /// Whether text is colored.
    package let isOn: Bool

    /// Makes a painter.
    package init(isOn: Bool) { self.isOn = isOn }

    /// The text in a style.
    package func callAsFunction(_ text: String, _ style: Style) -> String {
        isOn && !text.isEmpty ? "\u{1B}[\(style.rawValue)m\(text)\u{1B}[0m" : text
    }
}
