/// `[limits]`: bounds on the queues and tables that outside input can fill.
package struct LimitSettings: Sendable, Hashable {
    /// The maximum number of channels and activities on a node.
    package var keys = 100_000 { didSet { fixed.insert("keys") } }
    /// The maximum number of update tokens of one activity.
    package var tokensPerActivity = 2_000_000
    /// The maximum number of update tokens on a node.
    package var updateTokens = 3_000_000 { didSet { fixed.insert("update_tokens") } }
    /// The maximum number of push-to-start and notification tokens, of all producers together.
    package var deviceTokens = 5_000_000
    /// The maximum number of start records that a node keeps for starts to topics: one for each device and activity.
    package var topicStarts: Int = 20_000_000 { didSet { fixed.insert("topic_starts") } }
    /// The maximum number of starts per hour from one producer to one device.
    package var startsPerDeviceHour = 10
    /// The maximum number of producer sessions.
    package var producers = 1_000
    /// The maximum number of unacknowledged events of one producer session.
    package var credit = 1_000
    /// Largest frame that the producers' socket takes, in bytes.
    package var frameBytes = 65_536
    /// The maximum number of write batches that wait for the disk.
    package var storeQueue = 16_384
    /// The maximum number of pushes queued for one APNs thread.
    package var dispatchQueue = 65_536
    /// The maximum number of receipts queued for one producer.
    package var receiptsPerProducer = 10_000
    /// The maximum number of connections to the HTTP API, and separately to the phone listener.
    package var httpConnections = 1_000
    /// The maximum number of HTTP connections from one address.
    package var httpConnectionsPerAddress = 500
    /// What one device may do at a node's phone listener: requests per minute, and new update tokens per day.
    package var phoneRequestsPerMinute: Int = 120
    package var phoneTokensPerDay: Int = 200
    /// The names of the limits that were set. Those would otherwise grow with memory.
    package private(set) var fixed: Set<String> = []

    /// Creates the default settings.
    package init() {}
}

extension LimitSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .integer(
            "keys", \.keys, 1...10_000_000,
            "Maximum channels and activities per node, including ended ones. Unless set, it grows with memory."),
        .integer(
            "tokens_per_activity", \.tokensPerActivity, 1...10_000_000,
            "Maximum update tokens registered for one activity."),
        .integer(
            "update_tokens", \.updateTokens, 1...100_000_000,
            "Maximum update tokens per node, across all producers. Unless set, it grows with memory."),
        .integer(
            "device_tokens", \.deviceTokens, 1...100_000_000,
            """
            Maximum push-to-start and notification tokens, across all producers. Every node keeps all of them in \
            memory.
            """),
        .integer(
            "topic_starts", \.topicStarts, 1...1_000_000_000,
            """
            Maximum start records of topic audiences per node: one for each device and activity. At the limit, new \
            topic starts are refused. Unless set, it grows with memory.
            """),
        .integer(
            "starts_per_device_hour", \.startsPerDeviceHour, 1...255,
            """
            Maximum starts per hour from one producer to one device, including repeats and renewals. Each node \
            counts its own, also across restarts. Apple does not publish its limit.
            """
        ),
        .integer(
            "producers", \.producers, 1...100_000,
            "Maximum concurrent producer sessions. Further sessions get no `ready`."),
        .integer(
            "credit", \.credit, 1...65_535,
            "Maximum unacknowledged events per producer session. At the limit, the producer waits."),
        .integer(
            "frame_bytes", \.frameBytes, 8_192...16_777_216,
            "Maximum size of a ZeroMQ frame from a producer. A larger frame closes the connection."),
        .integer(
            "store_queue", \.storeQueue, 16...1_000_000,
            "Maximum queued disk writes. When the queue is full, events are rejected as overloaded."),
        .integer(
            "dispatch_queue", \.dispatchQueue, 16...10_000_000,
            "Maximum queued pushes per APNs thread. When the queue is full, updates wait and are conflated."),
        .integer(
            "receipts_per_producer", \.receiptsPerProducer, 1...1_000_000,
            """
            Maximum queued receipts per producer. Further receipts are dropped and counted; their outcomes can still \
            be queried.
            """),
        .integer(
            "http_connections", \.httpConnections, 1...100_000,
            "Maximum connections to the HTTP API, and as many to the phone listener. Idle ones give way to new ones."
        ),
        .integer(
            "http_connections_per_address", \.httpConnectionsPerAddress, 1...100_000,
            "Maximum HTTP connections from one IP address. Behind a proxy, set network.trusted_proxies."),
        .integer(
            "phone_requests_per_minute", \.phoneRequestsPerMinute, 1...60_000,
            "Maximum requests per minute from one device to a node's phone listener. A user has 64 times as many."),
        .integer(
            "phone_tokens_per_day", \.phoneTokensPerDay, 1...1_000_000,
            "Maximum new update tokens, and sign-outs, per day from one device to a node. A user has 64 times as many."
        ),
    ]
}
