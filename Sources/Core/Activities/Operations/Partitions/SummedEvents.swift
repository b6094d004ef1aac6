import CarillonActivityTypes
import CarillonCards
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Adds up the outcomes of a split activity's events over all parts, and gives the receipts.
///
/// Nothing here is stored. A new owner asks the partitions again about the events that the activity remembers.
///
/// These invariants hold:
/// - An event has at most one entry, and there are at most `PartitionMessage.questionsMax` entries.
/// - A partition's result counts for an entry only if that partition has reached the entry's position.
/// - Once a sum's outcome is final, it can change only to `apnsAccepted`. That sends no second receipt.
final class SummedEvents {
    private final class Entry {
        let reference: EventReference
        /// The event's position in the `ChangeLog`. A partition that has not reached it knows nothing of the event yet.
        let position: Version
        /// The event, until its final receipt has been sent.
        var awaitingReceipt: StoredEvent?
        /// The result to assume for a partition that reports the event as absent.
        var ifAbsent = EventResult(.absent)
        var partitions: [EventResult?]
        var sum = EventResult()
        var isSkipped: Bool { ifAbsent.outcome == .superseded }

        init(_ reference: EventReference, position: Version, partitionCount: Int) {
            self.reference = reference
            self.position = position
            partitions = Array(repeating: nil, count: partitionCount)
        }
    }

    /// This many settled events are still watched, because a late device can change their status.
    private static let settledMax: Int = 2 * RecentEvents.countMax

    /// The events whose outcomes are being summed, oldest first.
    private var entries: [Entry] = []

    private let keyState: KeyState
    private let inspector: PartInspector

    init(of keyState: KeyState, inspector: PartInspector) {
        self.keyState = keyState
        self.inspector = inspector
    }

    private var context: OwnerContext { inspector.context }

    var questions: [EventReference] { entries.map(\.reference) }

    var eventsAwaitingReceipt: [StoredEvent] { entries.compactMap(\.awaitingReceipt) }

    subscript(reference: EventReference) -> EventResult? { entries.last { $0.reference == reference }?.sum }

    /// Begins to sum the outcomes of an event that was just added to the `ChangeLog` at `position`.
    func watch(_ event: StoredEvent, at position: Version) {
        let entry: Entry = add(EventReference(event.record), at: position)
        entry.awaitingReceipt = event
        entry.ifAbsent = EventResult(.active, .unknown)
    }

    /// Watches the events that the activity had before it was split or loaded.
    func watchEarlierEvents(at position: Version) {
        let stored: [StoredEvent] =
            inspector.cards.startEvents(of: keyState, atMost: Self.settledMax) + keyState.unsettled
        let recent: [EventReference] = keyState.recent.items.map {
            EventReference(mark: $0.mark, instance: $0.instance)
        }
        for reference in recent + stored.map({ EventReference($0.record) }) {
            add(reference, at: position).awaitingReceipt = stored.last {
                !$0.isSettled && EventReference($0.record) == reference
            }
        }
    }

    /// Notes that partitions may never get the event, because a newer one has replaced it.
    func skip(_ reference: EventReference) {
        entries.last { $0.reference == reference }?.ifAbsent = EventResult(.active, .superseded)
    }

    func apply(_ report: PartitionMessage.Report, ofPartition index: Int) {
        var laterKnown: Int = 0
        for entry in entries.reversed() where report.position ?? .zero >= entry.position {
            guard var result = report.results[entry.reference] else { continue }
            if result.participation != .absent { laterKnown += 1 }
            if result == .lost { result.outcome = .unknown }
            // A partition may have forgotten what it has reported before.
            guard result.participation != .absent || entry.partitions[index]?.outcome.isFinal != true else { continue }
            let mayHaveHadIt: Bool =
                entry.partitions[index].map { $0.participation != .absent } ?? (laterKnown >= RecentEvents.countMax)
            if result.participation == .absent, entry.isSkipped, mayHaveHadIt {
                result = EventResult(.active, .unknown)
            }
            let isSame: Bool = result.outcome.isFinal && result.outcome == entry.partitions[index]?.outcome
            if !isSame || result.tally.offered > 0 { entry.partitions[index] = result }
        }
    }

    /// Sums each event's results over all parts again, and sends the receipts that are due. Call it after a partition's
    /// report, and after the activity's own events have changed.
    func review() {
        for (entry, own) in zip(entries, inspector.results(of: questions, in: keyState)) {
            let others: [EventResult] = entry.partitions.map { result in
                result?.participation == .absent ? entry.ifAbsent : result ?? EventResult()
            }
            let former: EventOutcome = entry.sum.outcome
            let sum = EventResult(sumOf: [own] + others)
            guard !former.isFinal || sum.outcome == .apnsAccepted else { continue }
            // The acknowledgment may still wait for a partition, and no receipt may overtake it.
            if sum.outcome == .deferred, entry.partitions.contains(nil) { continue }
            entry.sum = sum
            if sum.outcome.isFinal, sum.outcome != former { store(sum.outcome, of: entry.reference) }
            if sum.outcome != former, sum.outcome != .accepted { announce(entry) }
        }
        var excess: Int = entries.count { $0.sum.outcome.isFinal } - Self.settledMax
        entries.removeAll { entry in
            guard excess > 0, entry.sum.outcome.isFinal else { return false }
            excess -= 1
            return true
        }
        keyState.share?.keepResults(of: questions)
    }

    /// Gives the last receipts of an activity that is being forgotten.
    func finish() {
        for entry in entries where entry.awaitingReceipt != nil {
            let isIdle: Bool = entry.sum.participation == .idle
            let withoutSuccess: EventOutcome = isIdle ? .superseded : .unknown
            entry.sum.outcome = entry.sum.tally.accepted > 0 ? .apnsAccepted : withoutSuccess
            announce(entry)
        }
        entries = []
    }

    private func add(_ reference: EventReference, at position: Version) -> Entry {
        entries.removeAll { $0.reference == reference }
        if entries.count == PartitionMessage.questionsMax {
            let oldest: Int = entries.firstIndex { $0.sum.outcome.isFinal } ?? 0
            if entries.remove(at: oldest).awaitingReceipt != nil { context.outbox.counters.followingDropped += 1 }
        }
        let entry = Entry(reference, position: position, partitionCount: keyState.share?.split.shards.count ?? 0)
        entries.append(entry)
        assert(entries.count <= PartitionMessage.questionsMax, "more entries than a message can ask about")
        return entry
    }

    /// Stores an event's summed outcome as the activity's own, which exports and the console show.
    private func store(_ outcome: EventOutcome, of reference: EventReference) {
        let events: EventLayer = inspector.events
        inspector.cards.correctOutcome(ofStart: reference, in: keyState, to: outcome)
        guard
            let item = keyState.recent.items.last(where: {
                $0.mark == reference.mark && $0.instance == reference.instance
            })
        else { return }
        let idle: StoredEvent? = keyState.unsettled.first { $0.sequence == item.sequence }
        if let idle { events.settler.conclude(idle, of: keyState, outcome) }
        guard keyState.recent.outcome(ofSequence: item.sequence) != outcome else { return }
        keyState.correctOutcome(of: item.sequence, outcome)
        events.writer.touchSettlement(keyState)
    }

    private func announce(_ entry: Entry) {
        guard let event = entry.awaitingReceipt else { return }
        let outcome: EventOutcome = entry.sum.outcome
        let writer: KeyWriter = inspector.events.writer
        var receipt: Receipt = keyState.receipt(for: event, outcome)
        receipt.tally = entry.sum.tally
        receipt.isDemoted = entry.sum.isDemoted
        receipt.mayHaveArrived = true
        if event.wantsReceipts { writer.afterWrites(of: keyState, .receipt(receipt)) }
        guard outcome.isFinal else { return }
        entry.awaitingReceipt = nil
        inspector.events.settler.logFeed.record(outcome, entry.sum.tally, of: event, keyState)
        if context.feedback(on: outcome, of: event, keyState) != nil {
            writer.afterWrites(of: keyState, .notice(.feedback(.eventFailed(receipt))))
        }
        if context.settings.traces { context.outbox.emit(.stage(TraceID(event, of: keyState), .settled(outcome))) }
    }
}
