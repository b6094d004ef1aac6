import CarillonActivityTypes
import CarillonCards
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// Recognizes an event that its producer has sent before.
final class Deduplication {
    /// After this time, the ID of a start whose run is over may begin another, as a daily job does. A day has at least
    /// 23 hours.
    private static let startMemoryMilliseconds: Int64 = 20 * 3_600_000
    /// A run that has had no event for this long, which is the life of a card, is taken to have lost its end.
    private static let abandonedMilliseconds: Int64 = 8 * 3_600_000

    private let context: OwnerContext
    private let writer: KeyWriter
    private let cards: CardLayer

    init(context: OwnerContext, writer: KeyWriter, cards: CardLayer) {
        self.context = context
        self.writer = writer
        self.cards = cards
    }

    private var now: Moment { context.now }

    /// Returns the response to a repeated event ID, or nil if the ID is new (guarantee 8 in Docs/Guarantees.md).
    ///
    /// A repeat is acknowledged and nothing is sent again. The same ID with a different payload is refused, because
    /// acknowledging it would silently drop a new state.
    func repeated(_ event: PublishInput, _ keyState: KeyState, callHash: UInt16? = nil) -> Result<
        Acknowledgment, Fault
    >? {
        let start = event.event == .start ? cards.earlierStart(withIDOf: event, keyState) : nil
        let mayBeginRun: Bool = event.event == .start && (start == nil || keyState.hasEnded || event.replaces)
        if mayBeginRun, hasOutlivedID(event, keyState) { return nil }
        let reusesIDs: Bool = context.settings.appsReusingIDs.contains(event.app)
        guard
            let known = start?.entry
                ?? keyState.earlierEvent(withIDOf: event, callHash: callHash, reusesIDs: reusesIDs, now: now)
        else {
            return nil
        }
        guard !cards.hasLost(event.eventID, in: keyState) else { return nil }
        guard known.content == callHash || hasSameContent(event, as: known, isOfStart: start != nil, keyState) else {
            return .failure(Fault(.reusedID))
        }
        if let start, let targets = event.targets ?? event.audience.map(StartTargets.init),
            !targets.isSame(as: start.targets)
        {
            return .failure(Fault(.reusedID, "an earlier start with this ID has another audience; use a new ID"))
        }
        let epoch = context.shards[keyState.shard].epoch
        let replicaCount = context.shards[keyState.shard].replicaCount
        var ack = Acknowledgment(
            eventID: event.eventID, version: Version(epoch: epoch, sequence: known.sequence),
            instance: known.instance, replicaCount: replicaCount, isRepeated: true, outcome: known.outcome)
        ack.matchesEarlierRun = event.instance == nil && known.instance < keyState.instance
        if start?.isCancelled == true { ack.omission = .cancelledStart }
        return .success(ack)
    }

    /// The key's openings, with what else is known of how its newest instance began. Call it before the next instance,
    /// which `event` is to begin, replaces that.
    func openings(of keyState: KeyState, before event: PublishInput) -> Openings {
        var openings: Openings = keyState.openings
        if let start = cards.firstStart(of: keyState) {
            openings.add(RememberedEvent(start))
        } else if openings.all.isEmpty, event.event == .start, let known = keyState.recent.find(id: event.eventID) {
            // Nothing says how a first instance without a start began, but this shows that its IDs are used again.
            var opening = RememberedEvent()
            opening.idHash = EventID.mark(of: event.eventID)
            opening.payloadHash = known.content
            opening.instance = known.instance
            opening.version = known.sequence
            opening.dueAt = now.wall.milliseconds
            openings.add(opening)
        }
        return openings
    }

    /// Stores the `earlier` openings, and the event that has begun the key's newest instance if it is a start.
    func noteOpening(_ record: EventRecord, after earlier: Openings, of keyState: KeyState) {
        guard !keyState.stem.isOfPartition else { return }
        var openings: Openings = earlier
        if record.event == .start { openings.add(RememberedEvent(record)) }
        writer.write(openings, of: keyState)
    }

    /// Keeps the ID of the event that the key has just accepted for `event`, if that is an update with an alert.
    func rememberAlert(_ event: PublishInput, of keyState: KeyState) {
        guard event.event == .update, event.layout.hasAlert, let accepted = keyState.recent.last,
            let newest = keyState.newest
        else { return }
        var alert = RememberedEvent(newest.record)
        alert.payloadHash = accepted.content
        var alerts: KnownAlerts = keyState.knownAlerts
        alerts.add(alert, now: now.wall)
        writer.write(alerts, of: keyState)
    }

    private func hasOutlivedID(_ start: PublishInput, _ keyState: KeyState) -> Bool {
        guard start.instance == nil, let opening = openings(of: keyState, before: start).find(id: start.eventID) else {
            return false
        }
        let dueAt: WallTime = max(now.wall, start.notBeforeMilliseconds ?? .distantPast)
        guard dueAt - WallTime(milliseconds: opening.dueAt) >= Self.startMemoryMilliseconds else { return false }
        let hasEnded: Bool = keyState.hasEnded && keyState.scheduledEnd(now: now) == nil
        return opening.instance < keyState.instance || hasEnded || start.replaces && isAbandoned(keyState)
    }

    private func isAbandoned(_ keyState: KeyState) -> Bool {
        guard let newest = keyState.newest, !keyState.hasPendingEntry, !cards.hasScheduledStart(keyState) else {
            return false
        }
        return now.wall - newest.record.dueAtMilliseconds >= Self.abandonedMilliseconds
    }

    /// Whether the event has the same content as the earlier one with its ID, judging by their hashes. A hash in
    /// `RecentEvents` covers the timeline too. A start's own record is kept longer, but its hash covers only the
    /// payload.
    private func hasSameContent(
        _ event: PublishInput, as known: RecentEvents.Entry, isOfStart: Bool, _ keyState: KeyState
    ) -> Bool {
        guard !known.lacksContentHash else { return true }
        let payloadHash: UInt16 = RecentEvents.content(of: event.payload, event.layout)
        guard isOfStart else { return known.content == payloadHash ^ event.timelineHash }
        guard event.timeline != nil, let recent = keyState.recent.find(id: event.eventID, instance: known.instance)
        else { return known.content == payloadHash }
        return recent.content == payloadHash ^ event.timelineHash
    }
}

extension KeyState {
    /// Records for `why` that an event was dropped because an earlier run had its ID, if that is the case.
    func noteRepeat(_ ack: Acknowledgment) { if ack.matchesEarlierRun { silencedEventID = ack.eventID } }
}
