/// `[log]`: what is written to stderr.
package struct LogSettings: Sendable, Hashable {
    /// The severity of a log line.
    package enum Level: String, Sendable, CaseIterable {
        /// Full detail, for development only.
        case trace
        /// Detail that is safe to enable in production for a short time.
        case debug
        /// Infrequent events that need no action.
        case info
        /// Lifecycle events, such as a start or a stop.
        case notice
        /// Someone should act in working hours.
        case warning
        /// Someone should act now.
        case error
    }

    /// The format of log lines.
    package enum Format: String, Sendable, CaseIterable {
        /// Text on a terminal, JSON elsewhere.
        case auto
        /// One JSON object a line.
        case json
        /// Plain text for people to read.
        case text
    }

    /// The lowest level that is written.
    package var level = Level.info
    /// The format of log lines.
    package var format = Format.auto
    /// The maximum number of lines that are buffered while stderr is slow.
    package var linesMax = 8_192

    /// Creates the default settings.
    package init() {}
}

extension LogSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .word("level", \.level, "Minimum log level. `debug` is safe in production for short periods."),
        .word("format", \.format, "`auto` writes text on a terminal and JSON elsewhere."),
        .integer(
            "lines_max", \.linesMax, 16...1_000_000,
            "Maximum log lines buffered for stderr. Further lines are dropped and counted; logging never blocks."),
    ]
}
