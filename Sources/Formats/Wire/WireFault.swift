public import Codes

/// Why a message could not be decoded, with the details that a `nack` needs.
public struct WireFault: Error, Hashable, Sendable {
    /// The error code: `malformed`, `unsupported-version`, `unknown-command`, `bad-field` or `too-large`, and for mesh
    /// frames also `peer-too-old`.
    public let code: Code
    /// What exactly was wrong; never holds values of the message.
    public let detail: String
    /// The header member at fault; empty when there is none.
    public let field: String
    /// The sequence number of the request, when it could still be read.
    public var sequence: Int64?
    /// What the event log may record of the request, if that could still be read.
    package var subject: RequestSubject?

    /// Makes a fault from its parts.
    public init(_ code: Code, _ detail: String = "", field: String = "", sequence: Int64? = nil) {
        self.code = code
        self.detail = detail
        self.field = field
        self.sequence = sequence
    }

    /// This error as a `Fault`, the error type of the other modules.
    public var fault: Fault { Fault(code, detail, at: field) }
}
