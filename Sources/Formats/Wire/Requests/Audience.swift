public import LiveActivity

/// The topics, users and devices that a start is for. A device that is named in several ways is started once.
public struct Audience: Hashable, Sendable {
    /// One device, under the names with which it was registered.
    public struct Device: Hashable, Sendable {
        /// Your ID for the device's user; empty for a device that was registered without one.
        public var user: String
        /// Your ID for the device.
        public var device: String

        /// Names a device.
        public init(user: String = "", device: String) {
            self.user = user
            self.device = device
        }
    }

    /// Most topics of one start.
    public static let topicsMax: Int = 256
    /// Most users and devices of one start, together. Further starts can add more.
    public static let recipientsMax: Int = 1_000
    /// What a node lists in `Ready.capabilities` if it understands audiences and localized alerts.
    public static let capability: String = "audiences"

    /// Starts the devices that follow one of these topics, now or while the activity runs.
    public var topics: [String]
    /// Starts all devices of these users.
    public var users: [String]
    /// Starts these devices.
    public var devices: [Device]
    /// The storage policy of the channel that is created for a topic start; nil stores the most recent message.
    public var channelStorage: StoragePolicy?

    /// Creates an audience.
    public init(
        topics: [String] = [], users: [String] = [], devices: [Device] = [], channelStorage: StoragePolicy? = nil
    ) {
        self.topics = topics
        self.users = users
        self.devices = devices
        self.channelStorage = channelStorage
    }

    /// Combines repeated `user` and `device` parameters. Devices belong to the only user, or to the user at the same
    /// position. Returns nil if neither applies.
    package init?(pairing users: [String], with devices: [String]) {
        if devices.isEmpty {
            self.init(users: users)
        } else if users.count <= 1 {
            self.init(devices: devices.map { Device(user: users.first ?? "", device: $0) })
        } else if users.count == devices.count {
            self.init(devices: zip(users, devices).map { Device(user: $0, device: $1) })
        } else {
            return nil
        }
    }

    /// How many topics, users and devices are named.
    package var count: Int { topics.count + users.count + devices.count }

    /// The name of the first audience list that is not empty (`topics`, `users` or `devices`), for use in an error.
    package var firstField: String { !topics.isEmpty ? "topics" : !users.isEmpty ? "users" : "devices" }
}

extension Audience {
    /// Reads the audience from a publish header. Nil if `topics`, `users` and `devices` are all absent or empty.
    static func read(_ header: inout HeaderReader) throws(WireFault) -> Audience? {
        var audience = Audience()
        audience.topics = try names("topics", atMost: topicsMax, &header)
        audience.users = try names("users", atMost: recipientsMax, &header)
        audience.devices = try header.objects("devices", entries: recipientsMax) { entry throws(WireFault) in
            Device(
                user: try entry.subject("user"),
                device: try entry.requireText("device", limit: ProducerProtocol.subjectBytesMax))
        }
        guard audience.users.count + audience.devices.count <= recipientsMax else {
            throw header.fault("devices", "a start may name \(recipientsMax) users and devices; send further starts")
        }
        if try header.name("channel_storage", limit: 32) != nil {
            audience.channelStorage = try header.requireWord("channel_storage", StoragePolicy.self) { $0.word }
            guard !audience.topics.isEmpty else { throw header.fault("channel_storage", "needs a start with a topic") }
        }
        return audience.count == 0 ? nil : audience
    }

    private static func names(
        _ field: StaticString, atMost count: Int, _ header: inout HeaderReader
    ) throws(WireFault) -> [String] {
        let names: [String] = try header.strings(field, entries: count, limit: ProducerProtocol.subjectBytesMax)
        for name in names where name.isEmpty || name.utf8.contains(where: { $0 < 0x20 || $0 == 0x7f }) {
            throw header.fault(field, "must not contain an empty name or control characters")
        }
        return names
    }

    func write(_ header: inout HeaderWriter) {
        header.strings("topics", topics)
        header.strings("users", users)
        if !devices.isEmpty {
            header.objects("devices", devices) { header, entry in
                header.text("user", entry.user)
                header.string("device", entry.device)
            }
        }
        header.text("channel_storage", channelStorage?.word ?? "")
    }

    /// Reads or writes the mesh encoding.
    mutating func code(_ coder: inout Coder) {
        func name(_ text: inout String, _ coder: inout Coder) {
            coder.text(&text, limit: ProducerProtocol.subjectBytesMax)
            coder.require(!text.isEmpty)
        }
        coder.list(&topics, limit: Self.topicsMax, smallest: 2, blank: "", name)
        coder.list(&users, limit: Self.recipientsMax, smallest: 2, blank: "", name)
        coder.list(&devices, limit: Self.recipientsMax, smallest: 3, blank: Device(device: "")) { entry, coder in
            coder.text(&entry.user, limit: ProducerProtocol.subjectBytesMax)
            name(&entry.device, &coder)
        }
        coder.optional(&channelStorage, blank: .mostRecent) { $1.choice(&$0) }
    }
}

extension Publish {
    /// Whether a node without `Audience.capability` would ignore a part of this event.
    package var needsAudienceCapability: Bool {
        hasAudience && (audience?.count ?? 0 > 0 || LocalizedStart(payload) != nil)
    }
}
