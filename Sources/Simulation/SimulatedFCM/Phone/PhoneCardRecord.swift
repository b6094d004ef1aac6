/// What a phone remembers about one instance of an activity. `now` is in milliseconds since 1970.
struct PhoneCardRecord: Hashable, Sendable {
    enum Age {
        case older, same, newer
    }

    private static let endedSeconds: Int64 = 4 * 3_600
    /// How far an alert may be behind the state, and behind the clock.
    private static let alertAgeSecondsMax: Int64 = 60
    private static let alertDelaySecondsMax: Int64 = 300
    /// How long an end with an alert stays at least.
    private static let alertSeconds: Int64 = 10

    let instance: UInt64
    private var began: Int64?
    private var generation: Int = 0
    private var type: String?
    private var attributes: String?
    private var state: String?
    private var timestamp: Int64 = -1
    private var staleDate: Int64?
    private var alertTimestamp: Int64 = -1
    private var dismissedGeneration: Int?
    private var removedGeneration: Int = -1
    /// When the ended card leaves the shade, in seconds since 1970; nil until the end.
    private var leavesAt: Int64?
    private(set) var awaitsCheck: Bool

    init(instance: UInt64, awaitsCheck: Bool) {
        self.instance = instance
        self.awaitsCheck = awaitsCheck
    }

    private var status: ListedCard.Status {
        if dismissedGeneration != nil { return .dismissed }
        if generation <= removedGeneration { return .removed }
        return leavesAt == nil ? .running : .ended
    }

    /// Whether the card would show if a start supplied its attributes.
    var lacksAttributes: Bool { attributes == nil && status == .running }

    /// Whether a start that was accepted at this time belongs to a later use of the name.
    func precedes(began other: Int64) -> Bool {
        (began != nil || leavesAt != nil) && other / 1_000 > max(timestamp, (began ?? 0) / 1_000)
    }

    /// How the instance of a message relates to this one.
    func age(of message: CardMessage) -> Age {
        if message.began.map(precedes) == true { return .newer }
        // The end of a replaced instance has no `began`.
        let other: Int64 = message.began ?? (message.kind == .end ? 0 : .max)
        if let began, other < began, message.timestamp < began / 1_000 { return .older }
        if message.instance == instance { return .same }
        return message.instance > instance ? .newer : .older
    }

    /// Applies a message of this instance. Returns whether it alerts.
    mutating func apply(_ message: CardMessage, at now: Int64) -> Bool {
        let wasShowing: Bool = isShowing(at: now)
        began = began ?? message.began
        if let dismissed: Int = dismissedGeneration, message.floor > dismissed { dismissedGeneration = nil }
        guard message.kind != .remove else {
            remove(generation: message.generation)
            return false
        }
        generation = max(generation, message.generation)
        if attributes == nil {
            type = message.type
            attributes = message.attributes
        }
        if let state: String = message.state { show(state, message.timestamp, message.staleDate) }
        let hasFreshAlert: Bool = message.alert != nil && now / 1_000 - message.timestamp <= Self.alertDelaySecondsMax
        if message.kind == .end, leavesAt == nil {
            let date: Int64 = message.dismissalDate ?? now / 1_000 + Self.endedSeconds
            leavesAt = !wasShowing ? .min : hasFreshAlert ? max(date, now / 1_000 + Self.alertSeconds) : date
        }
        guard hasFreshAlert, message.timestamp > alertTimestamp, isShowing(at: now),
            timestamp - message.timestamp <= Self.alertAgeSecondsMax
        else { return false }
        alertTimestamp = message.timestamp
        return true
    }

    mutating func apply(_ check: CardCheck, generation checked: Int) {
        if check == .remove { return remove(generation: checked) }
        awaitsCheck = false
        if case .state(let state, let timestamp, let staleDate) = check { show(state, timestamp, staleDate) }
    }

    /// Hides the card until a check, after a removal that may have been meant for a former user.
    mutating func doubt(generation removed: Int) { awaitsCheck = awaitsCheck || removed >= generation }

    mutating func swipe() {
        if leavesAt == nil { dismissedGeneration = generation } else { leavesAt = .min }
    }

    private mutating func show(_ state: String, _ timestamp: Int64, _ staleDate: Int64?) {
        guard timestamp > self.timestamp, leavesAt == nil else { return }
        self.state = state
        self.timestamp = timestamp
        self.staleDate = staleDate
    }

    private mutating func remove(generation removed: Int) {
        guard removed >= generation else { return }
        generation = removed
        removedGeneration = removed
        if leavesAt != nil { leavesAt = .min }
    }

    func isShowing(at now: Int64) -> Bool {
        attributes != nil && state != nil && !awaitsCheck && dismissedGeneration == nil
            && generation > removedGeneration && now / 1_000 < leavesAt ?? .max
    }

    func card(_ activity: String, at now: Int64) -> AndroidCard? {
        guard isShowing(at: now), let attributes, let state else { return nil }
        return AndroidCard(
            activity: activity, instance: instance, generation: generation, type: type, attributes: attributes,
            state: state, timestamp: timestamp, isOngoing: leavesAt == nil,
            isStale: leavesAt == nil && now / 1_000 >= staleDate ?? .max)
    }

    func listing(_ activity: String) -> ListedCard? {
        guard !lacksAttributes else { return nil }
        return ListedCard(
            activity: activity, instance: instance, generation: generation, status: status,
            awaitsCheck: awaitsCheck && status == .running)
    }
}
