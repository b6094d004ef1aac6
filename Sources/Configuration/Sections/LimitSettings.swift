/// `[limits]`: bounds on the queues and tables that outside input can fill.
public struct LimitSettings: Sendable, Hashable {
    /// Most live keys of a node.
    public var keys = 100_000
    /// Most tokens of one activity.
    public var tokensPerActivity = 1_000
    /// Most update tokens of a node.
    public var updateTokens = 1_000_000
    /// Most tokens that belong to devices.
    public var deviceTokens = 1_000_000
    /// Most starts that one device is sent within an hour.
    public var startsPerDeviceHour = 10
    /// Most producer sessions.
    public var producers = 1_000
    /// Most unanswered events of one producer.
    public var credit = 1_000
    /// Largest frame that the producers' socket takes, in bytes.
    public var frameBytes = 65_536
    /// Most writes that wait for the disk.
    public var storeQueue = 16_384
    /// The capacity of one APNs loop's mailbox.
    public var dispatchQueue = 65_536
    /// Most receipts that wait for one producer.
    public var receiptsPerProducer = 10_000
    /// Most connections of the HTTP interface.
    public var httpConnections = 1_000
    /// Most of them from one address.
    public var httpConnectionsPerAddress = 500

    /// With every default.
    public init() {}
}

extension LimitSettings: SettingsSection {
    static let fields: [Field<Self>] = [
        .integer(
            "keys", \.keys, 1...10_000_000,
            "Most live keys of a node, each with its newest payload in memory; more are refused as overloaded."),
        .integer(
            "tokens_per_activity", \.tokensPerActivity, 1...1_000_000,
            "Most device tokens that follow one activity; more are refused as overloaded."),
        .integer(
            "update_tokens", \.updateTokens, 1...100_000_000,
            "Most update tokens that one node keeps, of all producers; more are refused as overloaded."),
        .integer(
            "device_tokens", \.deviceTokens, 1...100_000_000,
            """
            Most push-to-start and ordinary tokens of all producers; more are refused as overloaded. Every node has \
            all of them in memory.
            """),
        .integer(
            "starts_per_device_hour", \.startsPerDeviceHour, 1...255,
            """
            Most starts of one producer sent to one device within an hour, also over restarts. Our choice: Apple names \
            no number.
            """
        ),
        .integer(
            "producers", \.producers, 1...100_000, "Most producer sessions at a time; more get no `ready`."),
        .integer(
            "credit", \.credit, 1...65_535,
            "Most events that one producer may have unanswered; it waits when its credit is used up."),
        .integer(
            "frame_bytes", \.frameBytes, 8_192...16_777_216,
            "Largest frame that the producers' socket takes from the wire; a larger one ends its connection."),
        .integer(
            "store_queue", \.storeQueue, 16...1_000_000,
            "Most writes that wait for the disk; when it is full, events are refused as overloaded."),
        .integer(
            "dispatch_queue", \.dispatchQueue, 16...10_000_000,
            "Most orders that wait for one APNs loop; when it is full, keys wait in the core and conflate there."),
        .integer(
            "receipts_per_producer", \.receiptsPerProducer, 1...1_000_000,
            "Most receipts that wait for one producer; more are dropped and counted, and can still be asked for."),
        .integer(
            "http_connections", \.httpConnections, 1...100_000,
            "Most connections of the HTTP interface; more are closed at once."),
        .integer(
            "http_connections_per_address", \.httpConnectionsPerAddress, 1...100_000,
            "Most of them from one address; raise it behind a proxy, from which all come."),
    ]
}
