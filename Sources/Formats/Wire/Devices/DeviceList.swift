package import LiveActivity

/// One page of devices. A page can be short or empty without being the last.
public struct DeviceList: Hashable, Sendable {
    /// One of a device's own tokens: push-to-start, ordinary (for notifications) or FCM.
    public struct Token: Hashable, Sendable {
        /// `start`, `ordinary` or `fcm`.
        public let kind: String
        /// The token, abbreviated to its first and last characters.
        public let token: String
        /// The attributes type that a push-to-start token starts. Empty if it serves all types, and for other kinds of
        /// token.
        public let attributesType: String
        /// When it was last registered, in milliseconds since 1970.
        public let registeredAtMilliseconds: Int64
        /// Why APNs refuses the token; empty if it does not.
        public let quarantine: String
        /// The APNs environment that the token was registered with, if any.
        public let environment: TokenEnvironment?
    }

    /// A registered device. Unknown values are empty.
    public struct Entry: Hashable, Sendable {
        /// Your ID for the user.
        public let user: String
        /// Your ID for the device.
        public let device: String
        /// `ios` or `android`; empty while the device has no token.
        public let platform: String
        package let traits: DeviceTraits
        /// The topics that the device follows and the caller may see.
        public let topics: [String]
        /// The topics that the device has muted and the caller may see.
        public let mutedTopics: [String]
        /// The device's tokens, abbreviated.
        public let tokens: [Token]
    }

    /// The devices of this page.
    public let devices: [Entry]
    /// How many devices match, including those of users that the caller may not see.
    public let total: Int
    /// The cursor of the next page; nil on the last.
    public let next: String?
    /// The document as the node sent it.
    package let json: JSONValue

    package init(_ json: JSONValue) {
        self.json = json
        total = json.number("total")
        next = json["next"]?.string
        devices = (json["devices"]?.array ?? []).map { entry in
            let tokens: [Token] = (entry["tokens"]?.array ?? []).map {
                Token(
                    kind: $0.word("kind"), token: $0.word("token"), attributesType: $0.word("attributes_type"),
                    registeredAtMilliseconds: $0["registered_at_ms"]?.integer ?? 0, quarantine: $0.word("quarantine"),
                    environment: TokenEnvironment(word: $0.word("environment")))
            }
            return Entry(
                user: entry.word("user"), device: entry.word("device"), platform: entry.word("platform"),
                traits: DeviceTraits(listed: entry),
                topics: (entry["topics"]?.array ?? []).compactMap(\.string),
                mutedTopics: (entry["muted_topics"]?.array ?? []).compactMap(\.string), tokens: tokens)
        }
    }
}

/// What a sign-out or token removal took out of the device registry.
public struct RemovedDevices: Hashable, Sendable {
    /// How many registered devices were affected.
    public let devices: Int
    /// How many push-to-start and ordinary tokens were removed. Update tokens are not counted.
    public let tokens: Int
    /// Whether anything was removed, update tokens included.
    public package(set) var changed: Bool

    package init(devices: Int, tokens: Int) {
        self.devices = devices
        self.tokens = tokens
        changed = devices + tokens > 0
    }

    package init(_ json: JSONValue) {
        self.init(devices: json.number("devices"), tokens: json.number("tokens_removed"))
        if json["changed"]?.bool == true { changed = true }
    }

    package var json: JSONValue {
        ["devices": .count(devices), "tokens_removed": .count(tokens), "changed": .bool(changed)]
    }
}
