/// An event's outcome, with counts of its destinations by result. The `receipt` and `outcome` messages carry it.
public struct EventReport: Hashable, Sendable {
    /// The results for the event's channel or tokens.
    public struct Counts: Hashable, Sendable {
        /// How many channels or tokens the event was addressed to.
        public var destinations: UInt32 = 0
        /// How many destinations APNs or FCM accepted the push for.
        public var reached: UInt32 = 0
        /// How many destinations did not get the event because a newer one replaced it.
        public var superseded: UInt32 = 0
        /// How many destinations did not get the event because it expired first.
        public var expired: UInt32 = 0
        /// How many destinations APNs or FCM refused the push for.
        public var failed: UInt32 = 0
        /// How many destinations were dead, had been unregistered, or were quarantined (set aside because APNs refuses
        /// them).
        public var gone: UInt32 = 0
        /// How many destinations may or may not have got the push, because the response was lost.
        public var unknown: UInt32 = 0
        /// How many fallback notifications APNs accepted.
        public var fallbacks: UInt32 = 0

        /// All zero.
        public init() {}
    }

    /// The channel or activity, with the instance, to which the event was published.
    public var key: Key
    /// The event's ID.
    public var id: EventID
    /// What became of the event.
    public var outcome: Outcome
    /// The reason for the outcome, which is Apple's own if it comes from APNs. It may be empty.
    public var reason: String
    /// When the outcome was reached, in milliseconds since 1970; 0 if that is unknown.
    public var atMilliseconds: Int64
    /// How many of the event's destinations (its channel or tokens) had each result.
    public var counts: Counts
    /// Whether the key's former owner had already sent a push for the event that may have reached APNs. It is
    /// meaningful only if `isMoved`.
    public var mayHaveArrived = false
    /// Whether the event's priority was lowered from 10 to 5, because its key had used up `priority_10_per_hour`.
    public var isDemoted: Bool = false

    /// The reason in the receipt of an event whose key has moved away from the node that acknowledged it.
    public static let movedReason = "moved"

    /// Whether the event is not settled yet, and its key has moved away from the node that acknowledged it.
    public var isMoved: Bool { outcome == .accepted && reason == Self.movedReason }

    /// Makes a report.
    public init(
        key: Key, id: EventID, outcome: Outcome, reason: String = "", atMilliseconds: Int64 = 0,
        counts: Counts = Counts()
    ) {
        self.key = key
        self.id = id
        self.outcome = outcome
        self.reason = reason
        self.atMilliseconds = atMilliseconds
        self.counts = counts
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        key = try Target(&header).key(newest: 1)
        id = try header.requireEventID()
        outcome = try header.requireWord("outcome", Outcome.self)
        mayHaveArrived = try header.flag("may_have_arrived")
        isDemoted = try header.flag("demoted")
        reason = try header.text("reason")
        atMilliseconds = try header.time("at_ms")
        counts = Counts()
        counts.destinations = try header.count("destinations")
        counts.reached = try header.count("reached")
        counts.superseded = try header.count("superseded")
        counts.expired = try header.count("expired")
        counts.failed = try header.count("failed")
        counts.gone = try header.count("gone")
        counts.unknown = try header.count("unknown")
        counts.fallbacks = try header.count("fallbacks")
    }

    func write(_ header: inout HeaderWriter) {
        Target(key: key).write(&header)
        header.string("id", id.bytes)
        header.string("outcome", outcome.rawValue)
        // Write the flags before `reason`, because `GatewayMessage.movedReport` expects a moved receipt to end with it.
        header.flag("may_have_arrived", mayHaveArrived)
        header.flag("demoted", isDemoted)
        header.text("reason", reason)
        header.count("at_ms", atMilliseconds)
        header.count("destinations", Int64(counts.destinations))
        header.count("reached", Int64(counts.reached))
        header.count("superseded", Int64(counts.superseded))
        header.count("expired", Int64(counts.expired))
        header.count("failed", Int64(counts.failed))
        header.count("gone", Int64(counts.gone))
        header.count("unknown", Int64(counts.unknown))
        header.count("fallbacks", Int64(counts.fallbacks))
    }
}
