package import LiveActivity

/// A Live Activity on one device: what it shows, and whether that ever went wrong.
package struct Activity: Sendable {
    /// How messages reach it.
    package enum Way: Hashable, Sendable {
        /// The activity's update token.
        case token(String)
        /// Channel ID.
        case channel(String)
    }

    /// A state that was shown.
    package struct Showing: Hashable, Sendable {
        /// `aps.timestamp`.
        package var timestampSeconds: Int64
        /// When the device showed it, milliseconds since 1970.
        package var atMilliseconds: Int64
        /// Identity of the content.
        package var stateHash: UInt64
        /// Whether the message was a start, an update or an end.
        package var event: EventKind
        /// Whether it is older than the state that was shown before it.
        package var isStepBack: Bool
    }

    /// Device it is on.
    package let device: Int
    /// App it belongs to.
    package let bundleID: String
    /// How messages reach it.
    package internal(set) var way: Way
    /// Schema its states decode by; nil: anything decodes.
    let schema: Int?
    /// Nil for an activity that was added without a start.
    var attributes: CardAttributes?
    /// Begins when the activity is put on its device.
    var lifetime = CardLifetime(startedAt: 0, rules: SimulatedPhoneRules())
    /// The message it shows; nil until the first. After an `end` without content this is the state that stays.
    package private(set) var shown: Message?
    /// Timestamp of the newest message shown.
    package private(set) var timestampSeconds: Int64?
    /// When it showed that, milliseconds since 1970.
    package private(set) var shownAtMilliseconds: Int64 = 0
    /// Value of the schema's monotone field in what it shows.
    package private(set) var monotone: Double?
    /// Alerts that lit up the device.
    package private(set) var alerts = 0
    /// The latest message that alerted.
    private(set) var lastAlert: Message?
    /// Times it rang again for the same alert and content.
    package private(set) var alertedTwice = 0
    /// Times it showed something older than before.
    package private(set) var wentBack = 0
    /// Messages that did not decode.
    package private(set) var decodeFailures = 0
    private var recent: [Showing] = []
    private var recentStart = 0
    private var alertIdentities: [UInt64] = []
    /// Sequence of the last message offered while online, or at joining.
    var offered: UInt64 = 0
    /// Message withheld by sabotage.
    var held: Message?
    /// The latest message of low priority that a strict phone has not applied.
    var awaitingUnlock: Message?
    /// Those about the latest update or end that has arrived.
    var doubts: [PhoneDoubt] = []

    init(device: Int, bundleID: String, way: Way, schema: Int?) {
        self.device = device
        self.bundleID = bundleID
        self.way = way
        self.schema = schema
    }

    /// The last states shown, oldest first, at most `Limits.historyPerActivity`.
    package var history: [Showing] { Array(recent[recentStart...] + recent[..<recentStart]) }

    /// Nothing is shown after the end.
    func hasEnded(by now: Int64) -> Bool { lifetime.end(by: now) != nil }

    /// Shows the state that the app starts with, which has no timestamp.
    mutating func beginLocally(_ message: Message) {
        shown = message
        shownAtMilliseconds = message.acceptedAtMilliseconds
    }

    /// A message has reached the device.
    mutating func receive(
        _ message: Message, obeying reading: TimestampReading?, nowMilliseconds: Int64,
        counting counters: inout Counters
    ) {
        counters.delivered += 1
        guard let event = message.event, event != .start, let timestamp = message.timestampSeconds,
            event == .end || !message.state.isEmpty
        else {
            counters.unreadable += 1
            return
        }
        guard !hasEnded(by: nowMilliseconds) else {
            if event == .end { counters.endsAfterEnd += 1 } else { counters.updatesAfterEnd += 1 }
            return
        }
        if let reading,
            let ignored = reading.judge(timestamp, after: timestampSeconds, nowMilliseconds: nowMilliseconds)
        {
            if ignored == .older { counters.ignoredOlder += 1 } else { counters.ignoredTooOld += 1 }
            return
        }
        show(message, event, timestamp, nowMilliseconds, &counters)
    }

    /// The state that a push-to-start brings is shown without judging timestamps: it is the first.
    mutating func begin(_ message: Message, timestamp: Int64, nowMilliseconds: Int64, counting counters: inout Counters)
    {
        show(message, .start, timestamp, nowMilliseconds, &counters)
    }

    private mutating func show(
        _ message: Message, _ event: EventKind, _ timestamp: Int64, _ now: Int64, _ counters: inout Counters
    ) {
        let hasState = !message.state.isEmpty
        let verdict = message.verdict(for: hasState ? schema : nil)
        guard verdict.decodes else {
            decodeFailures += 1
            counters.decodeFailures += 1
            return
        }
        let isStepBack: Bool = noteOrder(timestamp, verdict.monotone, &counters)
        if hasState { shown = message }
        timestampSeconds = timestamp
        shownAtMilliseconds = now
        if event == .end {
            lifetime.finish(.push, dismissalAt: message.timing.dismissalAt, now: now)
        } else {
            lifetime.refresh(staleAt: message.timing.staleAt, now: now)
        }
        counters.shown += 1
        remember(
            Showing(
                timestampSeconds: timestamp, atMilliseconds: now, stateHash: message.stateHash, event: event,
                isStepBack: isStepBack))
        guard let alertIdentity = message.alertIdentity else { return }
        lastAlert = message
        showAlert(alertIdentity, &counters)
    }

    /// Counts a step back to an older state, and returns whether this is one.
    private mutating func noteOrder(_ timestamp: Int64, _ value: Double?, _ counters: inout Counters) -> Bool {
        let timestampFell = timestampSeconds.map { timestamp < $0 } ?? false
        var valueFell = false
        if let value {
            valueFell = monotone.map { value < $0 } ?? false
            monotone = value
        }
        guard timestampFell || valueFell else { return false }
        wentBack += 1
        counters.wentBack += 1
        return true
    }

    /// The device lights up for an alert.
    mutating func showAlert(_ identity: UInt64, _ counters: inout Counters) {
        alerts += 1
        counters.alerts += 1
        if alertIdentities.contains(identity) {
            alertedTwice += 1
            counters.alertedTwice += 1
            return
        }
        if alertIdentities.count == Limits.alertsRemembered { alertIdentities.removeFirst() }
        alertIdentities.append(identity)
    }

    private mutating func remember(_ showing: Showing) {
        if recent.count < Limits.historyPerActivity {
            recent.append(showing)
        } else {
            recent[recentStart] = showing
            recentStart = (recentStart + 1) % Limits.historyPerActivity
        }
    }

    /// Resets the counters and keeps the shown state.
    mutating func resetCounters() {
        alerts = 0
        alertedTwice = 0
        wentBack = 0
        decodeFailures = 0
    }
}
