/// `[producer.NAME]`: what the holder of one producer certificate may do.
public struct ProducerSettings: Sendable, Hashable {
    /// The certificate's name.
    public var name = ""
    /// Apps it may publish to; `*` for all.
    public var apps: [String] = []
    /// Prefixes of the names it may use; an empty prefix allows all.
    public var prefixes: [String] = []
    /// Prefixes of the user IDs whose push-to-start and ordinary tokens it may register; an empty prefix allows all.
    public var devices: [String] = []
    /// Prefixes of the user IDs on whose devices it may start activities; an empty prefix allows all.
    public var starts: [String] = []
    /// Whether publishing to an unknown channel creates that channel.
    public var makesChannels = false
    /// The producer's resource limits on each node.
    public var limits = ProducerLimits()

    /// With every default.
    public init() {}
}

extension ProducerSettings: NamedSection {
    static let fields: [Field<Self>] = [
        .list("apps", \.apps, of: .appName, "Apps that it may publish to; \"*\" for all.", required: true),
        .list(
            "prefixes", \.prefixes, of: .prefix,
            "Beginnings of the names that it may use, for example \"match/\"; \"\" allows all.", required: true),
        .list(
            "devices", \.devices, of: .prefix,
            """
            Beginnings of the user IDs whose push-to-start and ordinary tokens it may register and remove; "" allows \
            all, and devices without a user. These tokens belong to a device and to no name: whoever may replace them \
            gets the starts of every producer of the app. Empty: none.
            """, optional: true),
        .list(
            "starts", \.starts, of: .prefix,
            """
            Beginnings of the user IDs on whose devices it may start activities, which ring there; "" allows all, and \
            devices without a user. Empty: none.
            """, optional: true),
        .boolean(
            "makes_channels", \.makesChannels,
            """
            Whether an event for a channel that does not exist makes it. Else it is refused, which tells of a slip in \
            the name: Apple gives an app 10,000 channels.
            """),
        .integer(
            "connections", \.limits.connections, 1...100_000,
            "Most connections, each with a session, that it may have to one node."),
        .integer(
            "http_requests", \.limits.httpRequests, 1...100_000,
            """
            Most HTTP requests under way and open event streams that it may have at one node. Keep it well below \
            `limits.http_connections`, so that others find a place.
            """),
        .integer(
            "connections_per_minute", \.limits.connectionsPerMinute, 1...100_000,
            """
            Connections that it may make to one node in a minute over a long time; as many as in `connections` may \
            come at once. Docs/Security.md says what a higher one costs.
            """),
        .integer(
            "requests_per_second", \.limits.requestsPerSecond, 1...10_000_000,
            "Requests that one node takes of it in a second, each item of a batch counted; more are refused."),
        .integer(
            "waiting_bytes", \.limits.waitingBytes, 1_048_576...1_099_511_627_776,
            """
            Most bytes that may wait on a node for it: of its messages until they are read, and of answers until it \
            takes them. Beyond that the connection that has most of them is cut.
            """),
        .integer(
            "names", \.limits.names, 1...10_000_000,
            """
            Most names that it may have begun of those that one node keeps, ended ones among them ([storage] \
            activity_keep_ms); it then goes on with these only. While others are away, a node that serves for them \
            takes as many more.
            """),
        .integer(
            "device_tokens", \.limits.deviceTokens, 1...10_000_000,
            """
            Most push-to-start and ordinary tokens that it may have registered; counted anew when another node takes \
            them over.
            """),
        .integer(
            "update_tokens", \.limits.updateTokens, 1...10_000_000,
            """
            Most update tokens that it may have registered of those that one node keeps, refused ones among them, and \
            more like `names`; counted anew after a restart or take-over. Also the most starts on devices that one \
            node remembers for it, or sends for it in an hour; the start that passes it still goes to all its devices.
            """),
        .integer(
            "channels", \.limits.channels, 1...1_000_000,
            """
            Most channels that it may have made and not deleted, in all apps and on all nodes; Apple gives an app \
            10,000.
            """),
    ]
}

/// One producer's resource limits on a node, over all its connections and keys. Admins have the defaults.
public struct ProducerLimits: Sendable, Hashable {
    /// Most connections.
    public var connections = 64
    /// Most HTTP requests under way and open event streams.
    public var httpRequests = 256
    /// Connections made in a minute over a long time.
    public var connectionsPerMinute = 60
    /// Requests in a second.
    public var requestsPerSecond = 50_000
    /// Most bytes received but not yet read.
    public var waitingBytes = 67_108_864
    /// Most names that the producer may create.
    public var names = 50_000
    /// Most tokens that belong to devices.
    public var deviceTokens = 500_000
    /// Most update tokens.
    public var updateTokens = 400_000
    /// Most channels made.
    public var channels = 5_000

    /// With every default.
    public init() {}

    /// For admins, readers and nodes. Each command of an operator's script makes a connection, so they may make more.
    public static let operators: ProducerLimits = {
        var limits = ProducerLimits()
        limits.connectionsPerMinute = 120
        return limits
    }()

    /// For those who have no name, where there are no certificates.
    public static let unlimited: ProducerLimits = {
        var limits = ProducerLimits()
        (limits.connections, limits.names, limits.channels) = (.max, .max, .max)
        (limits.deviceTokens, limits.updateTokens, limits.httpRequests) = (.max, .max, .max)
        return limits
    }()
}

/// `[admin.NAME]`: what the holder of one admin certificate may do.
public struct AdminSettings: Sendable, Hashable {
    /// The certificate's name.
    public var name = ""
    /// Apps whose channels it may create and delete; `*` for all.
    public var apps: [String] = ["*"]

    /// With every default.
    public init() {}
}

extension AdminSettings: NamedSection {
    static let fields: [Field<Self>] = [
        .list("apps", \.apps, of: .appName, "Apps whose channels it may create and delete; \"*\" for all.")
    ]
}

/// `[reader.NAME]`: what the holder of one reader certificate may see besides names and figures.
public struct ReaderSettings: Sendable, Hashable {
    /// The certificate's name.
    public var name = ""
    /// Whether it may see what phones show.
    public var payloads = false

    /// With every default.
    public init() {}
}

extension ReaderSettings: NamedSection {
    static let fields: [Field<Self>] = [
        .boolean(
            "payloads", \.payloads,
            "Whether it may see what phones show: the payloads of all apps. Names and figures every reader sees.")
    ]
}
