import CarillonPrimitives
internal import LiveActivity

/// The sending state of one destination: the current item, and one waiting item that the next offer replaces.
///
/// The core decides what is offered and in which order, and `LaneTable` decides when a request leaves.
///
/// ### Invariants
/// - At most one request is in flight. While it is, the phase is `flying` and `current` holds its item, even if that
///   item was withdrawn or recalled.
/// - `waiting` was offered later than `current`, and is not sent until `current` has ended.
/// - Once `current.mayHaveArrived` is set, it stays set. Further attempts then omit the alert, unless the provider's
///   devices drop duplicates themselves.
/// - An end whose alert goes first stays `current` through both requests, and gets one report.
/// - Between calls of the table, an idle lane has no item. A ready or resting lane may have lost its items to a
///   withdrawal or recall.
final class Lane {
    /// Identifies a lane. Starts of different activities on one push-to-start token are independent: conflating them
    /// would lose one, so each has its own lane.
    struct Key: Equatable, Sendable {
        let destination: Destination
        /// Whether the token belongs to the APNs environment that is not its app's default. It is part of the key, so
        /// that a token whose environment is corrected gets a new lane.
        let isInOtherEnvironment: Bool
        let startKeyHandle: UInt64
        /// A hash of the destination, kept because a lane is looked up several times for each request.
        let mark: Int

        init(_ destination: Destination, keyHandle: UInt64, isInOtherEnvironment: Bool = false) {
            self.destination = destination
            self.isInOtherEnvironment = isInOtherEnvironment
            startKeyHandle = destination.kind == .channel || destination.kind == .token ? 0 : keyHandle
            mark = destination.hashValue
        }

        var indexHash: UInt32 {
            UInt32(truncatingIfNeeded: startKeyHandle == 0 ? mark : mark ^ startKeyHandle.hashValue)
        }
    }

    /// The item that is being sent or retried. It is kept until its outcome is final.
    struct Current: Sendable {
        let shared: SharedItem
        var item: PushItem { shared.item }
        /// Whether the item is sent with priority 10 because it replaced an unsent item of that priority.
        var inheritsPriority: Bool = false
        var unprocessed = 0
        /// Set when APNs refused the item for an unknown reason: the outcome to report if a newer item replaces it.
        var refusal: LaneReport.Outcome?
        /// Whether the response to an attempt was lost, or the item's `alertUpdate` was accepted. Later attempts to
        /// APNs then omit the alert.
        var mayHaveArrived = false
        var sends = 0
        /// Whether this node has stopped owning the item's key. The request is then neither reported nor retried.
        var isWithdrawn = false
        /// Whether the core has taken the item back (`PushItem.isRecall`). It is still reported, but not sent again.
        var isRecalled = false
        /// Whether the core was told that the item is not retried (`LaneReport.isParked`).
        var isParked: Bool = false

        /// The update that must still ring before this end is sent.
        var dueAlertUpdate: SharedItem? { mayHaveArrived ? nil : shared.alertUpdate }
    }

    /// Where the lane is in its cycle.
    enum Phase: Sendable {
        /// The lane has no item. The table forgets it, or keeps it in its `idle` list if it `remembersProblem`.
        case idle
        /// The lane waits in a `ReadyLanes` queue for a connection and for budget.
        case ready
        /// A request is in flight.
        case flying
        /// Backing off in the table's heap, until the delay has passed or something ends it early.
        case resting(Rest)
    }

    /// The reason for a lane's backoff, which decides what may end it early.
    enum Rest: Sendable {
        /// The response was lost. A newer item ends the backoff.
        case replay
        /// Responses were lost repeatedly. A newer item ends the backoff, as does a success of another lane of the same
        /// `LaneGroup` (group of lanes).
        case losses
        /// The item was refused for an unknown reason. A newer item or another lane's success ends the backoff.
        case unclear
        /// Connections stop responding even when they carry only this lane's request. The backoff never ends early, so
        /// that other lanes get to use the connections.
        case silence
        /// APNs asked us to wait, or the request was repeatedly left unprocessed. Never ends early.
        case asked
        /// APNs responded with a server error. A success in the same `LaneGroup` (group of lanes) ends the backoff.
        case serverError
        /// APNs refused the credentials or bundle ID. A success in the same `LaneGroup` (group of lanes) ends the
        /// backoff.
        case refusal
        /// The Android device has reached its rate limit (`DevicePacer`). An urgent item ends the backoff, because part
        /// of that limit is reserved for such items.
        case paced
        /// An end waits so that it does not overtake the update with its alert. It never ends early.
        case ringing

        /// Whether a success of another lane of the same `LaneGroup` (group of lanes) can end the backoff.
        var isShared: Bool {
            self != .replay && self != .asked && self != .silence && self != .paced && self != .ringing
        }
        /// Whether a newer item ends the backoff.
        var yieldsToNews: Bool { self == .replay || self == .losses || self == .unclear }
        /// Whether early retries use the longer `refusedTrialMilliseconds`, because repeating refused requests looks
        /// like an attack to APNs.
        var isRefusal: Bool { self == .refusal || self == .unclear }
    }

    let key: Key
    /// The lane's index in the table, by which requests and the backoff heap refer to it.
    let slot: Int
    var phase = Phase.idle
    /// The `LaneGroup.index` of the connections that the lane sends on, chosen each time the lane becomes ready.
    var laneGroup: Int
    /// The producer that supplied the token (`PushItem.registrant` of the latest offer); 0 once APNs has accepted it.
    var registrant: UInt32 = 0
    /// Which queue of `ReadyLanes` the lane is in while its phase is `ready`.
    var readyPosition = ReadyLanes.Position()
    var flight: UInt64 = 0
    /// The number of consecutive refusals and lost responses, which sets the length of the backoff.
    var failures = 0
    /// How many connections fell silent with a request of this lane open, since its last response. After the first, a
    /// silence counts only if APNs accepted another lane's request since the previous one.
    private(set) var silences = 0
    private var silencedAt = BootTime.distantPast

    /// Whether its last item's timestamp grew too old while it waited. The core offers that item again with a fresh
    /// timestamp, and the lane then skips ahead in its queue. Otherwise it would never be sent from a queue whose wait
    /// is longer than a timestamp stays valid.
    var hasWaitedItsTurn = false
    /// `Current.inheritsPriority` of the waiting item.
    private var waitingInheritsPriority: Bool = false

    var current: Current?
    private var waiting: SharedItem?

    // Links of the `LaneList` that the lane is in, if any: the store's idle lanes or a lane group's failing lanes.
    unowned var previous: Lane?
    unowned var next: Lane?
    var idleSince: BootTime = .zero

    init(key: Key, slot: Int) {
        self.key = key
        self.slot = slot
        laneGroup = LaneGroup(key.destination).index
    }

    var destination: Destination { key.destination }

    /// Sets the phase to `idle`, and returns whether the lane still has an item to send.
    func pause() -> Bool {
        phase = .idle
        return hasWork
    }

    /// Marks the request as in flight. Returns nil for a first attempt, true for a replay of an item that may have
    /// arrived, and false for any other retry.
    func fly(_ flight: UInt64) -> Bool? {
        phase = .flying
        self.flight = flight
        guard let attempts = current?.sends, attempts > 1 else { return nil }
        return current?.mayHaveArrived
    }

    /// Counts in `silences` that the request's connection stopped responding. `servedAt` is when APNs last accepted a
    /// request of any lane, so that a general outage is not blamed on this lane.
    func noteSilence(_ now: Moment, servedAt: BootTime) {
        if silences == 0 || servedAt >= silencedAt { silences += 1 }
        silencedAt = now.boot
    }

    /// Whether the lane's request seems to make connections stop responding, even those that carry nothing else.
    var isSilencer: Bool { silences > 2 }

    /// Whether the lane has `failures`, `silences` or `hasWaitedItsTurn`. These affect its next request, so the table
    /// keeps it for a while after its last item.
    var remembersProblem: Bool { failures > 0 || silences > 0 || hasWaitedItsTurn }

    /// Resets `silences`, because APNs has responded.
    func noteResponse() { silences = 0 }

    /// Whether the lane has a request in flight whose `SendID.rawValue` is `flight`.
    func isFlying(_ flight: UInt64) -> Bool {
        guard self.flight == flight, case .flying = phase else { return false }
        return true
    }

    var isIdle: Bool {
        if case .idle = phase { return true }
        return false
    }

    /// The reason for the lane's backoff; nil if it is not backing off.
    var rest: Rest? { if case .resting(let rest) = phase { rest } else { nil } }

    /// Drops the items of these keys (`PushItem.keyHandle`). A request in flight still blocks the lane until it ends.
    /// Returns the number of items withdrawn.
    func withdraw(_ keyHandles: Set<UInt64>) -> Int {
        var count = 0
        if let keyHandle = waiting?.item.keyHandle, keyHandles.contains(keyHandle) {
            waiting = nil
            count += 1
        }
        if let held = current, keyHandles.contains(held.item.keyHandle) {
            if !held.isWithdrawn { count += 1 }
            if case .flying = phase { current?.isWithdrawn = true } else { current = nil }
        }
        return count
    }

    /// Whether the request in flight belongs to a key that this node no longer owns.
    var isWithdrawn: Bool { current?.isWithdrawn == true }

    /// Whether the current item must not be resent after a lost response: a start or an ordinary notification to APNs.
    var isSentOnce: Bool {
        guard !destination.provider.deduplicates else { return false }
        return destination.kind == .startToken || destination.kind == .ordinaryToken || current?.item.event == .start
    }

    var hasWork: Bool { current != nil || hasWaiting }
    var hasWaiting: Bool { waiting != nil }
    /// How many of its items are still owed a final report.
    var unreportedCount: Int { (current?.isWithdrawn == false ? 1 : 0) + (hasWaiting ? 1 : 0) }
    /// Whether its newest item is for a large audience.
    var isBulk: Bool { (waiting ?? current?.shared)?.item.isBulk == true }
    var rank: ReadyLanes.Rank {
        if destination.provider.subscribesAtStart, destination.kind == .startToken { return .start }
        return waiting?.isUrgent == true || current?.shared.isUrgent == true ? .urgent : .plain
    }
    /// The key (`PushItem.keyHandle`) of the lane's newest item.
    var keyHandle: UInt64? { (waiting ?? current?.shared)?.item.keyHandle }
    /// How `DevicePacer` classifies the lane's next request.
    var nextMessage: DevicePacer.Message {
        if waiting?.mayUseReserve == true || current?.shared.mayUseReserve == true { return .urgent }
        return (waiting ?? current?.shared)?.item.isFleeting == true ? .fleeting : .plain
    }

    // MARK: Offering

    /// Makes an unexpired item the waiting one. The item that waited before is reported as superseded, unless it is
    /// important and can become the current one.
    func place(_ item: SharedItem, into reports: inout [LaneReport]) {
        var inherits = false
        if let old = waiting {
            // An important item that only waits for a connection becomes the current one instead of being replaced.
            if current == nil, old.item.important {
                current = Current(shared: old, inheritsPriority: waitingInheritsPriority)
            } else {
                reports.append(LaneReport(old.item, to: destination, .superseded))
                inherits = waitingInheritsPriority || old.item.priority == 10
            }
        }
        waiting = item
        waitingInheritsPriority = inherits
    }

    /// Takes back the items that `recall` covers: those of its key, up to its offer number. The waiting item is
    /// reported as superseded, and the current one is marked for `finishRecalled`.
    func recall(_ recall: PushItem, _ reports: inout [LaneReport]) {
        func isMeant(_ item: PushItem?) -> Bool {
            item.map { $0.keyHandle == recall.keyHandle && $0.offer.number <= recall.offer.number } ?? false
        }
        if isMeant(waiting?.item) { finishWaiting(.superseded, &reports) }
        if isMeant(current?.item) { current?.isRecalled = true }
    }

    /// Removes the current item if it was recalled and is not in flight, and reports it as `superseded` or `unknown`.
    func finishRecalled(_ reports: inout [LaneReport]) {
        guard let held = current, held.isRecalled, !isFlying(flight) else { return }
        finish(held.mayHaveArrived ? .unknown : .superseded, &reports)
    }

    /// Removes the waiting item, if any, and reports it with this outcome.
    func finishWaiting(_ outcome: LaneReport.Outcome, _ reports: inout [LaneReport]) {
        guard let old = waiting.take() else { return }
        reports.append(LaneReport(old.item, to: destination, outcome))
    }

    /// Gives back what a paused app may not send. It is reported as stale, since it will need a new timestamp.
    func giveBackForPause(_ reports: inout [LaneReport]) {
        if current?.item.passesPause == false { finish(.stale, &reports) }
        if waiting?.item.passesPause == false { finishWaiting(.stale, &reports) }
    }

    // MARK: Sending

    /// Chooses what goes out now and makes it the current item; nil when nothing is left to send.
    func choose(now: Moment, timestampAgeMaxMilliseconds: Int64, into reports: inout [LaneReport]) -> SharedItem? {
        if waiting?.item.isExpired(now) == true { finishWaiting(.expired, &reports) }
        while hasWork {
            if current == nil {
                current = waiting.take().map { Current(shared: $0, inheritsPriority: waitingInheritsPriority) }
            }
            guard let outcome = reasonNotToSend(now: now, timestampAgeMaxMilliseconds) else {
                guard staysParked else { return depart() }
                giveBackParked(&reports)
                continue
            }
            hasWaitedItsTurn = outcome == .stale
            if outcome == .superseded, let held = current, held.inheritsPriority || held.item.priority == 10 {
                waitingInheritsPriority = true
            }
            finish(outcome, &reports)
        }
        return nil
    }

    /// The outcome with which to drop the current item instead of sending it; nil if it should be sent.
    private func reasonNotToSend(now: Moment, _ timestampAgeMax: Int64) -> LaneReport.Outcome? {
        guard let held = current else { return nil }
        // If the item may have arrived, `unknown` is more informative than `expired`.
        if held.item.isExpired(now) { return held.mayHaveArrived ? .unknown : .expired }
        if let waiting, let outcome = held.outcome(before: waiting.item) { return outcome }
        // Android accepts an old timestamp, so the item needs no fresh one. It expires once it is too old to retry.
        if destination.provider.deduplicates { return held.item.isStale(now, timestampAgeMax) ? .expired : nil }
        // An ordinary notification has no timestamp that its device would look at.
        return destination.kind != .ordinaryToken && held.item.isStale(now, timestampAgeMax) ? .stale : nil
    }

    /// The core stores its intent again before any further offer of the key, so a parked update may go ahead of one.
    private var staysParked: Bool {
        guard let held = current, held.isParked else { return false }
        return isSentOnce || waiting?.item.keyHandle != held.item.keyHandle
    }

    private func giveBackParked(_ reports: inout [LaneReport]) {
        guard let held = current.take() else { return }
        var report = LaneReport(held.item, to: destination, .stale)
        report.isParked = true
        reports.append(report)
        hasWaitedItsTurn = true
    }

    private func depart() -> SharedItem? {
        hasWaitedItsTurn = false
        current?.isParked = false
        current?.sends += 1
        if let update = current?.dueAlertUpdate { return update }
        guard let held = current, held.mayHaveArrived || held.inheritsPriority else { return current?.shared }
        var item: PushItem = held.item
        if held.mayHaveArrived, !destination.provider.deduplicates { item.quiet = true }
        if held.inheritsPriority { item.priority = 10 }
        return item == held.item ? held.shared : SharedItem(item)
    }

    // MARK: Outcomes

    /// Records that APNs has accepted the request in flight. Returns whether that was only the alert of an end.
    func acceptAlertUpdate() -> Bool {
        guard current?.dueAlertUpdate != nil else { return false }
        current?.mayHaveArrived = true
        current?.sends = 0
        failures = 0
        return true
    }

    /// Removes the current item and reports it with this outcome. A withdrawn item gets no report.
    func finish(_ outcome: LaneReport.Outcome, _ reports: inout [LaneReport]) {
        guard let held = current.take(), !held.isWithdrawn else { return }
        reports.append(LaneReport(held.item, to: destination, outcome, mayHaveArrived: held.mayHaveArrived))
    }

    /// Call it when APNs has put the current item off, before that is reported.
    func parkIfAsked() {
        guard let held = current, held.item.parksInBackoff, !held.mayHaveArrived else { return }
        current?.isParked = true
    }

    /// Reports that the current item will be retried. An `end` whose responses are lost holds up newer items until it
    /// has had `replaysMax` replays.
    func deferCurrent(_ reason: String, replaysMax: Int, _ reports: inout [LaneReport]) {
        guard let held = current else { return }
        var report = LaneReport(
            held.item, to: destination, .deferred(reason: reason), mayHaveArrived: held.mayHaveArrived)
        report.givesWay = held.mayHaveArrived ? held.item.event != .end || failures >= replaysMax : held.refusal != nil
        report.isParked = held.isParked
        reports.append(report)
    }
}

extension Lane.Current {
    private static let repeatsMax: Int = 2

    /// Whether to resend this item after a lost response although a newer one waits. That holds for an important item
    /// to Android, which drops duplicates, for up to `repeatsMax` resends.
    private var isWorthRepeating: Bool { item.envelope != nil && item.important && sends <= Self.repeatsMax }

    /// The outcome with which this item is dropped in favor of `newer`; nil if it must still be sent first.
    fileprivate func outcome(before newer: PushItem) -> LaneReport.Outcome? {
        let isEnded = newer.event == .end && newer.keyHandle == item.keyHandle
        // An `end` is retried until it is confirmed, even if the next instance waits.
        if mayHaveArrived { return item.event != .end && !isWorthRepeating || isEnded ? .unknown : nil }
        if let refusal { return refusal }
        return isEnded || !(item.important || item.event == .end) ? .superseded : nil
    }
}

extension PushItem {
    var isFleeting: Bool { envelope?.content.isFleeting == true }

    func isExpired(_ now: Moment) -> Bool {
        guard let expiresAtMilliseconds else { return false }
        return expiresAtMilliseconds <= now.wall
    }

    func isStale(_ now: Moment, _ ageMaxMilliseconds: Int64) -> Bool {
        let (milliseconds, overflow) = timestampSeconds.multipliedReportingOverflow(by: 1000)
        guard !overflow else { return timestampSeconds < 0 }
        let (age, ageOverflow) = now.wall.milliseconds.subtractingReportingOverflow(milliseconds)
        return ageOverflow ? milliseconds < 0 : age > ageMaxMilliseconds
    }
}
