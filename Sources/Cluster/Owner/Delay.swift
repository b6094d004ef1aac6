public import Delivery

/// What the devices of a name wait for while they lack its newest state.
public enum Delay: Hashable, Sendable {
    /// Its turn by a budget, or the time that its producer named.
    case budget(Deferral)
    /// Nothing but its turn, which comes at once.
    case turn
    /// This node has no lease, and so may not send.
    case lease
    /// The disk takes no writes.
    case disk
    /// Enough other nodes do not have it yet.
    case copies
    /// Its shard is on its way to another node.
    case move
    /// As much is on its way to APNs as there is room for.
    case lanes
    /// APNs cannot be reached, or wants to be asked again later.
    case apns
    /// A channel, because APNs does not know the one that the name had.
    case channel
    /// The answer of APNs.
    case answer

    /// The word of documents.
    public var name: String {
        switch self {
        case .budget(.key): "key-interval"
        case .budget(.channel): "channel-budget"
        case .budget(.app): "app-budget"
        case .budget(.notBefore): "not-before"
        case .turn: "turn"
        case .lease: "no-lease"
        case .disk: "disk"
        case .copies: "copies"
        case .move: "shard-moves"
        case .lanes: "lanes-full"
        case .apns: "apns-trouble"
        case .channel: "no-channel"
        case .answer: "apns-answer"
        }
    }
}
