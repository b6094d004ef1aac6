import LiveActivity

/// `activity`: the tokens of an activity, and the devices on which it was started. Tokens are abbreviated.
public struct ActivityReport: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "activity"

    /// The sequence number of the request that this responds to.
    public var sequence: Int64
    /// The activity's key, with its newest instance.
    public var key: Key
    /// `none` before the first event, else `live` or `ended`.
    public var state: String
    /// The kind of the newest event (`start`, `update` or `end`); empty before the first.
    public var event: String
    /// How many update tokens the instance has, without the quarantined ones, which APNs refuses.
    public var tokenCount: UInt32
    /// The activity's update tokens, including the quarantined ones, which APNs refuses: at most 100.
    public var tokens: [TokenView]
    /// The state of the activity's start on each targeted device: at most 100.
    public var starts: [StartView]
    /// How many devices have reached each step of being started. Nil if the latest instance has had no start.
    public var funnel: FunnelView?
    /// How many starts are not due yet.
    public var scheduledCount: Int = 0
    /// The starts that are not due yet: the earliest 20 at most.
    public var scheduled: [ScheduledStartView] = []
    /// The instance's timeline with the result of each entry; nil if it has none.
    public var timeline: TimelineView?
    /// When the activity's scheduled end is due, in milliseconds since 1970; nil if it has none.
    public var endsAtMilliseconds: Int64?
    /// Whether all of its starts were cancelled, so that it has no card although `state` is `live`.
    public var isCancelled: Bool = false

    /// Makes the message.
    public init(
        sequence: Int64, key: Key, state: String, event: String, tokenCount: UInt32, tokens: [TokenView],
        starts: [StartView]
    ) {
        self.sequence = sequence
        self.key = key
        self.state = state
        self.event = event
        self.tokenCount = tokenCount
        self.tokens = tokens
        self.starts = starts
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        key = try Target(&header).key(newest: 1)
        state = try header.text("state", limit: 16)
        event = try header.text("event", limit: 16)
        tokenCount = try header.count("token_count")
        tokens = try header.objects("tokens", entries: ProducerProtocol.activityEntriesMax, TokenView.init)
        starts = try header.objects("starts", entries: ProducerProtocol.activityEntriesMax, StartView.init)
        funnel = try header.tree("funnel").map(FunnelView.init(json:))
        scheduledCount = Int(try header.count("scheduled_count"))
        scheduled = try header.trees("scheduled", entries: ProducerProtocol.activityEntriesMax)
            .map(ScheduledStartView.init)
        timeline = try header.tree("timeline").map { TimelineView($0) }
        endsAtMilliseconds = try header.integer("ends_at_ms", in: 0...Int64.max)
        isCancelled = try header.flag("is_cancelled")
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        Target(key: key).write(&header)
        header.text("state", state)
        header.text("event", event)
        header.count("token_count", Int64(tokenCount))
        if let funnel { header.json("funnel", funnel.json.line) }
        header.count("scheduled_count", Int64(scheduledCount))
        if !scheduled.isEmpty { header.json("scheduled", JSONValue.array(scheduled.map(\.json)).line) }
        if let endsAtMilliseconds { header.integer("ends_at_ms", endsAtMilliseconds) }
        header.flag("is_cancelled", isCancelled)
        if let timeline { header.json("timeline", timeline.json.line) }
        if !tokens.isEmpty { header.objects("tokens", tokens) { $1.write(&$0) } }
        if !starts.isEmpty { header.objects("starts", starts) { $1.write(&$0) } }
    }
}

/// A token as reports show it, in abbreviated form.
public struct TokenView: Hashable, Sendable {
    /// Whether this is an update token, a push-to-start token or a token for ordinary notifications.
    public var kind: Registration.TokenKind
    /// The token's first and last digits; see `PushToken.description`.
    public var token: String
    /// The attributes type of a push-to-start token; empty for the others.
    public var attributesType: String
    /// The caller's name for the user.
    public var user: String
    /// The caller's name for the device.
    public var device: String
    /// When it was registered, in milliseconds since 1970.
    public var registeredAtMilliseconds: Int64
    /// The token has not yet been sent the state that was due when it registered.
    public var isBehind: Bool
    /// Why APNs refuses the token: `wrong-environment`, `wrong-topic`, `environment-unavailable` or `dead`. Empty while
    /// the token is in use.
    public var quarantine: String
    /// The APNs environment that the token was registered with, if any.
    public var environment: TokenEnvironment?
    /// Whether this is an FCM token. `kind` is then `update` if the entry stands for one card, and `start` if it stands
    /// for the device.
    public var isAndroid: Bool = false

    /// Makes a view.
    public init(
        kind: Registration.TokenKind, token: String, attributesType: String = "", user: String = "",
        device: String = "", registeredAtMilliseconds: Int64, isBehind: Bool = false, quarantine: String = ""
    ) {
        self.kind = kind
        self.token = token
        self.attributesType = attributesType
        self.user = user
        self.device = device
        self.registeredAtMilliseconds = registeredAtMilliseconds
        self.isBehind = isBehind
        self.quarantine = quarantine
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        kind = try header.requireWord("kind", Registration.TokenKind.self)
        token = try header.text("token", limit: 32)
        attributesType = try header.text("attributes_type", limit: ProducerProtocol.attributesTypeBytesMax)
        user = try header.subject("user")
        device = try header.subject("device")
        registeredAtMilliseconds = try header.time("registered_at_ms")
        isBehind = try header.flag("behind")
        quarantine = try header.text("quarantine", limit: 64)
        environment = try header.environment()
        isAndroid = try header.flag("android")
    }

    func write(_ header: inout HeaderWriter) {
        header.string("kind", kind.rawValue)
        header.string("token", token)
        header.text("attributes_type", attributesType)
        header.text("user", user)
        header.text("device", device)
        header.count("registered_at_ms", registeredAtMilliseconds)
        header.flag("behind", isBehind)
        header.text("quarantine", quarantine)
        header.text("environment", environment?.rawValue ?? "")
        header.flag("android", isAndroid)
    }
}

/// The start of an activity on one device, as reports show it.
public struct StartView: Hashable, Sendable {
    /// The caller's name for the user.
    public var user: String
    /// The caller's name for the device.
    public var device: String
    /// The instance of the activity that the start belongs to.
    public var instance: UInt32
    /// A start state from Docs/Reference/Requests.md, such as `sending`, `pending`, `unknown` or `joined`.
    public var state: String
    /// When the start entered its current `state`, in milliseconds since 1970.
    public var sinceMilliseconds: Int64
    /// Why the start failed; empty if it has not.
    public var reason: String
    /// Why the device has, gets or lacks the card now, such as `shown` or `dismissed`; empty if that is not known.
    public var card: String = ""

    /// Makes a view.
    public init(
        user: String, device: String, instance: UInt32, state: String, sinceMilliseconds: Int64, reason: String = ""
    ) {
        self.user = user
        self.device = device
        self.instance = instance
        self.state = state
        self.sinceMilliseconds = sinceMilliseconds
        self.reason = reason
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        user = try header.subject("user")
        device = try header.subject("device")
        instance = try header.count("instance")
        state = try header.text("state", limit: 32)
        sinceMilliseconds = try header.time("since_ms")
        reason = try header.text("reason", limit: 64)
        card = try header.text("card", limit: 64)
    }

    func write(_ header: inout HeaderWriter) {
        header.text("user", user)
        header.text("device", device)
        header.count("instance", Int64(instance))
        header.string("state", state)
        header.count("since_ms", sinceMilliseconds)
        header.text("reason", reason)
        header.text("card", card)
    }
}
