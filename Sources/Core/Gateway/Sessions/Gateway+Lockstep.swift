import CarillonPrimitives
import Codes
import Wire

/// Serves callers that read exactly one response after each request.
extension Gateway {
    /// What a REQ socket cannot use.
    static let dealerCapabilities: [String] = [
        "receipts", "batch", ProducerProtocol.packedCapability, ProducerProtocol.joinedCapability,
    ]

    /// Opens the caller's session at its first request. Returns false if the message was refused.
    mutating func admitLockstep(
        _ message: Result<ProducerMessage, WireFault>, from connection: Connection, now: Moment, who: () -> Principal?
    ) -> Bool {
        guard case .success(let request) = message else { return true }
        let known: Session? = sessions.session(of: connection.number)
        if let nack = Self.refusal(inLockstep: request, known) {
            if let user = known?.user ?? who()?.user { beginHandling(message, of: user) }
            respond(.nack(nack), to: connection)
            return false
        }
        if case .hello = request { return true }
        guard known == nil else { return true }
        let hello = Hello(sequence: request.sequence, client: "REQ socket")
        guard let principal = who() else { return false }
        beginHandling(message, of: principal.user)
        guard let session = open(hello, connection, principal, now: now) else { return false }
        effects.append(.session(session.who, client: hello.client, refusal: nil))
        return true
    }

    private static func refusal(inLockstep request: ProducerMessage, _ session: Session?) -> Nack? {
        let advice: String = "A REQ socket reads only one response for each request; use a DEALER socket for"
        switch request {
        case .batch: return Nack(.badField, sequence: request.sequence, detail: "\(advice) batches", field: "command")
        case .publish(let publish) where publish.receipts:
            return Nack(.badField, sequence: request.sequence, detail: "\(advice) receipts", field: "receipts")
        default:
            // With `ZMQ_REQ_RELAXED`, the caller would take the earlier request's response for this one's.
            guard session?.hasUnansweredRequests == true else { return nil }
            let detail: String = "The previous request of this REQ socket is still in progress"
            return Nack(.overloaded, sequence: request.sequence, detail: detail, retryMilliseconds: 100)
        }
    }
}
