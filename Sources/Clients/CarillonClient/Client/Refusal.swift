public import Codes
public import Wire

/// Why something was not done: the node refused it, or it could not be asked.
public struct Refusal: Error, Sendable, CustomStringConvertible {
    /// The code with what was wrong and where.
    public let fault: Fault
    /// The node's refusal with linter findings and retry time; nil when the node did not answer.
    public let nack: Nack?

    /// A refusal by the node.
    public init(_ nack: Nack) {
        self.nack = nack
        fault = nack.fault
    }

    /// A failure in the client or the connection.
    public init(_ fault: Fault) {
        self.fault = fault
        nack = nil
    }

    /// The caller has stopped waiting; its request may or may not have been carried out.
    static let cancelled = Refusal(Fault(.noAnswer, "the task was cancelled"))

    /// The time ran out before the node's host name was resolved, so the node may well run.
    public static let lookUpPending = Refusal(Fault(.noAnswer, "the DNS lookup of the node timed out"))

    /// The fault in words; a node's text already says what to do.
    public var description: String { nack.map { "\($0.text) (\($0.code) \($0.slug))" } ?? fault.description }
}
