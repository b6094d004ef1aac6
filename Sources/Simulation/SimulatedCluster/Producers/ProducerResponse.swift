internal import Codes
internal import LiveActivity
internal import Wire

/// A node's response to a request, reduced to what the simulated producer needs.
enum ProducerResponse: Sendable {
    /// The event is stored.
    case acknowledged(replicaCount: Int, isRepeated: Bool)
    /// The token is registered.
    case registered
    /// The channel exists.
    case channel(id: [UInt8]?)
    /// What became of an event.
    case outcome(EventReport)
    case records([StartView])
    /// Refused, but a retry may succeed.
    case later(String)
    /// Refused because a limit of names or tokens is reached.
    case full(String)
    /// Refused permanently.
    case never(String)

    /// Returns nil if the message does not answer an `Attempt.Wish`.
    init?(_ message: GatewayMessage) {
        switch message {
        case .ack(let ack):
            self = .acknowledged(replicaCount: ack.copies, isRepeated: ack.repeated || ack.activity?.repeated == true)
        case .registered: self = .registered
        case .activity(let report): self = .records(report.starts)
        case .devices(_, let document):
            let refused = (try? JSONValue(parsing: document.span))?["refused"]?.integer ?? 0
            self = refused == 0 ? .registered : .later(String(decoding: document, as: UTF8.self))
        case .outcome(_, let report): self = .outcome(report)
        case .channel(let response):
            self = .channel(
                id: response.channels.first.flatMap { $0.channelID.isEmpty ? nil : Array($0.channelID.utf8) })
        case .nack(let nack) where Self.isForLimit(nack.known, nack.text): self = .full(nack.text)
        case .nack(let nack) where nack.known == .helloRequired: self = .later(nack.slug)
        case .nack(let nack): self = nack.known?.retryable == true ? .later(nack.slug) : .never(nack.slug)
        default: return nil
        }
    }

    /// Tells a full table from a full queue, which has the same code.
    static func isForLimit(_ code: Code?, _ text: String) -> Bool {
        code == .producerLimit || code == .overloaded && text.contains("has reached its limit")
    }
}
