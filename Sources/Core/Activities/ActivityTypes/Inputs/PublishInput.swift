package import CarillonPrimitives
package import LiveActivity
package import Wire

/// An event that a producer publishes, in the form that `OwnerCore` receives.
///
/// No field has a default, here or in the initializer, so that whoever adds one must decide it for every source.
///
/// `Optional` is spelled out, because an implicit nil would let `init` forget a field, and make it copy the value.
package struct PublishInput: Hashable, Sendable {
    /// What a producer may have on this node.
    package struct Limits: Hashable, Sendable {
        package static let none = Limits(keys: .max, starts: .max, channels: .max)

        /// The most keys that the producer may have created.
        package var keys: Int
        /// The most start records (one for each device of an activity) for the keys that the producer has created.
        /// Those of topic starts do not count.
        package var starts: Int
        /// The most channels, including those created for its topic starts.
        package var channels: Int

        package init(keys: Int, starts: Int, channels: Int) {
            self.keys = keys
            self.starts = starts
            self.channels = channels
        }
    }

    /// The caller's connection and request.
    package var origin: UInt64
    /// Name of the producer, for receipts.
    package var producer: [UInt8]
    /// The app's index in `OwnerSettings.apps`.
    package var app: UInt16
    /// The app, kind and name. The key's instance is ignored.
    package var key: Key
    /// The instance that the producer named; nil means the newest.
    package var instance: Optional<UInt32>
    /// Whether the event may begin the next instance if the newest one has ended, as a start does.
    package var begins: Bool
    /// The caller's event ID, 1…255 bytes.
    package var eventID: [UInt8]
    package var event: EventKind
    /// Whether the event is protected from conflation until it is sent or expires.
    package var important: Bool
    /// `apns-priority`, 5 or 10. See `DefaultPriority`.
    package var priority: UInt8
    /// The producer's revision of the state. The event is refused if the instance already has a higher one.
    package var revision: Optional<Int64>
    /// The earliest time at which the event may be sent.
    package var notBeforeMilliseconds: Optional<WallTime>
    /// When the event expires.
    package var expiresAtMilliseconds: Optional<WallTime>
    /// The devices that a start is for. With nil, no device is started.
    package var audience: Optional<StartAudience>
    /// The topics, recipients and translated alerts of a start that has more than a single recipient or alert. If set,
    /// it overrides the user and device of `audience`.
    package var targets: Optional<StartTargets>
    /// The payload as the producer wrote it.
    package var payload: [UInt8]
    /// The positions of the timestamp and the alert in the payload.
    package var layout: PayloadLayout
    /// Whether the producer wants receipts for the event.
    package var wantsReceipts: Bool
    /// Whether an update with an alert is treated like a plain one: its default priority is 5, and a later update may
    /// replace it.
    package var conflates: Bool
    /// Whether the push is sent with `apns-expiration: 0`, so that APNs does not store it for a phone that is offline.
    package var isUnstored: Bool
    /// For an update or end: whether devices without a card get its alert as an ordinary notification.
    package var wantsFallback: Bool
    /// For a start without `instance`: whether it ends the running instance and begins the next.
    package var replaces: Bool
    /// Whether the owner itself created the event from a timeline entry that became due.
    package var isEntry: Bool
    /// The event's overrides of its app's lifecycle settings.
    package var lifecycle: LifecycleOptions
    /// The lifecycle settings that are stored with the event. `LifecyclePolicy` derives them from `lifecycle` and the
    /// app's settings.
    package var storedLifecycle: Optional<StoredLifecycle>
    /// The entries that replace the key's timeline; nil keeps the current timeline. The gateway has already checked
    /// them. An end carries no entries.
    package var timeline: Optional<[TimelineEntry]>
    /// When a split activity accepted the event. Set only in the copy for a partition.
    package var acceptedAtMilliseconds: Optional<WallTime>
    package var limits: Limits
    /// The hash of the `run` that a `put` or an `end` is of. Any other event is of its instance's latest run.
    package var run: Optional<UInt64>

    /// Makes an event. A nil `priority` is chosen by `DefaultPriority`.
    package init(
        origin: UInt64, producer: [UInt8], app: UInt16, key: Key, instance: UInt32?, begins: Bool, replaces: Bool,
        eventID: [UInt8], event: EventKind, important: Bool, priority: UInt8?, revision: Int64?,
        notBeforeMilliseconds: WallTime?, expiresAtMilliseconds: WallTime?, acceptedAtMilliseconds: WallTime?,
        audience: StartAudience?, targets: StartTargets?, payload: [UInt8], layout: PayloadLayout, wantsReceipts: Bool,
        conflates: Bool, isUnstored: Bool, wantsFallback: Bool, isEntry: Bool, lifecycle: LifecycleOptions,
        storedLifecycle: StoredLifecycle?, timeline: [TimelineEntry]?, limits: Limits
    ) {
        self.origin = origin
        self.producer = producer
        self.app = app
        self.key = key
        self.instance = instance
        self.begins = begins
        self.replaces = replaces
        self.eventID = eventID
        self.event = event
        self.important = important
        self.revision = revision
        self.priority =
            priority ?? DefaultPriority.of(event, isImportant: important, alerts: layout.hasAlert && !conflates)
        self.notBeforeMilliseconds = notBeforeMilliseconds
        self.expiresAtMilliseconds = expiresAtMilliseconds
        self.acceptedAtMilliseconds = acceptedAtMilliseconds
        self.audience = audience
        self.targets = targets
        self.payload = payload
        self.layout = layout
        self.wantsReceipts = wantsReceipts
        self.conflates = conflates
        self.isUnstored = isUnstored
        self.wantsFallback = wantsFallback
        self.isEntry = isEntry
        self.limits = limits
        self.lifecycle = lifecycle
        self.storedLifecycle = storedLifecycle
        self.timeline = timeline
        run = nil
    }
}

extension PublishInput {
    /// Whether the event names this instance, or none.
    @inline(__always) package func fits(instance other: UInt32) -> Bool { instance == nil || instance == other }
}

/// The events that an owner publishes by itself.
extension PublishInput {
    /// An end without an alert, such as the automatic one.
    package init(
        ownEnd eventID: [UInt8], payload: [UInt8], layout: PayloadLayout, producer: [UInt8], app: UInt16, key: Key
    ) {
        self.init(
            origin: 0, producer: producer, app: app, key: key, instance: nil, begins: false, replaces: false,
            eventID: eventID, event: .end, important: false, priority: nil, revision: nil, notBeforeMilliseconds: nil,
            expiresAtMilliseconds: nil, acceptedAtMilliseconds: nil, audience: nil, targets: nil, payload: payload,
            layout: layout, wantsReceipts: false, conflates: false, isUnstored: false, wantsFallback: false,
            isEntry: false, lifecycle: LifecycleOptions(), storedLifecycle: nil, timeline: nil, limits: .none)
    }

    /// A timeline entry that has become due.
    package init(_ due: StoredTimeline.Due, producer: [UInt8], app: UInt16, key: Key) {
        self.init(
            origin: 0, producer: producer, app: app, key: key, instance: nil, begins: false, replaces: false,
            eventID: due.eventID, event: due.payload.event, important: false, priority: due.entry.priority,
            revision: nil, notBeforeMilliseconds: nil, expiresAtMilliseconds: nil, acceptedAtMilliseconds: nil,
            audience: nil, targets: nil, payload: due.payload.bytes, layout: due.payload.layout, wantsReceipts: false,
            conflates: false, isUnstored: false, wantsFallback: due.entry.fallback && due.payload.layout.hasAlert,
            isEntry: true, lifecycle: due.entry.lifecycle, storedLifecycle: nil, timeline: nil, limits: .none)
    }
}
