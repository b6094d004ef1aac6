package import LiveActivity
package import Wire

/// One event as the core takes it.
package struct PublishInput: Hashable, Sendable {
    /// The caller's connection and request.
    package var origin: UInt64
    /// Name of the producer, for receipts.
    package var producer: [UInt8]
    /// Index of the app.
    package var app: UInt16
    /// The app, kind and name. The key's instance is ignored.
    package var key: Key
    /// The instance that the producer named; nil means the newest.
    package var instance: UInt32?
    /// When the newest instance has ended, the event begins the next one, as a start does.
    package var begins: Bool
    /// The caller's event ID, 1…64 bytes.
    package var eventID: [UInt8]
    /// start, update or end.
    package var event: EventKind
    /// Whether the event is protected from conflation until it is sent or expires.
    package var important: Bool
    /// `apns-priority`, 5 or 10. See `DefaultPriority`.
    package var priority: UInt8
    /// The producer's revision; a lower one than the record's is refused.
    package var revision: Int64?
    /// Not to be sent earlier, in milliseconds since 1970.
    package var notBeforeMilliseconds: Int64?
    /// When the event expires, in milliseconds since 1970.
    package var expiresAtMilliseconds: Int64?
    /// The devices that a start is for. With nil, no device is started.
    package var audience: StartAudience?
    /// Replaces the user and device of `audience`, for a start with topics, several recipients or translated alerts.
    package var targets: StartTargets?
    /// Most channels that the producer may have, including those created for its topic starts.
    package var channelsMax: Int = .max
    /// The payload as the producer wrote it.
    package var payload: [UInt8]
    /// The positions of the timestamp and the alert in the payload.
    package var layout: PayloadLayout
    /// Whether `receipt` effects are wanted for it.
    package var wantsReceipts: Bool
    /// Treats an update with an alert as a plain one: its default priority is 5, and a later update may replace it.
    package var conflates: Bool = false
    /// The push leaves with `apns-expiration: 0`, so APNs does not store it for a phone that is offline.
    package var isUnstored: Bool = false
    /// For an update or end: its alert also goes to the devices without a card.
    package var wantsFallback: Bool = false
    /// For a start without `instance`: it ends the previous run and begins the next instance.
    package var replaces: Bool = false
    /// Whether the owner has made it from a due timeline entry.
    package var isEntry: Bool = false
    /// The event's overrides of its app's lifecycle settings.
    package var lifecycle: LifecycleOptions = LifecycleOptions()
    /// Set by `LifecyclePolicy`.
    package var storedLifecycle: StoredLifecycle?
    /// Replaces the key's timeline; nil leaves it. The gateway has checked the entries, and an end has none.
    package var timeline: [TimelineEntry]?
    /// For a partition: when its activity accepted the event, in milliseconds since 1970.
    package var acceptedAtMilliseconds: Int64?
    /// The most keys that the producer may have created on this node.
    package var keysMax = Int.max
    /// The most start records that this node may keep for the keys that the producer has created.
    package var startsMax = Int.max

    /// Makes an event; what is left out is absent or has the protocol's default.
    package init(
        origin: UInt64, producer: [UInt8], app: UInt16, key: Key, instance: UInt32? = nil, begins: Bool = false,
        eventID: [UInt8],
        event: EventKind, important: Bool = false, priority: UInt8? = nil, revision: Int64? = nil,
        notBeforeMilliseconds: Int64? = nil, expiresAtMilliseconds: Int64? = nil,
        audience: StartAudience? = nil, payload: [UInt8], layout: PayloadLayout, wantsReceipts: Bool = true,
        conflates: Bool = false, isUnstored: Bool = false
    ) {
        self.origin = origin
        self.producer = producer
        self.app = app
        self.key = key
        self.instance = instance
        self.begins = begins
        self.eventID = eventID
        self.event = event
        self.important = important
        self.priority =
            priority ?? DefaultPriority.of(event, isImportant: important, alerts: layout.hasAlert && !conflates)
        self.revision = revision
        self.notBeforeMilliseconds = notBeforeMilliseconds
        self.expiresAtMilliseconds = expiresAtMilliseconds
        self.audience = audience
        self.payload = payload
        self.layout = layout
        self.wantsReceipts = wantsReceipts
        self.conflates = conflates
        self.isUnstored = isUnstored
    }
}
