public import Codes
public import LiveActivity
public import Wire

/// Ends an activity. Without `run` and `missingOK`, it is an ordinary event, which is refused if the activity has
/// ended already.
public struct EndRequest: Sendable {
    /// The activity. It can have an instance only without `run` and `missingOK`.
    public var activity: Target
    /// The final `ContentState` as JSON. Nil keeps the last one.
    public var state: [UInt8]?
    /// The alert, as in `aps.alert`.
    public var alert: JSONValue?
    /// As for a `PutRequest`. It needs `run` or `missingOK`.
    public var alertID: String?
    /// Ends only this run. It implies `missingOK`.
    public var run: String?
    /// Succeeds if the activity has ended already.
    public var missingOK: Bool
    /// Lets a `put` without `run` open the next run at once, instead of after a minute. It implies `missingOK`.
    public var allowReopen: Bool = false
    /// Your version of the state. The end is refused if the open run has a higher one.
    public var revision: Int64?
    /// Nil uses a random ID, so that a retry cannot end a run that has opened since the first attempt.
    public var id: EventID?
    /// How the end is delivered. Of the lifecycle, it takes only `dismissAfterSeconds`. A `notification` implies
    /// `missingOK`.
    public var options = DeliveryOptions()

    /// Creates the request.
    public init(
        activity: Target, state: [UInt8]? = nil, alert: JSONValue? = nil, run: String? = nil, missingOK: Bool = false
    ) {
        self.activity = activity
        self.state = state
        self.alert = alert
        self.run = run
        self.missingOK = missingOK
    }

    /// Checks the request, and returns it as an event for `submit`. Do not change the event's fields.
    public func event() throws(Fault) -> Publish {
        var body = PutWriter()
        try body.content(state: state, alert: alert, alertID: alertID, options)
        let random: EventID? = EventID("end-" + String(UInt64.random(in: .min ... .max), radix: 36))
        body.identity(run: run, id: id ?? random, revision: revision)
        body.flag("allow_reopen", allowReopen)
        let isCall: Bool = missingOK || allowReopen || run != nil || options.notification != nil
        if isCall { return try body.event(.end, for: activity) }
        guard alertID == nil else { throw Fault(.badField, "needs `run` or `missingOK`", at: "alert_id") }
        var event: Publish = try body.decoded(.end, for: activity)
        event.put = nil
        return event
    }
}
