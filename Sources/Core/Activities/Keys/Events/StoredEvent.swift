package import CarillonActivityTypes
package import CarillonDelivery
package import CarillonPrimitives
import LiveActivity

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
        var dueAtMilliseconds = Int64.min
        var deferral = ""
        var refusal = ""
        var tally = Tally()
        var foundRunning = false
        var isRecalled = false
        var isPassedOn = false
        var isSettledExpired = false
    }

    package internal(set) var record: EventRecord
    /// How many offers that count for the receipt are in lanes.
    package internal(set) var inLanes: UInt32 = 0
    /// The ticket by which the lanes know the event's key and instance (see `Tickets`).
    var ticket: UInt64
    /// The batch that makes the record's present version durable.
    package internal(set) var batch: UInt64 = 0
    /// The batch whose commit acknowledges the event; 0 if the record was loaded from a row.
    package internal(set) var firstBatch: UInt64 = 0
    private var rare: Rare?
    /// The key's `offerCount` when the record was released; nil until then. Subscribers that joined later get the
    /// record without its alert, and do not count for its receipt.
    var release: UInt64?
    /// Whether the timestamp may have reached a device, so that no other record may reuse it (rule S1).
    private(set) var mayHaveLeft: Bool
    /// Whether the response to one of its requests was lost, or a former owner stored the intent to send it.
    var mayHaveArrived = false
    /// Whether a former owner may have sent it although no intent row says so.
    var mayHaveLeftUnnoted = false
    private var offered: UInt32 = 0
    /// When it was accepted, in milliseconds since boot; nil if that was before this node loaded the key.
    package let acceptedHereAt: Int64?
    /// Whether the record needs a fresh timestamp before its next offer, even if rule S2 does not yet call it stale.
    package internal(set) var isTooOld = false
    /// Whether it is the *standing* record: the current state until the scheduled newest record is due.
    package internal(set) var stands = false
    /// Whether it has a row of its own (`StoredKind.beside`) as the protected record.
    package internal(set) var isStored = false
    private var accepted: UInt32 = 0

    /// The request that published it, if that came to this run of the node.
    package let origin: UInt64?
    package let wantsReceipts: Bool
    package internal(set) var isSettled = false
    /// Whether it was offered to subscribers outside `tally`, because they joined late or a former owner served them.
    var wentToOthers = false
    /// How many subscribers have it in their lanes and are held, so that a newer offer may have to wait for it.
    var heldSubscribers: UInt32 = 0

    /// An event that a producer has just published.
    init(_ record: consuming EventRecord, of event: PublishInput, ticket: UInt64, now: Moment) {
        self.record = record
        self.ticket = ticket
        mayHaveLeft = false
        acceptedHereAt = now.bootMilliseconds
        origin = event.origin
        wantsReceipts = event.wantsReceipts
        dueAtMilliseconds = self.record.notBeforeMilliseconds ?? .min
        if event.event == .start { madeRare().startsMax = event.startsMax }
        if isPushToStart { markReleased(as: 0, to: 0) }
    }

    /// A record that was loaded from a row. A former owner may have sent it.
    package init(loaded record: EventRecord, ticket: UInt64) {
        self.record = record
        self.ticket = ticket
        mayHaveLeft = true
        acceptedHereAt = nil
        origin = nil
        wantsReceipts = true
        if isPushToStart { markReleased(as: 0, to: 0) }
    }

    /// Identifies the event within its key. Unlike `sequence`, it does not change when the timestamp is renewed.
    package var originalSequence: UInt64 { record.originalSequence }
    package var sequence: UInt64 { record.version.sequence }
    package var isStart: Bool { record.event == .start }
    /// Whether it is a start with an audience, which `CardLayer` sends and settles. Its key treats it as released from
    /// the beginning.
    package var isPushToStart: Bool { record.hasAudience }
    package var isEnd: Bool { record.event == .end }
    /// Whether it is a start, an end, or marked as important. These may use the reserve of the budgets.
    package var isImportant: Bool { record.important || record.event != .update }
    /// Whether it must survive conflation by a plain update, by moving to `KeyState.protected`.
    package var needsProtectedSlot: Bool { isImportant && !isStart || record.flags.contains(.keepsAlert) }
    /// Whether it is protected only because of its alert, and so gives up the slot to any record that needs it.
    package var yieldsProtectedSlot: Bool { record.flags.contains(.keepsAlert) && !stands }
    /// Whether a change of owner could make the subscribers that it has not reached miss the event or its alert.
    var isFragile: Bool { !isStart && (record.layout.hasAlert || needsProtectedSlot) }
    /// Whether it is sent only after an intent row is stored, so that a record without one was never sent. That lets a
    /// later owner tell whether an event has expired unsent.
    package var needsIntent: Bool { isStart || record.layout.hasAlert || record.expiresAtMilliseconds != nil }
    package var isReleased: Bool { release != nil }
    package var isDeferred: Bool { !deferral.isEmpty }
    /// Whether it is unreleased, or a subscriber that counts for its receipt still waits for an offer.
    var isUnsent: Bool { !isReleased || waitingCount > 0 }
    /// Whether the event is unreleased or has found no subscriber. Without one it stays unsettled until one joins.
    package var isUnoffered: Bool { !isSettled && tally.offered == 0 }
    /// The timestamp, if it was certainly never sent.
    package var unusedTimestamp: Int64? { mayHaveLeft ? nil : record.timestampSeconds }

    package func isDue(now: Moment) -> Bool { dueAtMilliseconds <= now.wallMilliseconds }
    package func isExpired(now: Moment) -> Bool {
        isSettledExpired || isRetired || record.expiresAtMilliseconds ?? .max <= now.wallMilliseconds
    }

    /// Whether the subscriber counts for the receipt, because it joined before the record was released.
    package func counts(_ subscriber: Subscriber) -> Bool { release.map { subscriber.since < $0 } ?? false }

    func markReleased(as number: UInt64, to count: Int) {
        (release, mayHaveLeft) = (number, true)
        tally.offered = UInt32(clamping: count)
    }

    /// Expires the record, so that it is sent neither now, nor to new tokens, nor by later owners.
    package func expire() {
        if !isRetired { record.fields.expiresAtMilliseconds = record.acceptedAtMilliseconds }
    }

    /// Whether the record is *retired*: its expiry was set back to its acceptance, so that it is never sent again.
    package var isRetired: Bool { record.expiresAtMilliseconds ?? .max <= record.acceptedAtMilliseconds }

    // MARK: What few events have

    /// When it may be released, in milliseconds since 1970.
    package internal(set) var dueAtMilliseconds: Int64 {
        get { rare?.dueAtMilliseconds ?? .min }
        set { (newValue == .min ? rare : madeRare())?.dueAtMilliseconds = newValue }
    }

    /// `PublishInput.startsMax` of a start; nil if the record was loaded from a row.
    package var startsMax: Int? { rare?.startsMax }

    /// Whether a device of a start has the activity already, so that reaching no other device is not a failure.
    package internal(set) var foundRunning: Bool {
        get { rare?.foundRunning ?? false }
        set { (newValue ? madeRare() : rare)?.foundRunning = newValue }
    }

    /// Whether its lanes were asked to give it back for a handoff.
    package internal(set) var isRecalled: Bool {
        get { rare?.isRecalled ?? false }
        set { (newValue ? madeRare() : rare)?.isRecalled = newValue }
    }

    /// Whether it was recalled so that the next owner alerts the remaining tokens. This owner never offers it again.
    package internal(set) var isPassedOn: Bool {
        get { rare?.isPassedOn ?? false }
        set { (newValue ? madeRare() : rare)?.isPassedOn = newValue }
    }

    /// Whether its outcome is `expired`, which must stay true if the clocks are set back.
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

    /// Most events are accepted for all their subscribers, so the other counts are among the rare fields.
    package internal(set) var tally: Tally {
        get {
            var tally = rare?.tally ?? Tally()
            (tally.offered, tally.accepted) = (offered, accepted)
            return tally
        }
        set {
            var others = newValue
            (offered, accepted, others.offered, others.accepted) = (newValue.offered, newValue.accepted, 0, 0)
            (others == Tally() ? rare : madeRare())?.tally = others
        }
    }

    /// How many subscribers count for the receipt and have neither an outcome nor an offer in a lane.
    var waitingCount: UInt32 { isSettled ? 0 : tally.outstanding - min(inLanes, tally.outstanding) }

    /// Whether a request may have arrived unconfirmed, because its response was lost, is pending or is not tallied.
    var mayHaveArrivedAnywhere: Bool { mayHaveArrived || tally.unknown > 0 || inLanes > 0 || wentToOthers }

    /// Whether every subscriber that counts has an outcome, so that the event can be settled.
    package var hasResponse: Bool { !isSettled && tally.offered > 0 && tally.outstanding == 0 }

    /// Whether every subscriber that counts was removed, or reported dead by APNs, before it received the event.
    var areAllGone: Bool { hasResponse && tally.gone == tally.offered }

    /// Whether every subscriber that counts was removed before it received the event, and APNs refused none of them.
    package var isDeserted: Bool { areAllGone && refusal.isEmpty }

    /// One outcome for many subscribers: accepted if APNs took the event for any; else unknown if it may have; else
    /// superseded or expired if that kept it from being sent; else failed, with the recorded refusal.
    package var outcome: EventOutcome {
        if tally.accepted > 0 { return .apnsAccepted }
        if tally.unknown > 0 { return .unknown }
        if tally.superseded > 0 { return .superseded }
        if tally.expired > 0 { return .expired }
        if foundRunning, refusal.isEmpty { return .superseded }
        return .failed(reason: refusal.isEmpty ? Self.subscribersLeft : refusal)
    }

    /// The reason of an event that failed because all its subscribers were removed before they had it.
    static let subscribersLeft = "followers-left"

    /// Counts one subscriber's final outcome.
    package func count(_ outcome: LaneReport.Outcome) {
        switch outcome {
        case .accepted: tally.accepted += 1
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

    /// Whether an update that replaces this one inherits priority 10. Lanes apply the same rule to what they hold.
    package func passesOnPriority(now: Moment) -> Bool {
        publishedPriority == 10 && record.event == .update && isUnsent && isDue(now: now) && !isExpired(now: now)
    }
}
