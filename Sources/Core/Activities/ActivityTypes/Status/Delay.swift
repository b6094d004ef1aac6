package import CarillonDelivery

/// Why a key's newest state has not yet reached its devices.
package enum Delay: Hashable, Sendable {
    /// The key waits for a budget, or for the time that its producer set.
    case budget(Deferral)
    /// The event is withheld, because its producer has lost the right to publish it.
    case rights
    /// A start waits for the device registry, or for a retry of tokens that APNs had refused.
    case devices
    /// The key is only waiting for `Admission` to release it, which is imminent.
    case turn
    /// This node has no lease, and so may not send.
    case lease
    /// The disk takes no writes.
    case disk
    /// Too few replicas have stored the record yet.
    case replicas
    /// The key's shard is moving to another node.
    case move
    /// The lanes (the queues in the APNs and FCM threads) have no room for more pushes.
    case lanes
    /// APNs cannot be reached, or has asked for a later retry.
    case apns
    /// The key waits for a channel, because APNs does not know the one that it had.
    case channel
    /// APNs has not responded yet.
    case response
    /// An admin has paused the app.
    case pause
    /// The update waits for its call's `min_interval_s`.
    case pace

    /// The name of the delay in JSON output.
    package var name: String {
        switch self {
        case .budget(.key): "key-interval"
        case .budget(.channel): "channel-budget"
        case .budget(.app): "app-budget"
        case .budget(.notBefore): "not-before"
        case .rights: "withheld"
        case .devices: "start-tokens"
        case .turn: "turn"
        case .lease: "no-lease"
        case .disk: "disk"
        case .replicas: "copies"
        case .move: "shard-moves"
        case .lanes: "lanes-full"
        case .apns: "apns-trouble"
        case .channel: "no-channel"
        case .response: "apns-answer"
        case .pause: "app-paused"
        case .pace: "min-interval"
        }
    }
}
