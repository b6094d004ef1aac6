public import LiveActivity

/// `publish`: an event for a channel or an activity. Frame 2 is the APNs payload, untouched but for its timestamp.
public struct Publish: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "publish"

    /// Echoed by the `ack` or `nack`.
    public var sequence: Int64
    /// What the event is for; the channel when it is for an activity as well.
    public var target: Target
    /// The activity that gets the event too, when `target` is a channel; nil: none. It names no instance.
    public var activity: Target?
    /// The caller's ID for the event. A repeated one is acknowledged, but not sent again.
    public var id: EventID
    /// The expected `aps.event`, which is checked against the payload; nil skips the check.
    public var event: EventKind?
    /// Keeps later updates from replacing the event until it is sent or expires, and lets it use the reserved budget.
    public var important: Bool
    /// `apns-priority`, 5 or 10; nil: the node's choice.
    public var priority: UInt8?
    /// The producer's own version of the state. An event with a lower revision than the stored one is refused as
    /// superseded.
    public var revision: Int64?
    /// Not to be sent before this time, in milliseconds since 1970.
    public var notBeforeMilliseconds: Int64?
    /// When the event expires, in milliseconds since 1970.
    public var expiresAtMilliseconds: Int64?
    /// For a `start`: the user on whose devices the activity starts; empty when only the device is named.
    public var user: String
    /// For a `start`: the device on which the activity starts; empty: every device of the user.
    public var device: String
    /// For a `start`: topics, or several users or devices.
    public var audience: Audience?
    /// Sends the alert as an ordinary notification to the devices of the audience that have no card.
    public var fallback: Bool
    /// Whether receipts are wanted for this event.
    public var receipts: Bool
    /// When the newest instance has ended, this event begins the next one.
    public var begin: Bool
    /// Treats an update with an alert as a plain one: its default priority is 5, and a later update may replace it.
    public var conflate: Bool
    /// Sends `apns-expiration: 0`: APNs tries once and does not store the push for a phone that is offline.
    public var noStore: Bool
    /// For a `start`: ends the name's previous run, if it is still going, and begins the next instance.
    public var replace: Bool = false
    /// Overrides the app's lifecycle settings for this event.
    public var lifecycle: LifecycleOptions = LifecycleOptions()
    /// The APNs payload.
    public var payload: [UInt8]
    /// Replaces the key's future events. An empty list clears them, and nil leaves them.
    public var timeline: [TimelineEntry]?

    /// Makes the message; `CarillonProducer` sets the number itself.
    public init(
        sequence: Int64 = 0, target: Target, id: EventID, payload: [UInt8], event: EventKind? = nil,
        important: Bool = false, priority: UInt8? = nil, revision: Int64? = nil, notBeforeMilliseconds: Int64? = nil,
        expiresAtMilliseconds: Int64? = nil, receipts: Bool = false, activity: Target? = nil, user: String = "",
        device: String = "", fallback: Bool = false, begin: Bool = false, conflate: Bool = false, noStore: Bool = false,
        audience: Audience? = nil, lifecycle: LifecycleOptions = LifecycleOptions()
    ) {
        self.sequence = sequence
        self.target = target
        self.id = id
        self.event = event
        self.important = important
        self.priority = priority
        self.revision = revision
        self.notBeforeMilliseconds = notBeforeMilliseconds
        self.expiresAtMilliseconds = expiresAtMilliseconds
        self.receipts = receipts
        self.activity = activity
        self.user = user
        self.device = device
        self.audience = audience
        self.fallback = fallback
        self.begin = begin
        self.conflate = conflate
        self.noStore = noStore
        self.lifecycle = lifecycle
        self.payload = payload
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        sequence = try header.requireSequence()
        (target, activity) = try Target.oneOrBoth(&header)
        id = try header.requireEventID()
        event = try header.eventKind("event")
        important = try header.flag("important")
        priority = try header.priority()
        revision = try header.integer("revision", in: Int64.min...Int64.max)
        notBeforeMilliseconds = try header.integer("not_before_ms", in: 0...Int64.max)
        expiresAtMilliseconds = try header.integer("expires_at_ms", in: 0...Int64.max)
        receipts = try header.flag("receipts")
        begin = try header.flag("begin")
        conflate = try header.flag("conflate")
        noStore = try header.flag("no_store")
        user = ""
        device = ""
        fallback = false
        payload = []
        // Most events have no further members, and skip the look-ups.
        guard header.hasUnreadMembers else { return }
        let limit = ProducerProtocol.subjectBytesMax
        // Some producers write every field, and leave those that do not apply empty.
        user = event == .start ? try header.subject("user") : try header.text("user", limit: limit)
        device = event == .start ? try header.subject("device") : try header.text("device", limit: limit)
        fallback = try header.flag("fallback")
        lifecycle = try LifecycleOptions(&header)
        audience = try Audience.read(&header)
        replace = try header.flag("replace")
        timeline = try TimelineEntry.read(&header)
        // `user` beside `devices` looks like a filter, but would start all devices of that user.
        if let audience, audience.count > audience.topics.count, !user.isEmpty || !device.isEmpty {
            throw header.fault(user.isEmpty ? "device" : "user", "cannot be combined with `users` or `devices`")
        }
    }

    /// Whether the header names a topic, a user or a device.
    public var hasAudience: Bool { !user.isEmpty || !device.isEmpty || audience?.count ?? 0 > 0 }

    /// Whether this starts an activity for an audience. Parses the payload if the header has no `event`.
    public var isPushToStart: Bool {
        guard hasAudience else { return false }
        if let event { return event == .start }
        return (try? JSONValue(parsing: payload.span))?["aps"]?["event"]?.string == EventKind.start.name
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("seq", sequence)
        target.write(&header)
        if let activity { header.string("activity", activity.name.ownNameBytes) }
        header.string("id", id.bytes)
        if let event { header.string("event", event.name) }
        header.flag("important", important)
        header.integer("priority", priority.map { Int64($0) })
        header.integer("revision", revision)
        header.integer("not_before_ms", notBeforeMilliseconds)
        header.integer("expires_at_ms", expiresAtMilliseconds)
        header.flag("receipts", receipts)
        header.flag("begin", begin)
        header.flag("conflate", conflate)
        header.flag("no_store", noStore)
        header.text("user", user)
        header.text("device", device)
        header.flag("fallback", fallback)
        lifecycle.write(&header)
        audience?.write(&header)
        header.flag("replace", replace)
        if let timeline { header.objects("timeline", timeline) { $1.write(&$0) } }
        // Without this, a node of release 0.4 would ignore both fields.
        header.flag("strict", replace || timeline != nil)
    }
}
