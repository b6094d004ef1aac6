public import CarillonAPI
public import Codes
public import LiveActivity
public import Loops
public import Wire

/// What the web loop asks of the node's core.
public enum ListenerRequest: Sendable {
    /// A caller's request. Every response to it carries its sequence number.
    case message(ProducerMessage, HTTPCaller)
    /// Asks whether the core loop is running and accepts callers.
    case pulse(number: Int64)
    /// The node's whole status, for the probes.
    case status(number: Int64)
    /// Reports the tokens that expire soon, whenever that list changes.
    case endingTokens([AccessTokens.End])
    /// Reports why the TLS files cannot be used, or nil when they can again.
    case identityFault(Fault?)
    /// Reports when the certificate in use is valid, in milliseconds since 1970, whenever that changes.
    case certificateValidity(ClosedRange<Int64>?)
}

/// The caller of an HTTP request.
public struct HTTPCaller: Sendable, Hashable {
    /// The owner of the caller's token.
    public let owner: AccessTokens.Owner
    /// The caller's address, without a port.
    public let address: String
    /// The earliest time at which the request may have arrived, in milliseconds since boot. It is nil for queries that
    /// the web loop makes on a caller's behalf.
    public var sinceMilliseconds: Int64?
    /// The thread of the phone listener that waits for the response; nil for the HTTP API.
    package var phoneThread: Int?
}

/// What the core sends to the web loop.
public enum ListenerResponse: Sendable {
    /// The frames of a message for a caller: a response, or an unsolicited message such as a receipt.
    case frames([[UInt8]], to: String)
    /// The core loop is running. `isLive` says whether the APNs loops are running too.
    case pulse(number: Int64, isReady: Bool, isLive: Bool)
    /// The status document.
    case status(number: Int64, document: [UInt8])
}

/// What the web loop needs of the node besides its core.
public struct ListenerNode: Sendable {
    /// Where requests to the core go.
    public let asked: Mailbox<ListenerRequest>
    /// Returns the limit that the named caller would reach with these connections and bytes, or nil.
    public let limitReached: @Sendable (_ name: String, _ connections: Int, _ bytes: Int) -> Fault?
    /// Counts a batch that was refused because the named caller has too many lines under way.
    public let batchRefused: @Sendable (_ name: String) -> Void
    /// Counts a request that was refused because the named caller has used up its `WorkBudget`.
    public let workRefused: @Sendable (_ name: String) -> Void
    /// Returns the linter for a target's payloads, or a fault if the token's owner may not use the target.
    public let linter: @Sendable (_ owner: AccessTokens.Owner, _ target: Target) -> Result<PayloadLinter, Fault>
    /// The status document as metrics for Prometheus.
    public let metrics: @Sendable (JSONValue) -> String
    /// Reports a caller that failed authentication or speaks ZeroMQ.
    public let refused: @Sendable (_ fault: Fault, _ address: String) -> Void
    /// Reports a problem to the operator.
    public let warn: @Sendable (Fault) -> Void
    /// Nil unless an app sends to the APNs simulator.
    package var simulator: SimulatorAccess?

    /// Creates the value from its mailbox and callbacks.
    public init(
        asked: Mailbox<ListenerRequest>, limitReached: @escaping @Sendable (String, Int, Int) -> Fault?,
        batchRefused: @escaping @Sendable (String) -> Void, workRefused: @escaping @Sendable (String) -> Void,
        linter: @escaping @Sendable (AccessTokens.Owner, Target) -> Result<PayloadLinter, Fault>,
        metrics: @escaping @Sendable (JSONValue) -> String, refused: @escaping @Sendable (Fault, String) -> Void,
        warn: @escaping @Sendable (Fault) -> Void
    ) {
        self.asked = asked
        self.limitReached = limitReached
        self.batchRefused = batchRefused
        self.workRefused = workRefused
        self.linter = linter
        self.metrics = metrics
        self.refused = refused
        self.warn = warn
    }
}
