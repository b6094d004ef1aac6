package import LiveActivity

/// A start that is not due yet.
public struct ScheduledStartView: Hashable, Sendable {
    /// One device, or all devices of a user.
    public struct Recipient: Hashable, Sendable {
        /// Your ID for the user; empty for a device without one.
        public let user: String
        /// Your ID for the device; empty for all devices of the user.
        public let device: String
    }

    /// The maximum number of scheduled starts listed for one activity. With `namesMax`, it keeps an `ActivityReport`
    /// within the size limit of a header.
    package static let listedMax: Int = 20
    private static let namesMax: Int = 5

    /// The start's event ID.
    public let id: String
    /// When the start is due, in milliseconds since 1970.
    public let notBeforeMilliseconds: Int64
    /// The first five topics, without those that the caller may not see.
    public private(set) var topics: [String]
    /// How many topics the start names, including those that `topics` omits.
    public let topicCount: Int
    /// The first five users and devices, without those that the caller may not see.
    public private(set) var recipients: [Recipient]
    /// How many users and devices the start names, including those that `recipients` omits.
    public let recipientCount: Int

    package init(
        id: [UInt8], notBeforeMilliseconds: Int64, topics: [[UInt8]],
        recipients: some Collection<(user: [UInt8], device: [UInt8])>
    ) {
        func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }
        self.id = text(id)
        self.notBeforeMilliseconds = notBeforeMilliseconds
        topicCount = topics.count
        recipientCount = recipients.count
        self.topics = topics.prefix(Self.namesMax).map(text)
        self.recipients = recipients.prefix(Self.namesMax).map {
            Recipient(user: text($0.user), device: text($0.device))
        }
    }

    init(_ json: JSONValue) {
        id = json.word("id")
        notBeforeMilliseconds = json["not_before_ms"]?.integer ?? 0
        topicCount = json.number("topic_count")
        recipientCount = json.number("recipient_count")
        topics = (json["topics"]?.array ?? []).compactMap(\.string)
        recipients = (json["recipients"]?.array ?? []).map {
            Recipient(user: $0.word("user"), device: $0.word("device"))
        }
    }

    /// Removes the recipients and topics for which the closures return false. `recipientCount` and `topicCount` still
    /// include them.
    package mutating func keep(users isUserShown: (String) -> Bool, topics isTopicShown: (String) -> Bool) {
        recipients.removeAll { !isUserShown($0.user) }
        topics.removeAll { !isTopicShown($0) }
    }

    package var json: JSONValue {
        let names: [JSONValue] = recipients.map { ["user": .string($0.user), "device": .string($0.device)] }
        return [
            "id": .string(id), "not_before_ms": .integer(notBeforeMilliseconds),
            "topics": .array(topics.map(JSONValue.string)), "topic_count": .count(topicCount),
            "recipients": .array(names), "recipient_count": .count(recipientCount),
        ]
    }
}
