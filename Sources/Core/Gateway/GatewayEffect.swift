package import CarillonCluster
package import Codes
package import Wire

/// An action that the gateway asks its caller to perform. Large cases are indirect, because copying any case costs as
/// much as the largest.
package enum GatewayEffect: Sendable {
    /// Send to a connection; dropped if the connection is gone.
    indirect case response(Response, to: Connection)
    /// The same for a receipt, which is dropped when the connection's queue is full.
    indirect case receipt(Response, to: Connection)
    /// Give this to the node's own core, before the turn ends.
    case input(NodeInput)
    /// Send to a member, together with the turn's other messages for it. Report a `forward` that cannot be sent to
    /// `unsent`.
    indirect case send(DataMessage, to: Member)
    /// Send to the node that forwarded the request; dropped if that node has restarted since.
    indirect case tell(Forwarded, to: PeerCall)
    /// An event was answered. The value is `Gateway.nanoseconds` at its arrival, for measuring latency.
    case served(takenAtNanoseconds: Int64)
    /// Where an event is on its way, for `carillon trace`.
    case step(eventID: [UInt8], Key, EventStep)
    /// A caller asked for a session, and has one unless `refusal` is set.
    indirect case session(Who, client: String, refusal: Code?)
    /// A command that changes something was carried out or refused: for the audit log.
    case command(AuditedCommand, refusal: String?)
    /// A user was refused for exceeding this limit.
    case overLimit(user: String, CallerLimit)
    /// Write a document about the node for a session.
    indirect case document(DocumentQuery, for: Connection)
    /// Write a document for a caller on this or another node, and pass it to `finish`.
    indirect case look(DocumentQuery, origin: UInt64, showsPayloads: Bool)
    /// Read the configuration again, and give the report to `finish`.
    case reload(origin: UInt64, isTrial: Bool)
    /// An admin asked to accept data loss or to remove a member. Log it whatever the result.
    indirect case decision(ProducerMessage, by: [UInt8])
}

/// A step of an event that the gateway sees.
package enum EventStep: Hashable, Sendable {
    /// It came from a session of this user.
    case taken(from: String)
    /// Another node has forwarded it here.
    case takenFromNode
    /// This node owns its key.
    case ownedHere
    /// It was forwarded to the node of this name.
    case handedOn(to: String)
}

/// A message for a caller, as it was made here or as another node wrote it.
package enum Response: Sendable {
    /// Made here.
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

    /// Why it was refused, if it was.
    var refusal: String? {
        guard case .nack(let nack) = message else { return nil }
        return nack.slug
    }
}
