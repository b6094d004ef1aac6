package import CarillonCluster
package import Codes
package import Wire

/// An action that the gateway asks its caller to perform. Large cases are indirect, because copying any case costs as
/// much as the largest.
package enum GatewayEffect: Sendable {
    /// Send this response on a caller's connection, or drop it if the connection is gone.
    indirect case response(Response, to: Connection)
    /// Send this receipt on a producer's connection, or drop it if the connection is gone or its queue is full.
    indirect case receipt(Response, to: Connection)
    /// Give this to the node's own core, before the turn ends.
    case input(NodeInput)
    /// Send this to a member, together with the turn's other messages for it. If a `forward` cannot be sent, pass its
    /// request to `Gateway.unsent`.
    indirect case send(DataMessage, to: Member)
    /// Send this response or receipt to the node that forwarded the request. Drop it if that node has restarted since.
    indirect case tell(Forwarded, to: PeerCall)
    /// An event was answered. The value is `Gateway.nanoseconds` at its arrival, for measuring latency.
    case served(takenAtNanoseconds: Int64)
    /// Record this step of an event for `carillon trace`.
    case step(eventID: [UInt8], Key, EventStep)
    /// Log that a caller opened a session or, if `refusal` is set, was refused one.
    indirect case session(Who, client: String, refusal: Code?)
    /// Write this command to the audit log. `refusal` is the error's slug, or nil if the command was carried out.
    case command(AuditedCommand, refusal: String?)
    /// Record in the event log that a request of the caller named `user` was refused.
    indirect case refused(RequestSubject, Nack, user: String)
    /// An event for the same key as this refused one was accepted. `isSettled` says that its caller sent it later.
    indirect case refusalOrdered(RequestSubject, Nack, user: String, isSettled: Bool)
    /// The caller named `user` was refused for exceeding this limit.
    case overLimit(user: String, CallerLimit)
    /// Build the report that the query asks for, such as this node's status, and send it on the connection.
    indirect case document(DocumentQuery, for: Connection)
    /// Build the report that the query asks for, and pass it to `Gateway.finish` with `origin`. The caller may be on
    /// another node. The report includes the payloads of the apps in `payloadApps`.
    indirect case inspect(DocumentQuery, origin: UInt64, payloadApps: Set<String>)
    /// Reload the configuration, or only check it if `isTrial`, and pass the report to `Gateway.finish` with `origin`.
    case reload(origin: UInt64, isTrial: Bool)
    /// An admin asked to accept data loss or to remove a member. Log it whatever the result.
    indirect case decision(ProducerMessage, by: [UInt8])
}

/// A step of an event through the gateway, as `carillon trace` shows it.
package enum EventStep: Hashable, Sendable {
    /// The event came from a session of the caller with this name.
    case taken(from: String)
    /// Another node forwarded the event to this one.
    case takenFromNode
    /// This node owns the event's key, so the event went to its own core.
    case ownedHere
    /// The event was forwarded to the node with this name.
    case handedOn(to: String)
}

/// A message for a caller: either a value built on this node, or frames that another node has encoded.
package enum Response: Sendable {
    /// A message that this node built, not yet encoded.
    case message(GatewayMessage)
    /// The frames of a message that another node wrote; most are passed on unread.
    case frames([[UInt8]])

    /// The encoded form, for listeners that speak the producer protocol.
    package var frames: [[UInt8]] {
        switch self {
        case .message(let message): message.frames()
        case .frames(let frames): frames
        }
    }

    /// The decoded form, for listeners that translate it to another protocol.
    package var message: GatewayMessage {
        switch self {
        case .message(let message): message
        case .frames(let frames):
            switch GatewayMessage.decode(frames) {
            case .success(let message): message
            case .failure(let fault): .nack(Nack(fault))
            }
        }
    }

    /// The error's slug if the message is a `nack`; otherwise nil.
    var refusal: String? {
        guard case .nack(let nack) = message else { return nil }
        return nack.slug
    }
}
