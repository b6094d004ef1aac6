/// The severity of a log line.
public enum LogLevel: UInt8, Sendable, Comparable, CaseIterable {
    /// Full detail, for development only.
    case trace = 0
    /// Detail that is safe to enable in production for a short time.
    case debug = 1
    /// Infrequent events that need no action.
    case info = 2
    /// Steps in the node's lifecycle, such as started, recovered or drained.
    case notice = 3
    /// Someone should act in working hours.
    case warning = 4
    /// Someone should act now.
    case error = 5

    /// The level's name in the configuration and in log lines.
    public var name: String {
        switch self {
        case .trace: "trace"
        case .debug: "debug"
        case .info: "info"
        case .notice: "notice"
        case .warning: "warning"
        case .error: "error"
        }
    }

    /// Parses a level's name.
    public init?(name: String) {
        guard let level = Self.allCases.first(where: { $0.name == name }) else { return nil }
        self = level
    }

    /// The priority digit that systemd reads from `<6>` at the start of a line (sd-daemon(3)).
    var journalPriority: UInt8 {
        switch self {
        case .trace, .debug: 7
        case .info: 6
        case .notice: 5
        case .warning: 4
        case .error: 3
        }
    }

    /// Orders levels by severity, from `trace` up to `error`.
    public static func < (left: LogLevel, right: LogLevel) -> Bool { left.rawValue < right.rawValue }
}
