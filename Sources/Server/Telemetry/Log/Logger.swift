internal import Loops

/// A non-blocking structured logger. Each line has a constant message and variable fields.
///
/// A logger is cheap to copy, and `logger.with("apns-0", ["app": "cricket"])` derives one for a component. A disabled
/// level costs one comparison, because fields are built only when the line is written. Never pass tokens, payloads or
/// credentials; use `Redacted` for them.
public struct Logger: Sendable {
    private let writer: LogWriter?
    /// The lowest level that is logged. The fields of less severe lines are not even evaluated.
    public let level: LogLevel
    /// The loop or command that the lines come from.
    public let component: String
    private let context: LogFields

    /// Creates a logger that sends lines of `level` and above to `writer`.
    public init(_ writer: LogWriter, level: LogLevel, component: String, context: LogFields = [:]) {
        self.init(writer: writer, level: level, component: component, context: context)
    }

    private init(writer: LogWriter?, level: LogLevel, component: String, context: LogFields) {
        self.writer = writer
        self.level = level
        self.component = component
        self.context = context
    }

    /// Discards all lines; for tests and tools.
    public static let silent = Logger(writer: nil, level: .error, component: "", context: [:])

    /// Returns a logger for another component that adds `fields` to every line.
    public func with(_ component: String, _ fields: LogFields = [:]) -> Logger {
        var context = context
        context.pairs += fields.pairs
        return Logger(writer: writer, level: level, component: component, context: context)
    }

    /// How many lines this logger's `LogWriter` has dropped or failed to write.
    public var droppedLines: UInt64 { writer?.droppedLines ?? 0 }

    /// Whether lines of `level` are written.
    @inlinable
    public func isEnabled(_ level: LogLevel) -> Bool {
        level.rawValue >= self.level.rawValue
    }

    /// Writes one line when `level` is enabled. Callable from any thread; never blocks.
    @inlinable
    public func log(
        _ level: LogLevel, _ message: StaticString, stage: Stage? = nil, _ fields: @autoclosure () -> LogFields = [:]
    ) {
        if isEnabled(level) { write(level, message, stage, fields()) }
    }

    @usableFromInline
    func write(_ level: LogLevel, _ message: StaticString, _ stage: Stage?, _ fields: LogFields) {
        guard let writer else { return }
        let head = LogLine.Head(
            milliseconds: Clock.wallMilliseconds(), level: level, message: message, component: component, stage: stage)
        var line: [UInt8] = []
        line.reserveCapacity(256)
        LogLine.append(
            head, context: context, fields: fields, format: writer.format, journal: writer.journal, to: &line)
        writer.post(line)
    }
}

extension Logger {

    /// Logs detail that is safe to enable in production for a short time.
    @inlinable
    public func debug(_ message: StaticString, stage: Stage? = nil, _ fields: @autoclosure () -> LogFields = [:]) {
        log(.debug, message, stage: stage, fields())
    }

    /// Logs an infrequent event that needs no action.
    @inlinable
    public func info(_ message: StaticString, stage: Stage? = nil, _ fields: @autoclosure () -> LogFields = [:]) {
        log(.info, message, stage: stage, fields())
    }

    /// Logs a step in the node's lifecycle, such as a start or a stop.
    @inlinable
    public func notice(_ message: StaticString, stage: Stage? = nil, _ fields: @autoclosure () -> LogFields = [:]) {
        log(.notice, message, stage: stage, fields())
    }

    /// Logs a problem that someone should act on in working hours.
    @inlinable
    public func warning(_ message: StaticString, stage: Stage? = nil, _ fields: @autoclosure () -> LogFields = [:]) {
        log(.warning, message, stage: stage, fields())
    }

    /// Logs a problem that someone should act on now.
    @inlinable
    public func error(_ message: StaticString, stage: Stage? = nil, _ fields: @autoclosure () -> LogFields = [:]) {
        log(.error, message, stage: stage, fields())
    }
}
