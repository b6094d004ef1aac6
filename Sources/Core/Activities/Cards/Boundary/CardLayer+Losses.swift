package import CarillonActivityTypes
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
package import Wire

/// The scheduled events that a recovery, restore or import has dropped, and how they are published again.
extension CardLayer {
    /// The key's lost scheduled events and timeline entries, the earliest first.
    package func lostPlans(of keyState: KeyState) -> [PlanView] {
        guard let newest = keyState.newest else { return [] }
        var found: [PlanView] = newest.isLost && !newest.isPushToStart ? [newest.record.plan] : []
        // An end that has gone out leaves nothing to publish again. A timeline's does not explain a lost start, though.
        let isOver: Bool = newest.isEnd && !newest.isRetired && newest.isDue(now: context.now)
        guard !isOver || keyState.wasEndedByTimeline else { return [] }
        if let plan = records[keyState] { found += plan.lostStarts.all(in: plan).map(\.storedEvent.record.plan) }
        if !isOver, let timeline = keyState.timeline { found += timeline.plans(.lost) }
        return found.sorted { ($0.dueAt, $0.id) < ($1.dueAt, $1.id) }
    }

    /// Whether the event with this ID was lost, so that it is no repeat. The loss of its entries does not count.
    package func hasLost(_ eventID: [UInt8], in keyState: KeyState) -> Bool {
        lostEvent(EventID.mark(of: eventID), in: keyState) != nil
    }

    /// The start or newest event whose ID has this hash (`EventID.mark`), if a recovery has dropped it; otherwise nil.
    package func lostEvent(_ mark: UInt64, in keyState: KeyState) -> StoredEvent? {
        event(mark, in: keyState).flatMap { $0.isLost ? $0 : nil }
    }

    /// Marks a scheduled event as lost for the whole split activity, because a recovery has dropped it in one
    /// partition. `mark` is its `EventID.mark`. An event that is not settled here yet is left for the partition's next
    /// report.
    package func markLost(_ mark: UInt64, in keyState: KeyState) {
        guard let event = event(mark, in: keyState), event.isSettled, !event.isLost,
            event.record.notBeforeMilliseconds ?? .zero > .zero
        else { return }
        if let request = records[keyState]?.requests[mark] { return loader.close(request, by: .foundUnsent) }
        event.apply(.foundUnsent)
        events.writer.touchRecord(keyState)
    }

    /// Stops reporting as lost the scheduled starts that a recovery has dropped, and that `start` now replaces. If no
    /// phone has a card, they count as cancelled, so that the new one begins the activity afresh.
    package func clearLosses(replacedBy start: PublishInput, in keyState: KeyState) {
        guard let plan = records[keyState] else { return }
        for request in plan.lostStarts.replaced(by: start, in: plan) {
            request.storedEvent.apply(.publishedAgain)
            if !plan.mayHaveCards {
                request.storedEvent.cancel(at: context.now.wall)
                request.outcome = .superseded
                audiences.forget(request)
            }
            store(request)
        }
        // Free the event ID if an earlier start has it. A partition may have sent a start that its activity has lost.
        guard let former = plan.requests.removeValue(forKey: EventID.mark(of: start.eventID)) else { return }
        reconciler.stop(former, as: .superseded)
        reconciler.review(former)
        audiences.unwatch(former)
        former.storedEvent.apply(.closed)
        former.storedEvent.giveUpID()
        plan.requests.updateValue(former, forKey: former.storedEvent.record.eventMark)
        store(former)
    }

    private func event(_ mark: UInt64, in keyState: KeyState) -> StoredEvent? {
        if let start = records[keyState]?.requests[mark] { return start.storedEvent }
        return keyState.newest?.record.eventMark == mark ? keyState.newest : nil
    }

    private func store(_ request: StartRequest) {
        records.store(request)
        if request.keyState.newest === request.storedEvent { events.writer.touchRecord(request.keyState) }
    }
}
