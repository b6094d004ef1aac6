package import LiveActivity
package import Wire

/// An event that a producer publishes, in the form that `OwnerCore` receives.
package struct PublishInput: Hashable, Sendable {
    /// The caller's connection and request.
    package var origin: UInt64
    /// Name of the producer, for receipts.
    package var producer: [UInt8]
    /// The app's index in `OwnerSettings.apps`.
    package var app: UInt16
    /// The app, kind and name. The key's instance is ignored.
    package var key: Key
    /// The instance that the producer named; nil means the newest.
    package var instance: UInt32?
    /// Whether the event may begin the next instance if the newest one has ended, as a start does.
    package var begins: Bool
    /// The caller's event ID, 1…64 bytes.
    package var eventID: [UInt8]
    package var event: EventKind
    /// Whether the event is protected from conflation until it is sent or expires.
    package var important: Bool
    /// `apns-priority`, 5 or 10. See `DefaultPriority`.
    package var priority: UInt8
    /// The producer's revision of the state. The event is refused if the instance already has a higher one.
    package var revision: Int64?
    /// The earliest time at which the event may be sent, in milliseconds since 1970.
    package var notBeforeMilliseconds: Int64?
    /// When the event expires, in milliseconds since 1970.
    package var expiresAtMilliseconds: Int64?
    /// The devices that a start is for. With nil, no device is started.
    package var audience: StartAudience?
    /// The topics, recipients and translated alerts of a start that has more than a single recipient or alert. If set,
    /// it overrides the user and device of `audience`.
    package var targets: StartTargets?
    /// Most channels that the producer may have, including those created for its topic starts.
    package var channelsMax: Int = .max
    /// The payload as the producer wrote it.
    package var payload: [UInt8]
    /// The positions of the timestamp and the alert in the payload.
    package var layout: PayloadLayout
    /// Whether the producer wants receipts for the event.
    package var wantsReceipts: Bool
    /// Whether an update with an alert is treated like a plain one: its default priority is 5, and a later update may
    /// replace it.
    package var conflates: Bool = false
    /// Whether the push is sent with `apns-expiration: 0`, so that APNs does not store it for a phone that is offline.
    package var isUnstored: Bool = false
    /// For an update or end: whether devices without a card get its alert as an ordinary notification.
    package var wantsFallback: Bool = false
    /// For a start without `instance`: whether it ends the running instance and begins the next.
    package var replaces: Bool = false
    /// Whether the owner itself created the event from a timeline entry that became due.
    package var isEntry: Bool = false
    /// The event's overrides of its app's lifecycle settings.
    package var lifecycle: LifecycleOptions = LifecycleOptions()
    /// The lifecycle settings that are stored with the event. `LifecyclePolicy` derives them from `lifecycle` and the
    /// app's settings.
    package var storedLifecycle: StoredLifecycle?
    /// The entries that replace the key's timeline; nil keeps the current timeline. The gateway has already checked
    /// them. An end carries no entries.
    package var timeline: [TimelineEntry]?
    /// When a split activity accepted the event, in milliseconds since 1970. Set only in the copy for a partition.
    package var acceptedAtMilliseconds: Int64?
    /// The most keys that the producer may have created on this node.
    package var keysMax = Int.max
    /// The most start records (one for each device of an activity) that this node may keep for the keys that the
    /// producer has created. Those of topic starts do not count.
    package var startsMax = Int.max

    /// Makes an event. A nil `priority` is chosen by `DefaultPriority`.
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
