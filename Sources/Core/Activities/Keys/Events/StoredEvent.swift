package import CarillonActivityTypes
package import CarillonDelivery
package import CarillonPrimitives
import LiveActivity
import Wire

/// One event of a key: its record, and the progress of its delivery.
///
/// An event is first *accepted*, then *released* to its subscribers when the budgets allow, and finally *settled* with
/// an outcome. It may be settled without having been sent, for example when a newer event replaces it.
///
/// Invariants:
/// - `originalSequence` never changes. A renewed timestamp gives the event a higher `sequence`.
/// - Only subscribers that joined before the release *count* for the receipt. `inLanes` is the number of their offers
///   that have no final report yet.
/// - A release can be undone while the event is unsettled, by a handoff or when its channel appears, but `mayHaveLeft`
///   never becomes false again.
///
/// Every key keeps an event, so the fields are ordered to leave little padding (`InstanceSizeTests`).
package final class StoredEvent {
    /// Fields that only starts, scheduled events and events with delivery problems use, allocated on demand.
    private final class Rare {
        var startsMax: Int?
        var dueAtMilliseconds = WallTime.distantPast
        var pacedUntil: WallTime?
        var deferral = ""
        var refusal = ""
        var tally = Tally()
        var foundRunning = false
        var hasLaterStarts: Bool = false
        var isRecalled = false
        var isPassedOn = false
        var isSettledExpired = false
    }

    package internal(set) var record: EventRecord
    /// How many offers of the event are in lanes without a final report. Offers to subscribers that joined after its
    /// release are not counted.
    package internal(set) var inLanes: UInt32 = 0
    /// The key handle by which the lanes know the event's key and instance (see `KeyHandles`).
    var keyHandle: UInt64
    /// The number of the write batch that stores the record's current version. Offers wait for its commit.
    package internal(set) var batch: UInt64 = 0
    /// The batch whose commit acknowledges the event; 0 if the record was loaded from a row.
    package internal(set) var firstBatch: UInt64 = 0
    private var rare: Rare?
    /// The key's `offerCount` when the record was released; nil until then. Subscribers that joined later get the
    /// record without its alert, and do not count for its receipt.
    var release: UInt64?
    /// Whether the timestamp may have reached a device, so that no other record may reuse it (rule S1).
    private(set) var mayHaveLeft: Bool
    /// Whether a push of the event may have reached APNs unconfirmed: a response was lost, or a former owner wrote the
    /// intent row to send it.
    var mayHaveArrived = false
    /// Whether a former owner may have sent the event without leaving a trace, because it needs no intent row
    /// (`needsIntent`).
    var mayHaveLeftUnnoted = false
    private var offered: UInt32 = 0
    /// When this node accepted the event; nil if the event was loaded from a row.
    package let acceptedHereAt: BootTime?
    /// Whether the record needs a fresh timestamp before its next offer, even if `TimestampRules.isStale` does not yet
    /// say so.
    package internal(set) var isTooOld = false
    /// Whether this is the *standing* record: the one in `KeyState.protected` that remains the current state until the
    /// key's scheduled newest record is due.
    package internal(set) var stands = false
    /// Whether the event, while it is in `KeyState.protected`, is stored in a row of its own (`StoredKind.beside`).
    package internal(set) var isStored = false
    private var accepted: UInt32 = 0

    /// The connection and request that published the event; nil if it was loaded from a row.
    package let origin: UInt64?
    package let wantsReceipts: Bool
    package internal(set) var isSettled = false
    /// Whether the event was offered to subscribers that `tally` does not count, because they joined late or a former
    /// owner served them.
    var wentToOthers = false
    /// How many subscribers have this event in their lane and may have to wait for it before they are offered a newer
    /// one (see `Subscriber.isHeld`).
    var heldSubscribers: UInt32 = 0

    /// An event that a producer has just published.
    init(_ record: consuming EventRecord, of event: borrowing PublishInput, keyHandle: UInt64, now: Moment) {
        self.record = record
        self.keyHandle = keyHandle
        mayHaveLeft = false
        acceptedHereAt = now.boot
        origin = event.origin
        wantsReceipts = event.wantsReceipts
        dueAtMilliseconds = self.record.notBeforeMilliseconds ?? .distantPast
        pacedUntil = event.storedLifecycle?.pacedUntil.map(WallTime.init(milliseconds:))
        if event.event == .start { madeRare().startsMax = event.limits.starts }
        if isPushToStart { markReleased(as: 0, to: 0) }
    }

    /// A record that was loaded from a row. A former owner may have sent it.
    package init(loaded record: EventRecord, keyHandle: UInt64) {
        self.record = record
        self.keyHandle = keyHandle
        mayHaveLeft = true
        acceptedHereAt = nil
        origin = nil
        wantsReceipts = true
        // A start can leave after its instance's end was accepted, and that instance's start records may be gone.
        isTooOld = isEnd
        if isPushToStart { markReleased(as: 0, to: 0) }
    }

    /// Identifies the event within its key. Unlike `sequence`, it does not change when the timestamp is renewed.
    package var originalSequence: UInt64 { record.originalSequence }
    package var sequence: UInt64 { record.version.sequence }
    package var isStart: Bool { record.event == .start }
    /// Whether the event is a start with an audience, which `CardLayer` sends and settles. `KeyState` treats it as
    /// already released, and never sends it.
    package var isPushToStart: Bool { record.hasAudience }
    package var isEnd: Bool { record.event == .end }
    /// Whether the event is a start, an end, or marked as important. Such events may use the part of the budgets that
    /// plain updates may not.
    package var isImportant: Bool { record.important || record.event != .update }
    /// Whether a later plain update must not replace the event, which then moves to `KeyState.protected`. True for
    /// ends, important updates, and updates that keep their alert.
    package var needsProtectedSlot: Bool { isImportant && !isStart || record.flags.contains(.keepsAlert) }
    /// Whether the event is protected only because of its alert, and so gives up `KeyState.protected` to any record
    /// that needs that slot.
    package var yieldsProtectedSlot: Bool { record.flags.contains(.keepsAlert) && !stands }
    /// Whether the event has an alert or needs protection from conflation, so that a change of owner could cost the
    /// subscribers that it has not reached yet the event or its alert. False for starts.
    var isFragile: Bool { !isStart && (record.layout.hasAlert || needsProtectedSlot) }
    /// Whether an intent row must be stored before the event is sent: true for a start, an alert or an event with an
    /// expiry. A later owner that finds no intent then knows that the event was never sent.
    package var needsIntent: Bool { isStart || record.layout.hasAlert || record.expiresAtMilliseconds != nil }
    package var isReleased: Bool { release != nil }
    package var isDeferred: Bool { !deferral.isEmpty }
    /// Whether the event is unreleased, or a subscriber that counts for its receipt still waits for an offer.
    var isUnsent: Bool { !isReleased || waitingCount > 0 }
    /// Whether the event is unsettled and has no destinations: it is unreleased, or was released with no subscriber. It
    /// then stays unsettled until one joins.
    package var isUnoffered: Bool { !isSettled && tally.offered == 0 }
    /// Such an end takes two timestamps, because its alert is sent first, in an update (`PushItem.EndAlert`).
    package var isAlertingEnd: Bool { isEnd && record.layout.hasAlert }
    /// The timestamp of the event's first push.
    var firstTimestamp: Int64 { record.timestampSeconds - (isAlertingEnd ? 1 : 0) }
    /// The record's timestamp, which another record may reuse; nil if the record may have been sent.
    package var unusedTimestamp: Int64? { mayHaveLeft ? nil : firstTimestamp }

    package func isDue(now: Moment) -> Bool { dueAtMilliseconds <= now.wall }
    package func isExpired(now: Moment) -> Bool {
        if isSettledExpired || isRetired { return true }
        let expiresAt: WallTime = record.expiresAtMilliseconds ?? .distantFuture
        return expiresAt <= now.wall
    }

    /// Whether the subscriber counts for the receipt, because it joined before the record was released.
    package func counts(_ subscriber: Subscriber) -> Bool { release.map { subscriber.since < $0 } ?? false }

    func markReleased(as number: UInt64, to count: Int) {
        release = number
        mayHaveLeft = true
        tally.offered = UInt32(clamping: count)
    }

    // MARK: What few events have

    /// The earliest time at which the event may be released; `.distantPast` if it is not scheduled.
    package internal(set) var dueAtMilliseconds: WallTime {
        get { rare?.dueAtMilliseconds ?? .distantPast }
        set { (newValue == .distantPast ? rare : madeRare())?.dueAtMilliseconds = newValue }
    }

    /// Until when `min_interval_s` holds the update back. Unlike a scheduled one, it is the current state meanwhile.
    package internal(set) var pacedUntil: WallTime? {
        get { rare?.pacedUntil }
        set { (newValue == nil ? rare : madeRare())?.pacedUntil = newValue }
    }

    /// When neither its schedule nor its pace keeps the event from being released.
    package var releaseTime: WallTime { max(dueAtMilliseconds, pacedUntil ?? .distantPast) }

    /// For a start, its producer's limit on start records (`PublishInput.startsMax`). Nil if the event was loaded from
    /// a row.
    package var startsMax: Int? { rare?.startsMax }

    /// For a start: whether one of its devices already had the activity. Reaching no other device is then not a
    /// failure.
    package internal(set) var foundRunning: Bool {
        get { rare?.foundRunning ?? false }
        set { (newValue ? madeRare() : rare)?.foundRunning = newValue }
    }

    /// For the start that is its key's newest record: whether other starts have added devices, with their own states.
    var hasLaterStarts: Bool {
        get { rare?.hasLaterStarts ?? false }
        set { (newValue ? madeRare() : rare)?.hasLaterStarts = newValue }
    }

    /// Whether the lanes were asked to give the event's offers back, because its shard is being handed off.
    package internal(set) var isRecalled: Bool {
        get { rare?.isRecalled ?? false }
        set { (newValue ? madeRare() : rare)?.isRecalled = newValue }
    }

    /// Whether a handoff has left the event's alert for the next owner to send to the remaining tokens. This owner
    /// never offers the event again.
    package internal(set) var isPassedOn: Bool {
        get { rare?.isPassedOn ?? false }
        set { (newValue ? madeRare() : rare)?.isPassedOn = newValue }
    }

    /// Whether the event was settled as `expired`. It then stays expired even if the clock is set back.
    var isSettledExpired: Bool {
        get { rare?.isSettledExpired ?? false }
        set { (newValue ? madeRare() : rare)?.isSettledExpired = newValue }
    }

    /// The reason for the latest deferral by a lane; empty if there was none.
    var deferral: String {
        get { rare?.deferral ?? "" }
        set { (newValue.isEmpty ? rare : madeRare())?.deferral = newValue }
    }

    package private(set) var refusal: String {
        get { rare?.refusal ?? "" }
        set { (newValue.isEmpty ? rare : madeRare())?.refusal = newValue }
    }

    private func madeRare() -> Rare {
        let made = rare ?? Rare()
        rare = made
        return made
    }

    // MARK: The outcome

    /// The results for the event's destinations so far. Only `offered` and `accepted` are stored inline. The other
    /// counts are usually zero, and are kept in `Rare`.
    package internal(set) var tally: Tally {
        get {
            var tally = rare?.tally ?? Tally()
            tally.offered = offered
            tally.accepted = accepted
            return tally
        }
        set {
            var others = newValue
            offered = newValue.offered
            accepted = newValue.accepted
            others.offered = 0
            others.accepted = 0
            (others == Tally() ? rare : madeRare())?.tally = others
        }
    }

    /// How many subscribers count for the receipt and have neither an outcome nor an offer in a lane.
    var waitingCount: UInt32 { isSettled ? 0 : tally.outstanding - min(inLanes, tally.outstanding) }

    /// Whether a push of the event may have reached APNs without being counted as accepted: its response was lost or is
    /// pending, or it went to a subscriber that `tally` does not count.
    var mayHaveArrivedAnywhere: Bool { mayHaveArrived || tally.unknown > 0 || inLanes > 0 || wentToOthers }

    /// Whether every subscriber that counts for the receipt has a result, so that the event can be settled. False if
    /// there is no such subscriber, or the event is already settled.
    package var hasResponse: Bool { !isSettled && tally.offered > 0 && tally.outstanding == 0 }

    /// Whether every subscriber that counts for the receipt was removed, or reported dead by APNs, before it got the
    /// event.
    var areAllGone: Bool { hasResponse && tally.gone == tally.offered }

    /// Whether every subscriber that counts for the receipt was removed before it got the event, and APNs refused none
    /// of them.
    package var isDeserted: Bool { areAllGone && refusal.isEmpty }

    /// The event's outcome, combined from `tally`. The first of these that applies to any subscriber wins: accepted by
    /// APNs, unknown, superseded, expired. Otherwise the event has failed, unless it is a start that found its card
    /// running.
    package var outcome: EventOutcome {
        if tally.accepted > 0 { return .apnsAccepted }
        if tally.unknown > 0 { return .unknown }
        if tally.superseded > 0 { return .superseded }
        if tally.expired > 0 { return .expired }
        if foundRunning, refusal.isEmpty { return .superseded }
        return .failed(reason: refusal.isEmpty ? Self.subscribersLeft : refusal)
    }

    /// The failure reason of an event whose subscribers were all removed before they got it.
    static let subscribersLeft = "followers-left"

    /// Counts one subscriber's final outcome.
    package func count(_ outcome: LaneReport.Outcome) {
        switch outcome {
        case .accepted: accepted += 1
        case .superseded, .stale, .overloaded: tally.superseded += 1
        case .expired: tally.expired += 1
        case .unknown: tally.unknown += 1
        case .failed(_, let reason):
            tally.failed += 1
            refusal = reason
        case .gone(_, let reason, _):
            tally.gone += 1
            if refusal.isEmpty { refusal = reason }
        case .environmentUnavailable:
            tally.gone += 1
            if refusal.isEmpty { refusal = TokenFault.environmentUnavailable.name }
        case .deferred: break
        }
    }

    /// Counts the subscribers that still wait for an offer as expired or superseded. Offers in lanes continue.
    package func giveUpWaiting(as outcome: EventOutcome) {
        let count = waitingCount
        if outcome == .expired { tally.expired += count } else { tally.superseded += count }
    }

    /// Whether an update that replaces this event inherits priority 10, because this is a due but unsent update of that
    /// priority. Lanes apply the same rule to the pushes that they hold.
    package func passesOnPriority(now: Moment) -> Bool {
        publishedPriority == 10 && record.event == .update && isUnsent && isDue(now: now) && !isExpired(now: now)
    }
}
