public import Codes
public import LiveActivity
import Loops
public import Wire

/// States what an activity shows now (Docs/Put.md). The node opens or updates its run, and skips a repeat.
public struct PutRequest: Sendable {
    /// A future update, or the end.
    public struct Entry: Sendable {
        /// When the entry is due, in milliseconds since 1970.
        public var atMilliseconds: Int64
        /// The app's `ContentState` as JSON. Nil takes the state that is the newest when the entry is due.
        public var state: [UInt8]?
        /// The alert, as in `aps.alert`.
        public var alert: JSONValue?
        /// Your name for the alert, which is then sent once per run, wherever the entry moves.
        public var alertID: String?
        /// Makes the entry the end. Only the last one can be.
        public var isEnd: Bool
        /// How the entry is delivered.
        public var options = DeliveryOptions()

        /// Creates an entry.
        public init(
            atMilliseconds: Int64, state: [UInt8]? = nil, alert: JSONValue? = nil, alertID: String? = nil,
            isEnd: Bool = false
        ) {
            self.atMilliseconds = atMilliseconds
            self.state = state
            self.isEnd = isEnd
            self.alert = alert
            self.alertID = alertID
        }
    }

    private static let lastRevision = Lock<Int64>(0)

    /// The activity, without an instance.
    public var activity: Target
    /// The app's `ContentState` as JSON.
    public var state: [UInt8]
    /// The alert, as in `aps.alert`. It is sent if it differs from that of the previous call.
    public var alert: JSONValue?
    /// Your name for the alert, which is then sent once per run.
    public var alertID: String?
    /// Your ID for this job, ride or match. Another one begins a new run, and one that has ended is refused.
    public var run: String?
    /// Who gets a card or, without `attributesType`, the fallback notifications.
    public var audience: Audience?
    /// The name of the app's `ActivityAttributes` type. Without it, the app starts the cards.
    public var attributesType: String?
    /// The app's `ActivityAttributes` as JSON.
    public var attributes: [UInt8]?
    /// Keys of the state whose change alone sends nothing.
    public var ignoreChanges: [String] = []
    /// When the cards turn stale, in milliseconds since 1970. It takes the place of `staleAfterSeconds`.
    public var staleAtMilliseconds: Int64?
    /// One of your channels. The run then also reaches the cards that the app has started on it.
    public var channel: String?
    /// When the cards appear, in milliseconds since 1970. A call without it keeps the time.
    public var startAtMilliseconds: Int64?
    /// The shortest time between pushes without an alert. The last state always follows.
    public var minIntervalSeconds: Int32?
    /// Future states, the earliest first. A call without them clears the pending ones.
    public var timeline: [Entry] = []
    /// Your version of the state, if several processes call for one name. Nil uses the time in microseconds.
    public var revision: Int64?
    /// None is needed. A call with a known one changes nothing.
    public var id: EventID?
    /// How the state is delivered.
    public var options = DeliveryOptions()
    /// The JSON array that takes the place of `timeline`.
    package var encodedTimeline: [UInt8]?
    /// Whether the time stands in for a missing `revision`. A call by hand must not outrank the backend's revisions.
    package var usesClockRevision: Bool = true

    /// Creates the request.
    public init(
        activity: Target, state: [UInt8], alert: JSONValue? = nil, alertID: String? = nil, run: String? = nil,
        audience: Audience? = nil, attributesType: String? = nil, attributes: [UInt8]? = nil
    ) {
        self.activity = activity
        self.state = state
        self.alert = alert
        self.alertID = alertID
        self.run = run
        self.audience = audience
        self.attributesType = attributesType
        self.attributes = attributes
    }

    /// Checks the request, and returns it as an event for `submit`. Changing the event's fields has no effect.
    public func event() throws(Fault) -> Publish {
        var body = PutWriter()
        try body.content(state: state, alert: alert, alertID: alertID, options)
        let isClock: Bool = revision == nil && usesClockRevision
        body.identity(run: run, id: id, revision: isClock ? Self.nextRevision() : revision)
        body.flag("revision_is_clock", isClock)
        body.texts("ignore_changes", ignoreChanges)
        body.integer("stale_at_ms", staleAtMilliseconds)
        body.text("channel", channel)
        body.integer("start_at_ms", startAtMilliseconds)
        body.integer("min_interval_s", minIntervalSeconds)
        if let audience { body.audience(audience) }
        body.text("attributes_type", attributesType)
        try body.json("attributes", attributes)
        let entries: [UInt8]? = try PutWriter.timeline(timeline)
        try body.json("timeline", encodedTimeline ?? entries)
        return try body.event(.update, for: activity)
    }

    /// Microseconds since 1970 that increase with every reading, even if the system clock steps back.
    private static func nextRevision() -> Int64 {
        lastRevision.withLock { last in
            last = max(last + 1, Clock.wallMilliseconds() * 1000)
            return last
        }
    }
}
