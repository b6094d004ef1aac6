public import LiveActivity

/// `publish`: an event for a channel or an activity. Frame 2 is the APNs payload, in which Carillon sets the timestamp.
public struct Publish: Hashable, Sendable, HeaderCoded {
    static let command: StaticString = "publish"

    /// The request's sequence number, which the `ack` or `nack` echoes.
    public var sequence: Int64
    /// The channel or activity that gets the event. If the event goes to both, this is the channel.
    public var target: Target
    /// An activity that also gets the event when `target` is a channel, or nil. Its `instance` is always nil.
    public var activity: Target?
    /// The caller's ID for the event. A repeated one is acknowledged, but not sent again.
    public var id: EventID
    /// The expected `aps.event`, which is checked against the payload; nil skips the check.
    public var event: EventKind?
    /// Keeps later updates from replacing the event until it is sent or expires, and lets it use the part of the budget
    /// that plain updates cannot.
    public var important: Bool
    /// The `apns-priority`, 5 or 10. Nil lets the node choose by the kind of event.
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
    /// Whether this event begins a new instance if the newest one has ended, instead of being refused.
    public var begin: Bool
    /// Treats an update with an alert as a plain one: its default priority is 5, and a later update may replace it.
    public var conflate: Bool
    /// Sends `apns-expiration: 0`: APNs tries once and does not store the push for a phone that is offline.
    public var noStore: Bool
    /// For a `start`: ends the name's previous run, if it is still going, and begins the next instance.
    public var replace: Bool = false
    /// Overrides the app's lifecycle settings for this event.
    public var lifecycle = LifecycleOptions()
    /// The APNs payload.
    public var payload: [UInt8]
    /// The future updates and end that replace the key's timeline. An empty list clears it, and nil leaves it
    /// unchanged.
    public var timeline: [TimelineEntry]?
    /// Set if the event stands for a `put` or an `end`, which is then sent instead of a `publish`.
    package var put: PutCall?

    /// Creates the request. `CarillonProducer` assigns `sequence` when it sends it.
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
        // Most events have none of the fields below, so skip looking for them when every field has been read.
        guard header.hasUnreadMembers else { return }
        let limit = ProducerProtocol.subjectBytesMax
        // Allow an empty `user` or `device` except on a start, because some producers always write every field.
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
        // With `strict`, an older node refuses these fields instead of silently ignoring them.
        header.flag("strict", replace || timeline != nil || lifecycle.isStaleFromEvent)
    }
}

extension Publish {
    var traits: RequestTraits {
        RequestTraits(
            "publish", right: .publish, scope: .event(target.name),
            weight: 1 + (audience?.count ?? 0) / 10 + (timeline?.count ?? 0), dependsOnOrder: true, audit: .never)
    }
}
