/// Everything that can fill up, apart from memory. Status, the metrics and the alerts all read this table.
package enum Capacity: String, CaseIterable, Sendable {
    case keys
    case updateTokens = "update_tokens"
    case topicStarts = "topic_starts"
    case deviceTokens = "device_tokens"
    case signOuts = "sign_outs"
    case sessions = "producers"
    case activityTokens = "tokens_per_activity"
    case activityStarts = "starts_per_activity"
    case appChannels = "channels_per_app"
    case producerKeys = "producer_names"
    case producerTokens = "producer_update_tokens"
    case producerStarts = "producer_starts"
    case producerDevices = "producer_device_tokens"
    case producerChannels = "producer_channels"
    case producerConnections = "producer_connections"

    /// The remedy for a limit that grows with memory. Setting that limit would likely lower it.
    package static let memoryRemedy: String = "give the nodes more memory, or add one"

    package var things: String {
        switch self {
        case .keys, .producerKeys: "channels and activities"
        case .updateTokens, .activityTokens, .producerTokens: "update tokens"
        case .topicStarts: "records of topic starts"
        case .deviceTokens, .producerDevices: "device tokens"
        case .signOuts: "recent sign-outs"
        case .sessions: "sessions"
        case .activityStarts, .producerStarts: "starts for single users"
        case .appChannels, .producerChannels: "channels"
        case .producerConnections: "connections"
        }
    }

    package var remedy: String {
        let deletion: String = "delete unused ones, or set the app's `delete_channels_after_ms` and `reserve_channels`"
        return switch self {
        case .keys, .updateTokens, .topicStarts, .deviceTokens, .sessions, .activityTokens: "raise `limits.\(rawValue)`"
        case .signOuts: "raise `limits.device_tokens`"
        case .activityStarts: "start it by topic"
        case .appChannels: deletion
        case .producerKeys: "raise its `names`"
        case .producerTokens, .producerStarts: "raise its `update_tokens`"
        case .producerDevices: "raise its `device_tokens`"
        case .producerChannels: "raise its `channels`, " + deletion
        case .producerConnections: "raise its `connections`"
        }
    }

    /// Whether reaching it makes the cluster unhealthy. The others concern one producer, one activity or only further
    /// connections, and a start does without a channel.
    package var stopsAllProducers: Bool {
        [.keys, .updateTokens, .topicStarts, .deviceTokens, .signOuts].contains(self)
    }

    /// About what one more costs a node, together with the replicas that it holds for its peers.
    package var bytesEach: Int {
        switch self {
        case .keys, .producerKeys: 8_000
        case .topicStarts: 400
        default: 1_000
        }
    }
}

/// How full a `Capacity` is.
package struct CapacityUsage: Hashable, Sendable {
    package let capacity: Capacity
    /// The producer, app or activity that it applies to; empty for the node.
    package let holder: String
    package let count: Int
    /// The ceiling that applies now.
    package let most: Int
    package let followsMemory: Bool

    package init(_ capacity: Capacity, of holder: String = "", count: Int, most: Int, followsMemory: Bool = false) {
        self.capacity = capacity
        self.holder = holder
        self.count = count
        self.most = most
        self.followsMemory = followsMemory
    }

    package var isFull: Bool { count >= most }
    package var isNear: Bool { count >= most - most / 5 }
}

/// A producer's limits on what a node stores for it.
package struct ProducerQuota: Hashable, Sendable {
    package var limits: [Capacity: Int]
    /// The limits that nobody has set.
    package var followingMemory: Set<Capacity>

    package init(_ limits: [Capacity: Int], followingMemory: Set<Capacity> = []) {
        self.limits = limits
        self.followingMemory = followingMemory
    }
}
