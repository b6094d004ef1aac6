public import Codes

/// An error, warning or note about a payload.
public struct Finding: Sendable, Hashable {
    /// How serious a finding is. A higher raw value is more serious.
    public enum Severity: UInt8, Sendable, Comparable, CaseIterable {
        /// Valid and probably intended.
        case info = 0
        /// Valid, but probably a mistake.
        case warning = 1
        /// APNs refuses it or the device drops it.
        case error = 2

        /// The severity as messages show it: `info`, `warning` or `error`.
        public var name: String {
            switch self {
            case .info: "info"
            case .warning: "warning"
            case .error: "error"
            }
        }

        /// Orders from the least to the most serious.
        public static func < (left: Severity, right: Severity) -> Bool { left.rawValue < right.rawValue }
    }

    /// The rule that was broken.
    public let code: Code
    /// How bad it is.
    public let severity: Severity
    /// Byte offset in the payload.
    public let offset: Int
    /// The JSON path of the field concerned, such as `aps.content-state`; empty for the whole payload.
    public let path: String
    /// The specifics, which never quote a value of the payload. Empty if the code's meaning is enough.
    public let detail: String

    /// Makes a finding.
    public init(_ code: Code, _ severity: Severity, at offset: Int, path: String, detail: String = "") {
        self.code = code
        self.severity = severity
        self.offset = offset
        self.path = path
        self.detail = detail
    }

    /// The finding as the error of a refused request.
    public var fault: Fault { Fault(code, detail, at: path) }
}
