/// `[producer.NAME]`: what the holder of one producer certificate may do.
package struct ProducerSettings: Sendable, Hashable {
    /// The certificate's name.
    package var name = ""
    /// The apps that the producer may publish to; `*` for all.
    package var apps: [String] = []
    /// Prefixes of the activity and channel names that the producer may publish to; an empty prefix allows all.
    package var prefixes: [String] = []
    /// Prefixes of the user IDs whose push-to-start and notification tokens the producer may register; an empty prefix
    /// allows all.
    package var devices: [String] = []
    /// Prefixes of the user IDs on whose devices the producer may start activities; an empty prefix allows all.
    package var starts: [String] = []
    /// Prefixes of the topics that the producer may use; nil if the setting is absent. In that case an empty prefix in
    /// `devices` allows following and listing all topics, and one in `starts` allows starting them.
    package var topics: [String]?
    /// Whether publishing to an unknown channel creates that channel.
    package var makesChannels = false
    /// The producer's resource limits on each node.
    package var limits = ProducerLimits()

    /// Creates the default settings.
    package init() {}
}

extension ProducerSettings: NamedSection {
    private static let topicsField = Field<Self>(
        name: "topics", type: .list(of: .prefix, optional: true),
        meaning: """
            Topic prefixes that this producer may make devices follow, list and start. A start reaches all devices of \
            the topic, whatever `starts` says. "" allows all topics; an empty list allows none. If the setting is \
            absent, "" in `devices` allows following and listing all topics, and "" in `starts` allows starting them.
            """, required: false
    ) { producer, value in
        if case .list(let prefixes) = value { producer.topics = prefixes }
    } get: {
        .list($0.topics ?? ($0.devices.contains("") || $0.starts.contains("") ? [""] : []))
    }

    static let fields: [Field<Self>] = [
        .list(
            "apps", \.apps, of: .appName, "Apps that this producer may publish to; \"*\" allows all.", required: true),
        .list(
            "prefixes", \.prefixes, of: .prefix,
            "Name prefixes that this producer may publish to, such as \"match/\"; \"\" allows all.", required: true),
        .list(
            "devices", \.devices, of: .prefix,
            """
            User ID prefixes for which this producer may register and remove push-to-start and notification tokens. "" \
            allows all users, and devices without a user; an empty list allows none. The app's producers share these \
            tokens, so this right can redirect the starts of other producers.
            """, optional: true),
        .list(
            "starts", \.starts, of: .prefix,
            """
            User ID prefixes for which this producer may start activities, which shows an alert. "" allows all users, \
            and devices without a user; an empty list allows none.
            """, optional: true),
        topicsField,
        .boolean(
            "makes_channels", \.makesChannels,
            """
            Create a channel on its first event. If false, events for unknown channels are rejected, so that typos do \
            not use up Apple's 10,000 channels per app.
            """),
        .integer(
            "connections", \.limits.connections, 1...100_000,
            "Maximum ZeroMQ connections from this producer to one node."),
        .integer(
            "http_requests", \.limits.httpRequests, 1...100_000,
            """
            Maximum concurrent HTTP requests and event streams per node. Keep it well below `limits.http_connections` \
            to leave room for other clients.
            """),
        .integer(
            "connections_per_minute", \.limits.connectionsPerMinute, 1...100_000,
            """
            Sustained rate of new connections per node; the burst size is `connections`. Read Docs/Security.md before \
            raising it.
            """),
        .integer(
            "requests_per_second", \.limits.requestsPerSecond, 1...10_000_000,
            "Request rate limit per node. Each item of a batch counts as one request."),
        .integer(
            "waiting_bytes", \.limits.waitingBytes, 1_048_576...1_099_511_627_776,
            """
            Maximum bytes of unread requests and responses buffered for this producer per node. Above it, the \
            connection with the largest backlog is closed.
            """),
        .integer(
            "names", \.limits.names, 1...10_000_000,
            """
            Maximum channels and activities created by this producer that one node stores, including ended ones (see \
            `storage.activity_keep_ms`). At the limit, existing ones still accept events. The limit grows in \
            proportion while the node covers for failed nodes, and with memory unless it or `limits.keys` is set.
            """),
        .integer(
            "device_tokens", \.limits.deviceTokens, 1...100_000_000,
            """
            Maximum push-to-start and notification tokens registered by this producer. The count restarts after a \
            failover.
            """),
        .integer(
            "update_tokens", \.limits.updateTokens, 1...100_000_000,
            """
            Maximum update tokens of this producer per node, including those that APNs rejected. It grows like \
            `names`, and the count restarts after a restart or failover. Also limits the device starts that a node \
            tracks for the producer, or sends per hour; the start that crosses the limit still reaches all its \
            devices.
            """),
        .integer(
            "channels", \.limits.channels, 1...1_000_000,
            """
            Maximum existing channels created by this producer, across all apps and nodes. Apple allows 10,000 per \
            app.
            """),
    ]
}

/// One producer's resource limits on a node, summed over all its connections and credentials. Admins, readers and nodes
/// get `ProducerLimits.operators` instead.
package struct ProducerLimits: Sendable, Hashable {
    /// The maximum number of ZeroMQ connections.
    package var connections = 64
    /// The maximum number of HTTP requests in progress and open event streams.
    package var httpRequests = 256
    /// The sustained rate of new connections per minute.
    package var connectionsPerMinute = 60
    /// The maximum number of requests per second.
    package var requestsPerSecond = 500_000
    /// The maximum size in bytes of buffered requests and responses.
    package var waitingBytes = 67_108_864
    /// The maximum number of channels and activities that a node stores for the producer.
    package var names = 50_000 { didSet { fixed.insert("names") } }
    /// The maximum number of push-to-start and notification tokens.
    package var deviceTokens = 4_000_000
    /// The maximum number of update tokens.
    package var updateTokens = 2_000_000 { didSet { fixed.insert("update_tokens") } }
    /// The maximum number of existing channels that the producer has created.
    package var channels = 5_000
    /// The names of the limits that were set. Those would otherwise grow with memory.
    package private(set) var fixed: Set<String> = []

    /// Creates the default settings.
    package init() {}

    /// The limits of admins, readers and nodes. They may connect more often, because each command in an operator's
    /// script opens a connection.
    package static let operators: ProducerLimits = {
        var limits = ProducerLimits()
        limits.connectionsPerMinute = 120
        // Lower than a producer's rate, because a status query costs far more than an item of a batch.
        limits.requestsPerSecond = 50_000
        return limits
    }()

    /// The limits of unnamed callers on a node without certificates.
    package static let unlimited: ProducerLimits = {
        var limits = ProducerLimits()
        limits.connections = .max
        limits.names = .max
        limits.channels = .max
        limits.deviceTokens = .max
        limits.updateTokens = .max
        limits.httpRequests = .max
        return limits
    }()
}

/// `[admin.NAME]`: what the holder of one admin certificate may do.
package struct AdminSettings: Sendable, Hashable {
    /// The certificate's name.
    package var name = ""
    /// The apps that the admin may publish to, manage and pause; `*` for all.
    package var apps: [String] = ["*"]

    /// Creates the default settings.
    package init() {}
}

extension AdminSettings: NamedSection {
    static let fields: [Field<Self>] = [
        .list(
            "apps", \.apps, of: .appName,
            "Apps that this admin may publish to, manage, pause and resume; \"*\" allows all.")
    ]
}

/// `[reader.NAME]`: what the holder of one reader certificate may see besides key names and metrics.
package struct ReaderSettings: Sendable, Hashable {
    /// The certificate's name.
    package var name = ""
    /// Whether the reader may see payloads.
    package var payloads = false
    /// Whether the reader may run `carillon export`.
    package var export: Bool = false

    /// Creates the default settings.
    package init() {}
}

extension ReaderSettings: NamedSection {
    static let fields: [Field<Self>] = [
        .boolean(
            "payloads", \.payloads,
            "Allow this reader to see the payloads of all apps. Every reader can see names and metrics."),
        .boolean(
            "export", \.export,
            "Allow this reader to run `carillon export`, which reveals all tokens, user IDs and payloads."),
    ]
}
