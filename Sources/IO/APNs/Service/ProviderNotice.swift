package import Codes

/// Something an operator should know, once per change of state: a connection problem, a refused token, a clock that
/// is off.
package struct ProviderNotice: Sendable, Hashable {
    /// The severity of a notice.
    package enum Level: Sendable, Hashable {
        /// A recovery, or an expected event.
        case info
        /// Sending still works, or will recover by itself.
        case warning
        /// An operator has to act.
        case error
    }

    /// The notice's severity.
    package let level: Level
    /// The problem and its details. The fault's place names the app or the endpoint.
    package let fault: Fault
    /// Index of the app it concerns; nil when it concerns the node.
    package let app: UInt16?

    /// Makes a notice.
    package init(_ level: Level, _ fault: Fault, app: UInt16? = nil) {
        self.level = level
        self.fault = fault
        self.app = app
    }
}
