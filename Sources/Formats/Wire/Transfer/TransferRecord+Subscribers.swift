import Codes
package import LiveActivity

/// The export records of channels, tokens and devices. To add an optional field, add a property and a line in `code`.
extension TransferRecord {
    package struct Channel: LineCoded, Hashable, Sendable {
        package var key: Key = LineCoder.blankKey
        package var channelID: [UInt8] = []
        package var storage: StoragePolicy = .mostRecent
        /// The IDs of APNs channels that this channel name had earlier, and that still get its events.
        package var formerIDs: [[UInt8]] = []
        package var isPermanent: Bool = false
        package var isAdopted: Bool = false

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.key(&key, .channel)
            coder.text("channel_id", &channelID, 1...ProducerProtocol.channelIDBytesMax)
            coder.storage("storage", &storage)
            coder.texts("former_ids", &formerIDs, 1...ProducerProtocol.channelIDBytesMax)
            coder.flag("permanent", &isPermanent)
            coder.flag("adopted", &isAdopted)
            coder.require((formerIDs + [channelID]).allSatisfy { Base64.isValid($0) }, "channel_id", "must be base64")
        }
    }

    /// Links an instance of an activity to the channel that was created for it.
    package struct ActivityChannel: LineCoded, Hashable, Sendable {
        package var key: Key = LineCoder.blankKey
        /// The instance of the activity that uses the channel; 0 if the activity is forgotten and the channel awaits
        /// deletion.
        package var instance: UInt32 = 1
        package var channel: String = ""
        package var createdAt: Int64 = 0
        package var deleteAt: Int64?
        /// Whether the channel has not been sent the current state.
        package var isBehind: Bool = false

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.key(&key, .activity)
            coder.integer("instance", &instance, 0...UInt32.max)
            coder.text("channel", &channel, 1...Key.nameBytesMax)
            coder.time("created_at_ms", &createdAt)
            coder.optional("delete_at_ms", &deleteAt, 0...Int64.max)
            coder.flag("behind", &isBehind)
        }
    }

    /// An update token.
    package struct Token: LineCoded, Hashable, Sendable {
        package var key: Key = LineCoder.blankKey
        /// 0 for a token that waits for its `run`.
        package var instance: UInt32 = 1
        /// The hash of the `run` that the token was registered for.
        package var run: UInt64?
        package var label: CardLabel?
        package var digits: [UInt8] = []
        package var environment: TokenEnvironment?
        package var user: [UInt8] = []
        package var device: [UInt8] = []
        package var registeredAt: Int64 = 0
        /// Whether a phone has registered it, rather than a backend; nil if that is not known.
        package var isFromPhone: Bool?
        /// Why APNs refuses the token; empty if it does not.
        package var quarantine: String = ""
        /// Whether the token has not been sent the current state.
        package var isBehind: Bool = false

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.key(&key, .activity)
            coder.integer("instance", &instance, 0...UInt32.max)
            coder.run(&run)
            coder.require(instance > 0 || run != nil, "instance", "must be at least 1 without `run_hash`")
            coder.optional("card", &label)
            coder.token(&digits, isOfCard: true)
            coder.environment(&environment)
            coder.text("user", &user)
            coder.text("device", &device)
            coder.time("registered_at_ms", &registeredAt)
            coder.optionalFlag("from_phone", &isFromPhone)
            coder.text("quarantine", &quarantine)
            coder.flag("behind", &isBehind)
        }
    }

    /// Which start an update token's card is of, by the card's attributes.
    package struct CardLabel: LineCoded, Hashable, Sendable {
        package var instance: UInt32 = 1
        package var generation: UInt16 = 0

        package init() {}

        package init(instance: UInt32, generation: UInt16) {
            self.instance = instance
            self.generation = generation
        }

        mutating func code(_ coder: inout LineCoder) {
            coder.integer("instance", &instance, 0...UInt32.max)
            coder.integer("generation", &generation, 0...UInt16.max)
        }
    }

    package struct Device: LineCoded, Hashable, Sendable {
        package var app: String = ""
        package var user: [UInt8] = []
        package var device: [UInt8] = []
        package var traits = DeviceTraits()
        package var topics: [[UInt8]] = []
        package var mutedTopics: [[UInt8]] = []
        package var endedTopics: [EndedTopic] = []
        package var formerNames: [Recipient] = []
        /// When the device's profile (its traits and topics) was last updated, in milliseconds since 1970. Nil if the
        /// device has only tokens.
        package var updatedAt: Int64?
        package var tokens: [DeviceToken] = []

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.text("app", &app, 1...Key.appBytesMax)
            coder.text("user", &user)
            coder.text("device", &device, 1...ProducerProtocol.subjectBytesMax)
            traits.code(&coder)
            coder.texts("topics", &topics, 1...DeviceRequest.topicBytesMax)
            coder.texts("muted_topics", &mutedTopics, 1...DeviceRequest.topicBytesMax)
            coder.objects("ended_topics", &endedTopics, atMost: EndedTopic.countMax)
            coder.objects("former_names", &formerNames)
            coder.optional("updated_at_ms", &updatedAt, LineCoder.times)
            coder.objects("tokens", &tokens)
        }
    }

    /// A topic that a device has left with `end_topics`, which also ends the cards that it had through that topic.
    package struct EndedTopic: LineCoded, Hashable, Sendable {
        /// The maximum number of ended topics exported for one device. Older ones are dropped, so that it fits in one
        /// line.
        package static let countMax: Int = 64

        package var topic: [UInt8] = []
        package var endedAt: Int64 = 0

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.text("topic", &topic, 1...DeviceRequest.topicBytesMax)
            coder.time("ended_at_ms", &endedAt)
        }
    }

    /// A push-to-start or notification token.
    package struct DeviceToken: LineCoded, Hashable, Sendable {
        package var isStart: Bool = true
        package var digits: [UInt8] = []
        package var environment: TokenEnvironment?
        package var attributesType: [UInt8] = []
        package var registeredAt: Int64 = 0
        package var quarantine: String = ""

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            var kind: String = isStart ? "start" : "ordinary"
            coder.text("kind", &kind, 1...32)
            isStart = kind == "start"
            coder.require(isStart || kind == "ordinary", "kind", "must be start or ordinary")
            coder.token(&digits, isOfCard: false)
            coder.environment(&environment)
            coder.text("attributes_type", &attributesType)
            coder.time("registered_at_ms", &registeredAt)
            coder.text("quarantine", &quarantine)
        }
    }
}
