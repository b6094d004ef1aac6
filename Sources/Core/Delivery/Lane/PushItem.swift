public import CarillonPrimitives
public import LiveActivity

/// One version of an event, ready to be sent to one or many destinations: all that a request needs but the destination.
public struct PushItem: Sendable, Hashable {
    /// Where the alert of an end travels. An iPhone may not ring for it on the end itself (Docs/APNs.md 4.10).
    package enum EndAlert: UInt8, Sendable {
        /// The item is sent as it is.
        case unchanged
        /// The lane first sends an update with the end's state and alert, and then the end without its alert. The core
        /// has kept the timestamp below the end's free for that.
        case goesFirst
        /// The item is that update.
        case isThisUpdate
    }

    /// The *key handle*: a number by which the core identifies the item's activity or channel. Opaque here.
    public var keyHandle: UInt64
    /// Identifies the core's offer. Lanes copy it into every `LaneReport` on the item.
    public var offer = Offer()
    /// Identifies the producer that supplied the destinations' tokens; 0 if APNs has accepted them before.
    public var registrant: UInt32 = 0
    /// The hash of the event's ID, used to trace its arrival at the lanes; 0 if it is not traced.
    public var traceMark: UInt64 = 0
    /// For a start: a hash of the activity, its instance and the card's generation, sent as `apns-collapse-id`.
    public var collapseID: UInt64 = 0
    /// For a fallback notification: the `apns-collapse-id` that its producer has asked for; empty for none.
    package var notificationID: [UInt8] = []
    /// Sequence number of the version within the key: a higher one is newer.
    public var sequence: UInt64
    /// `aps.timestamp`, in whole seconds since 1970.
    public var timestampSeconds: Int64
    /// The kind of event: start, update or end.
    public var event: EventKind
    /// Whether the lane sends and retries the item even if a newer one waits. Only an end of the same key overtakes it.
    public var important: Bool
    /// Whether to send it without its alert, so that a replay does not alert the user twice.
    public var quiet: Bool
    /// Whether it goes to so many destinations that its lanes queue apart from the others (`ReadyLanes`).
    public var isBulk = false
    /// Whether its audience is so large that the key is likely to have a newer item before this one has been sent to
    /// all.
    package var isHuge: Bool = false
    /// Whether the item is sent even while its app is paused.
    package var passesPause: Bool = false
    package var endAlert: EndAlert = .unchanged
    /// Whether the lane *parks* the item when APNs puts it off: it backs off as usual, but then gives the item back
    /// instead of retrying it. So the core can store meanwhile that it has not arrived.
    package var parksInBackoff: Bool = false
    /// `apns-priority`: 5 or 10.
    public var priority: UInt8
    /// `apns-expiration` in seconds since 1970; 0 is one attempt, not stored.
    public var expirationSeconds: Int64
    /// When the event expires and is no longer sent; nil if it never does.
    public var expiresAtMilliseconds: WallTime?
    /// The payload as the producer wrote it.
    public var payload: [UInt8]
    /// The positions of the timestamp and the alert in the payload.
    public var layout: PayloadLayout

    /// What an FCM message says about its card; nil for APNs.
    package var envelope: CardEnvelope?

    /// Whether this is a recall: not a push, but a request to take back the key's offers up to `offer.number`. A lane
    /// neither starts nor retries their requests, and reports nothing on the recall itself.
    public private(set) var isRecall = false

    /// Makes a request to take back a key's offers up to `number`. It travels through the same queues as those offers,
    /// so it cannot overtake them.
    public init(recalling keyHandle: UInt64, upTo number: UInt64) {
        self.init(
            keyHandle: keyHandle, sequence: 0, timestampSeconds: 0, event: .update, important: false, quiet: true,
            priority: 5,
            expirationSeconds: 0, expiresAtMilliseconds: nil, payload: [],
            layout: PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .replace))
        offer.number = number
        isRecall = true
    }

    /// Makes an item from its parts.
    public init(
        keyHandle: UInt64, sequence: UInt64, timestampSeconds: Int64, event: EventKind, important: Bool, quiet: Bool,
        priority: UInt8, expirationSeconds: Int64, expiresAtMilliseconds: WallTime?, payload: [UInt8],
        layout: PayloadLayout
    ) {
        self.keyHandle = keyHandle
        self.sequence = sequence
        self.timestampSeconds = timestampSeconds
        self.event = event
        self.important = important
        self.quiet = quiet
        self.priority = priority
        self.expirationSeconds = expirationSeconds
        self.expiresAtMilliseconds = expiresAtMilliseconds
        self.payload = payload
        self.layout = layout
    }
}
