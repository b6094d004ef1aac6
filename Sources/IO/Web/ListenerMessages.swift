package import CarillonAPI
package import Codes
package import LiveActivity
package import Loops
package import Wire

/// What the web loop asks of the node's core.
package enum ListenerRequest: Sendable {
    /// A caller's request. Every response to it carries its sequence number.
    case message(ProducerMessage, HTTPCaller)
    /// Asks whether the core loop is running and ready. The `ListenerResponse.pulse` reply repeats `number`.
    case pulse(number: Int64)
    /// The same from a thread of the phone listener.
    case phonePulse(number: Int64, thread: Int)
    /// Asks for the node's status document, for the health and metrics probes. The reply repeats `number`.
    case status(number: Int64)
    /// Reports the HTTP bearer tokens that expire within 30 days, whenever that list changes.
    case endingTokens([AccessTokens.End])
    /// Reports why the API's TLS certificate and key files cannot be used, or nil once they are usable again.
    case identityFault(Fault?)
    /// Reports the validity period of the API's TLS certificate, in milliseconds since 1970, whenever it changes.
    case certificateValidity(ClosedRange<Int64>?)
}

/// The caller of an HTTP request.
package struct HTTPCaller: Sendable, Hashable {
    /// The owner of the caller's token.
    package let owner: AccessTokens.Owner
    /// The caller's address, without a port.
    package let address: String
    /// The earliest time at which the request may have arrived, in milliseconds since boot. It is nil for queries that
    /// the web loop makes on a caller's behalf.
    package var sinceMilliseconds: Int64?
    /// The index of the phone listener's thread that waits for the response. Nil for a caller of the HTTP API.
    package var phoneThread: Int?
    /// Whether the core may serve this caller's more urgent requests first (`PhoneRequest.mayWait`).
    package var mayWait: Bool = false

    /// Whether the core queues `message` with the requests that may wait. A phone's sign-out joins them, or it could
    /// overtake that phone's earlier update, which would register the device again.
    package func isDeferred(_ message: ProducerMessage) -> Bool {
        guard phoneThread != nil, case .devices(let request) = message, case .remove = request.action else {
            return mayWait
        }
        return true
    }
}

/// What the core sends to the web loop.
package enum ListenerResponse: Sendable {
    /// The frames of a message for a caller: a response, or an unsolicited message such as a receipt.
    case frames([[UInt8]], to: String)
    /// An ack that this node has made. Most responses are such acks, so they are spared the encoding and decoding.
    case ack(Ack, to: String)
    /// The reply to `ListenerRequest.pulse`, which proves that the core loop runs. `isReady` answers the readiness
    /// probe, and `isLive` says whether the APNs loops are running too.
    case pulse(number: Int64, isReady: Bool, isLive: Bool)
    /// The reply to `ListenerRequest.status`: the node's status document, as JSON.
    case status(number: Int64, document: [UInt8])
}

/// The mailbox and callbacks through which the web loop reaches the rest of the node.
package struct ListenerNode: Sendable {
    /// Where requests to the core go.
    package let asked: Mailbox<ListenerRequest>
    /// Counts a request against the named caller's rate, and checks its requests (`connections`) and body bytes in
    /// progress. Returns the fault of an exceeded limit, or nil. With `connections` 0, only the bytes are checked.
    package let limitReached: @Sendable (_ name: String, _ connections: Int, _ bytes: Int) -> Fault?
    /// Counts, for the metrics, a batch request refused because the named caller has too many batch items in progress.
    package let batchRefused: @Sendable (_ name: String) -> Void
    /// Counts a request that was refused because the named caller has used up its share of the web loop's time
    /// (`WorkBudget`).
    package let workRefused: @Sendable (_ name: String) -> Void
    /// Returns the linter for a target's payloads, or a fault if the token's owner may not use the target.
    package let linter: @Sendable (_ owner: AccessTokens.Owner, _ target: Target) -> Result<PayloadLinter, Fault>
    /// Converts the node's status document into Prometheus' text format.
    package let metrics: @Sendable (JSONValue) -> String
    /// Reports a caller that failed authentication or speaks ZeroMQ.
    package let refused: @Sendable (_ fault: Fault, _ address: String) -> Void
    /// Reports a problem to the operator.
    package let warn: @Sendable (Fault) -> Void
    /// How the console reaches the APNs simulator. Nil unless an app is configured to send to it.
    package var simulator: SimulatorAccess?
    package var credentials = CredentialGate()
    /// Reports a refused request of an authenticated phone.
    package var phoneRefused: @Sendable (PhoneRefusal) -> Void = { _ in }
    /// Reports a refusal that a caller of the API gets.
    package var requestRefused: @Sendable (Nack, RequestSubject, _ caller: String) -> Void = { _, _, _ in }
    /// Follows `requestRefused` if its batch had an accepted event for that key. `isSettled` says that it came later.
    package var refusalOrdered: @Sendable (Nack, RequestSubject, _ caller: String, _ isSettled: Bool) -> Void = {
        _, _, _, _ in
    }

    /// Creates the value from its mailbox and callbacks.
    package init(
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
