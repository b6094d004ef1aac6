import CarillonActivityTypes
package import CarillonDelivery
import LiveActivity

/// A channel or update token that receives a key's events, and its progress through them.
///
/// Events are identified by `StoredEvent.originalSequence`, which grows within a key.
///
/// Invariants:
/// - A subscriber is offered an event only if that is above `settledThrough` and not below `sent`, so a phone does not
///   go back to an older state.
/// - `sent` advances when an offer is made, and returns to its former value if the lane reports that the offer cannot
///   have arrived. An event at `sent` is offered without its alert.
/// - `flight` is the latest offer, until its final report. Reports on earlier offers do not end it.
/// - While `holds` is true, the subscriber counts once in the `heldSubscribers` of the event in `flight`.
///
/// Every token is a subscriber, so the fields are ordered to leave no padding (`InstanceSizeTests`). Members are final,
/// so that other modules use them without dynamic dispatch.
package class Subscriber {
    /// The latest offer that the subscriber's lane has not finished. Subscribers with the same progress share it.
    package final class Flight {
        let storedEvent: StoredEvent
        let number: UInt64
        /// The subscriber's `sent` before this offer. It is restored if the offer certainly did not arrive.
        let sentBefore: UInt64

        init(storedEvent: StoredEvent, number: UInt64, sentBefore: UInt64) {
            self.storedEvent = storedEvent
            self.number = number
            self.sentBefore = sentBefore
        }
    }

    /// Flags that exist only in memory.
    private struct Marks: OptionSet {
        let rawValue: UInt8

        static var forestallsStart: Marks { Marks(rawValue: 1) }
        static var hadLowPriority: Marks { Marks(rawValue: 2) }
        /// The event at `sent` was already delivered, and is pending or was last offered as a repeat (see `rewind`).
        static var repeats: Marks { Marks(rawValue: 4) }
        static var owedLateAlert: Marks { Marks(rawValue: 8) }
        /// The offer in `flight` has the late alert, which is owed again if that cannot have arrived.
        static var offeredLateAlert: Marks { Marks(rawValue: 16) }
        static var storedAsUnalerted: Marks { Marks(rawValue: 32) }
    }

    /// The token or channel that pushes go to. For a `TokenEntry` it must share the bytes of the token's row, and so is
    /// replaced whenever that row is rewritten.
    package internal(set) final var destination: Destination
    private var marks: Marks = []
    /// The key's `offerCount` when the subscriber joined.
    package let since: UInt64
    /// The `originalSequence` of the last event that the subscriber no longer needs, because APNs has given a final
    /// response or a newer event has overtaken it.
    package internal(set) final var settledThrough: UInt64 = 0
    /// The `originalSequence` of the last event that may have reached the subscriber. That event is not sent with its
    /// alert again, and no older one may follow it.
    package internal(set) final var sent: UInt64 = 0
    private var flight: Flight?
    /// A hash of the producer that registered the token (`PushItem.registrant`); 0 once APNs has accepted a push for
    /// it.
    package internal(set) final var registrant: UInt32 = 0
    /// The subscriber's index among the tokens of its instance.
    var position: Int32 = 0
    /// The instance whose events the subscriber gets; nil for a subscriber of a channel key, which gets those of every
    /// instance.
    package let instance: UInt32?
    /// Whether newer offers may have to wait for the one in `flight`. While true, the subscriber is counted in that
    /// event's `heldSubscribers`.
    private var holds = false
    /// Whether it is in `KeyState.pendingSubscribers`.
    var isPending = false
    /// Whether a `StoredKind.behind` row says that the token has got no state since it registered, or lacks an alert
    /// that a handoff passed on or that APNs has put off.
    ///
    /// After a load, subscribers without such a row are assumed to have every settled record.
    package internal(set) final var isBehind = false

    init(_ destination: Destination, instance: UInt32?, since: UInt64) {
        self.destination = destination
        self.instance = instance
        self.since = since
    }

    /// Whether `KeyState.dismiss` has stopped all offers to the subscriber.
    var hasLeft: Bool { settledThrough == .max }

    /// Whether the event is an update or end of an instance that this subscriber follows.
    package final func follows(_ event: StoredEvent) -> Bool {
        !event.isStart && (instance == nil || instance == event.record.instance)
    }

    /// Whether the subscriber still needs the event, and would not go back to an older state by getting it.
    package final func lacks(_ event: StoredEvent) -> Bool {
        settledThrough < event.originalSequence && sent <= event.originalSequence && follows(event)
    }

    package final func skip(upTo event: UInt64) { settledThrough = event }

    package final func markSent(upTo event: UInt64) { sent = event }

    /// Resets `sent`, so that the subscriber gets the events that it lacks with their alerts. Call it only if none of
    /// them can have arrived.
    package final func allowAlerts() { sent = 0 }

    /// Whether the token registered with an explicit instance above 1, which proves that its phone already has that
    /// instance's card and needs no start.
    package final var forestallsStart: Bool { marks.contains(.forestallsStart) }

    package final func markForestallingStart() { marks.insert(.forestallsStart) }

    // MARK: Late alerts

    /// Whether the token's card has missed the key's `LateAlert`.
    package final var isOwedLateAlert: Bool { marks.contains(.owedLateAlert) }

    package final func oweLateAlert() { marks.insert(.owedLateAlert) }

    /// Whether the subscriber's lane has the key's `LateAlert`, and a newer offer could replace it there.
    package final var isHeldByLateAlert: Bool { holds && marks.contains(.offeredLateAlert) }

    /// Call it when `event` has become the key's `LateAlert` after its release.
    package final func carryAlert(of event: StoredEvent) {
        guard awaitsAlert(of: event) else { return }
        if hasUnderWay(event) { noteLateAlert(isOffered: true) } else if event.counts(self) { oweLateAlert() }
    }

    /// Records whether an offer has the late alert. Call it for every offer, since only the first may have it.
    package final func noteLateAlert(isOffered: Bool) {
        marks.subtract([.owedLateAlert, .offeredLateAlert])
        if isOffered { marks.insert(.offeredLateAlert) }
    }

    // MARK: Backoffs

    /// Whether an `UnalertedRow` was written for the token during a backoff, and must go before its next offer.
    package final var isStoredAsUnalerted: Bool {
        get { marks.contains(.storedAsUnalerted) }
        set { marks = newValue ? marks.union(.storedAsUnalerted) : marks.subtracting(.storedAsUnalerted) }
    }

    // MARK: Repeats

    /// Whether the subscriber's latest offer had priority 5.
    package final var hadLowPriority: Bool { marks.contains(.hadLowPriority) }

    package final func needsRepeat(_ event: StoredEvent) -> Bool {
        marks.contains(.repeats) && sent == event.originalSequence
    }

    /// Records the priority of an offer and whether it is a repeat. Call it for every offer.
    package final func notePriority(isLow: Bool, isRepeat: Bool) {
        marks.subtract([.hadLowPriority, .repeats])
        if isLow { marks.insert(.hadLowPriority) }
        if isRepeat { marks.insert(.repeats) }
    }

    /// Makes the subscriber lack an event that it has received, so that it gets it again without the alert.
    func rewind(toRepeat event: StoredEvent) {
        settledThrough = event.originalSequence - 1
        sent = event.originalSequence
        notePriority(isLow: false, isRepeat: true)
    }

    // MARK: Offers

    /// The event of the subscriber's latest offer; nil once its lane has given the final report.
    package final var underWay: StoredEvent? { flight?.storedEvent }

    /// Whether the event's alert is on its way to the subscriber, or has yet to be offered to it.
    final func awaitsAlert(of event: StoredEvent) -> Bool {
        let sentEarlier: UInt64 = flight.flatMap { $0.storedEvent === event ? $0.sentBefore : nil } ?? sent
        return event.record.layout.hasAlert && lacks(event) && sentEarlier < event.originalSequence
    }

    /// Whether an event is in the subscriber's lane, or waits to be offered to it.
    package final var isBusy: Bool { flight != nil || isPending }

    package final func hasUnderWay(_ event: StoredEvent) -> Bool { flight?.storedEvent === event }

    /// Whether the subscriber's lane has `event` and newer offers may have to wait for it, because one could replace it
    /// there (see `giveWay`).
    func isHeld(by event: StoredEvent) -> Bool { hasUnderWay(event) && holds }

    /// Whether neither `event` nor a newer one can have reached the subscriber, apart from an offer of `event` that is
    /// still in its lane.
    package final func isNew(to event: StoredEvent) -> Bool {
        guard let flight, flight.storedEvent === event else { return sent < event.originalSequence }
        return flight.sentBefore < event.originalSequence
    }

    /// Whether a report is about the latest offer.
    package final func awaits(_ offer: Offer) -> Bool { flight?.number == offer.number }

    /// Records an offer to this subscriber. Pass the same `shared` for all subscribers of one offer, so that they can
    /// reuse one `Flight`.
    package final func noteOffer(of event: StoredEvent, number: UInt64, sharing shared: inout Flight?) {
        assert(event.originalSequence >= sent, "an offer would take a phone back to an older state")
        giveWay()
        if shared?.sentBefore != sent { shared = Flight(storedEvent: event, number: number, sentBefore: sent) }
        flight = shared
        holds = true
        event.heldSubscribers += 1
        sent = event.originalSequence
    }

    /// Lets newer events be offered to the subscriber, although its lane still has the latest offer.
    package final func giveWay() {
        guard holds else { return }
        holds = false
        assert(flight?.storedEvent.heldSubscribers ?? 0 > 0, "a holding subscriber was not counted")
        flight?.storedEvent.heldSubscribers -= 1
    }

    /// Ends the latest offer after its lane's final report. If it cannot have arrived, `sent` returns to its earlier
    /// value.
    func finishOffer(mayHaveArrived: Bool) {
        giveWay()
        if !mayHaveArrived, let before = flight?.sentBefore { sent = before }
        if !mayHaveArrived, marks.contains(.offeredLateAlert) { oweLateAlert() }
        marks.remove(.offeredLateAlert)
        flight = nil
    }
}

extension [Subscriber] {
    /// The subscribers sorted by `sent`, lowest first. If an event's timestamp becomes stale before all are reached,
    /// those that were left out thus come first with the next event.
    package var furthestBehindFirst: [Subscriber] {
        guard contains(where: { $0.sent != self[0].sent }) else { return self }
        return Dictionary(grouping: self, by: \.sent).sorted { $0.key < $1.key }.flatMap(\.value)
    }
}
