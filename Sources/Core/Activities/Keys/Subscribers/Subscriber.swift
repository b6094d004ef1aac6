import CarillonActivityTypes
package import CarillonDelivery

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
        /// What `sent` returns to if the offer certainly did not arrive.
        let sentBefore: UInt64

        init(storedEvent: StoredEvent, number: UInt64, sentBefore: UInt64) {
            (self.storedEvent, self.number, self.sentBefore) = (storedEvent, number, sentBefore)
        }
    }

    /// Flags that exist only in memory.
    private struct Marks: OptionSet {
        let rawValue: UInt8

        static var forestallsStart: Marks { Marks(rawValue: 1) }
        static var hadLowPriority: Marks { Marks(rawValue: 2) }
        /// The event at `sent` is pending, or was last offered, as a repeat.
        static var repeats: Marks { Marks(rawValue: 4) }
    }

    /// Where pushes go. For a `TokenEntry` it must point into the token's row, and moves when that is rewritten.
    package internal(set) final var destination: Destination
    private var marks: Marks = []
    /// The key's `offerCount` when the subscriber joined.
    package let since: UInt64
    /// The subscriber needs no event up to this one: APNs has given a final response, or a newer event has overtaken
    /// it.
    package internal(set) final var settledThrough: UInt64 = 0
    /// Events up to this one may have arrived, so they are not sent with an alert again, and no older one may follow.
    package internal(set) final var sent: UInt64 = 0
    private var flight: Flight?
    /// The caller that registered the token (`PushItem.registrant`); 0 once APNs has accepted a push for it.
    package internal(set) final var registrant: UInt32 = 0
    /// The subscriber's index among the tokens of its instance.
    var position: Int32 = 0
    /// The instance whose records it gets; nil for a subscriber of a channel key, which gets those of every instance.
    package let instance: UInt32?
    /// Whether `flight` counts in `StoredEvent.heldSubscribers`.
    private var holds = false
    /// Whether it is in `KeyState.pendingSubscribers`.
    var isPending = false
    /// Whether a row says that the token has received no state since it registered, or lacks a passed-on alert.
    ///
    /// After a load, subscribers without such a row are assumed to have every settled record.
    package internal(set) final var isBehind = false

    init(_ destination: Destination, instance: UInt32?, since: UInt64) {
        self.destination = destination
        self.instance = instance
        self.since = since
    }

    /// Whether it was taken out of use by `KeyState.dismiss`.
    var hasLeft: Bool { settledThrough == .max }

    /// Whether the record is meant for this subscriber at all.
    package final func follows(_ event: StoredEvent) -> Bool {
        !event.isStart && (instance == nil || instance == event.record.instance)
    }

    /// Whether it has not had the record, and would not go back to an older state by getting it.
    package final func lacks(_ event: StoredEvent) -> Bool {
        settledThrough < event.originalSequence && sent <= event.originalSequence && follows(event)
    }

    package final func skip(upTo event: UInt64) { settledThrough = event }

    package final func markSent(upTo event: UInt64) { sent = event }

    /// Lets the subscriber get the events that it lacks with their alerts. None of them may have arrived before.
    package final func allowAlerts() { sent = 0 }

    /// Whether the token registered with an explicit instance above 1, which proves that its phone already has that
    /// instance's card and needs no start.
    package final var forestallsStart: Bool { marks.contains(.forestallsStart) }

    package final func markForestallingStart() { marks.insert(.forestallsStart) }

    // MARK: Repeats

    /// Whether its latest offer had priority 5.
    package final var hadLowPriority: Bool { marks.contains(.hadLowPriority) }

    package final func needsRepeat(_ event: StoredEvent) -> Bool {
        marks.contains(.repeats) && sent == event.originalSequence
    }

    /// Records the priority of an offer and whether it is a repeat. Call it for every offer.
    package final func notePriority(isLow: Bool, isRepeat: Bool) {
        marks.formIntersection(.forestallsStart)
        if isLow { marks.insert(.hadLowPriority) }
        if isRepeat { marks.insert(.repeats) }
    }

    /// Makes the subscriber lack an event that it has received, so that it gets it again without the alert.
    func rewind(toRepeat event: StoredEvent) {
        (settledThrough, sent) = (event.originalSequence - 1, event.originalSequence)
        notePriority(isLow: false, isRepeat: true)
    }

    // MARK: Offers

    /// The record of the latest offer, while its lane has that.
    package final var underWay: StoredEvent? { flight?.storedEvent }

    package final func hasUnderWay(_ event: StoredEvent) -> Bool { flight?.storedEvent === event }

    /// Whether a newer offer would replace this record in the subscriber's lane.
    func isHeld(by event: StoredEvent) -> Bool { hasUnderWay(event) && holds }

    /// Whether no earlier offer can have delivered this record or a newer one.
    package final func isNew(to event: StoredEvent) -> Bool {
        guard let flight, flight.storedEvent === event else { return sent < event.originalSequence }
        return flight.sentBefore < event.originalSequence
    }

    /// Whether a report is about the latest offer.
    func awaits(_ offer: Offer) -> Bool { flight?.number == offer.number }

    /// Records an offer to this subscriber. `shared` is the flight of the previous subscriber of the same offer.
    package final func noteOffer(of event: StoredEvent, number: UInt64, sharing shared: inout Flight?) {
        giveWay()
        if shared?.sentBefore != sent { shared = Flight(storedEvent: event, number: number, sentBefore: sent) }
        flight = shared
        holds = true
        event.heldSubscribers += 1
        sent = event.originalSequence
    }

    /// Lets newer records be offered although the lane still has this one.
    package final func giveWay() {
        guard holds else { return }
        holds = false
        flight?.storedEvent.heldSubscribers -= 1
    }

    /// The lane is done with the latest offer.
    func finishOffer(mayHaveArrived: Bool) {
        giveWay()
        if !mayHaveArrived, let before = flight?.sentBefore { sent = before }
        flight = nil
    }
}

extension [Subscriber] {
    /// The subscribers in an order for sending. If a timestamp becomes stale before the last of them is reached, those
    /// that were left out come first with the next event.
    package var furthestBehindFirst: [Subscriber] {
        guard contains(where: { $0.sent != self[0].sent }) else { return self }
        return Dictionary(grouping: self, by: \.sent).sorted { $0.key < $1.key }.flatMap(\.value)
    }
}
