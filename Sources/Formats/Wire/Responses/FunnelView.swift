package import LiveActivity

/// Counts how many devices have reached each step of starting an activity's latest instance. The steps are cumulative:
/// a device that dismissed the activity still counts as sent and accepted.
public struct FunnelView: Hashable, Sendable {
    /// Devices of the audience that have been processed so far.
    public var targeted: Int = 0
    /// Starts handed to APNs or FCM.
    public var sent: Int = 0
    /// Starts that APNs or FCM accepted.
    public var accepted: Int = 0
    /// Accepted starts that subscribe to a channel. These devices report no token.
    public var onChannel: Int = 0
    /// Accepted starts of Android devices. These devices report no update token.
    public var onAndroid: Int = 0
    /// Devices whose update token was registered.
    public var tokenReported: Int = 0
    /// Devices for which the app reported a dismissal.
    public var dismissed: Int = 0
    /// Starts whose response was lost. They are not repeated.
    public var unknown: Int = 0
    /// The number of failed starts by reason: one from APNs, or `no-start-token`, `limited`, `expired` or
    /// `unregistered`.
    public var failed: [String: Int] = [:]
    /// Whether a start is scheduled or still being sent.
    public var isInProgress: Bool = false
    /// The topics of the audience, up to `Audience.topicsMax`.
    public var topics: [String] = []
    /// The APNs ID of the channel that Carillon created for the instance; empty if there is none.
    public var channelID: String = ""
    /// Why iPhones got update tokens instead of a channel: `limit`, `reserved` or `unavailable`. Otherwise empty.
    public var noChannel: String = ""

    /// Creates an empty funnel.
    public init() {}

    package init(json: JSONValue) {
        func count(_ value: JSONValue?) -> Int { Int(UInt32(clamping: value?.integer ?? 0)) }
        targeted = count(json["targeted"])
        sent = count(json["sent"])
        accepted = count(json["accepted"])
        onChannel = count(json["on_channel"])
        onAndroid = count(json["on_android"])
        tokenReported = count(json["token_reported"])
        dismissed = count(json["dismissed"])
        unknown = count(json["unknown"])
        for reason in json["failed"]?.object ?? [] { failed[reason.name] = count(reason.value) }
        isInProgress = json["in_progress"]?.bool == true
        topics = (json["topics"]?.array ?? []).compactMap(\.string)
        noChannel = json["no_channel"]?.string ?? ""
        channelID = json["channel_id"]?.string ?? ""
    }

    /// The funnel as the JSON object that the producer protocol, the HTTP API and the command line all use.
    package var json: JSONValue {
        let reasons: [JSONValue.Member] = failures.prefix(ProducerProtocol.headerMembersMax).map {
            JSONValue.Member($0.key, .count($0.value))
        }
        let usual: JSONValue = [
            "targeted": .count(targeted), "sent": .count(sent), "accepted": .count(accepted),
            "on_channel": .count(onChannel), "token_reported": .count(tokenReported), "dismissed": .count(dismissed),
            "unknown": .count(unknown), "failed": .object(reasons), "in_progress": .bool(isInProgress),
            "topics": .array(topics.map(JSONValue.string)), "channel_id": .string(channelID),
            "on_android": .count(onAndroid),
        ]
        return noChannel.isEmpty
            ? usual : .object((usual.object ?? []) + [JSONValue.Member("no_channel", .string(noChannel))])
    }

    /// The labeled counts in the order in which they are shown.
    package var steps: [(label: String, count: Int)] {
        let fixed: [(label: String, count: Int)] = [
            ("targeted", targeted), ("sent", sent), ("accepted by APNs", accepted - onAndroid),
            ("accepted by FCM", onAndroid), ("on a channel", onChannel),
            ("token reported", tokenReported), ("dismissed", dismissed), ("unknown", unknown),
        ]
        return fixed.filter { onAndroid > 0 || $0.label != "accepted by FCM" }
            + failures.map { (label: "failed: \($0.key)", count: $0.value) }
    }

    /// The entries of `failed`, sorted with the most frequent reason first.
    private var failures: [(key: String, value: Int)] { failed.sorted { ($1.value, $0.key) < ($0.value, $1.key) } }
}
