public import API
public import Codes
public import LiveActivity
public import Loops
public import Wire

/// What the web loop asks of the node's core.
public enum DoorRequest: Sendable {
    /// A request of a caller; every answer to it carries its number.
    case message(ProducerMessage, DoorCaller)
    /// Whether the core turns, and takes callers.
    case pulse(number: Int64)
    /// The node's whole status, for the probes.
    case status(number: Int64)
    /// These tokens end soon; said when that changes.
    case endingTokens([TokenTable.End])
}

/// Who asks over HTTP.
public struct DoorCaller: Sendable, Hashable {
    /// Whose token he has.
    public let owner: TokenTable.Owner
    /// Where he comes from, without a port.
    public let address: String
}

/// What the core says to that.
public enum DoorAnswer: Sendable {
    /// A message for a caller, in its frames: an answer, or something that he was not asked for.
    case frames([[UInt8]], to: String)
    /// The core turns. `isLive`: the loops for APNs do, too.
    case pulse(number: Int64, isReady: Bool, isLive: Bool)
    /// The status document.
    case status(number: Int64, document: [UInt8])
}

/// What the web loop needs of the node besides its core.
public struct DoorNode: Sendable {
    /// Where requests to the core go.
    public let asked: Mailbox<DoorRequest>
    /// Which limit of somebody's name is reached when he holds so many connections and bytes; nil: none.
    public let limitReached: @Sendable (_ name: String, _ connections: Int, _ bytes: Int) -> String?
    /// What payloads for a name are judged by, if this owner of a token may use the name.
    public let linter: @Sendable (_ owner: TokenTable.Owner, _ target: Target) -> Result<PayloadLinter, Fault>
    /// The status document as figures for Prometheus.
    public let figures: @Sendable (JSONValue) -> String
    /// Somebody was not let in.
    public let refused: @Sendable (_ fault: Fault, _ address: String) -> Void
    /// Something that an operator should know.
    public let warn: @Sendable (Fault) -> Void

    /// Names all of it.
    public init(
        asked: Mailbox<DoorRequest>, limitReached: @escaping @Sendable (String, Int, Int) -> String?,
        linter: @escaping @Sendable (TokenTable.Owner, Target) -> Result<PayloadLinter, Fault>,
        figures: @escaping @Sendable (JSONValue) -> String, refused: @escaping @Sendable (Fault, String) -> Void,
        warn: @escaping @Sendable (Fault) -> Void
    ) {
        self.asked = asked
        self.limitReached = limitReached
        self.linter = linter
        self.figures = figures
        self.refused = refused
        self.warn = warn
    }
}
