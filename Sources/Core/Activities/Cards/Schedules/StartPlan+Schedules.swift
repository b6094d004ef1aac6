import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives

/// Handles an instance whose starts were never sent.
extension StartPlan {
    var mayHaveCards: Bool { ledger.totals.contains { $0.status.phase == .sending || $0.status.phase.mayHaveCard } }

    /// The outcome of an end that came before a scheduled start and has reached nobody, since no token will come for
    /// it. Nil for any other event.
    func outcome(ofEarlyEnd end: StoredEvent) -> EventOutcome? {
        // A start's time of acceptance says nothing here, because another node's clock may have given it.
        func isScheduledLater(_ start: StartRequest) -> Bool {
            start.storedEvent.record.notBeforeMilliseconds ?? .distantPast > end.record.dueAtMilliseconds
        }
        guard end.isEnd, end.isUnoffered, end.record.instance == instance, !mayHaveCards,
            requests.all.contains(where: { $0.value.isCancelled || isScheduledLater($0.value) })
        else { return nil }
        return end.record.flags.contains(.fallback) ? .failed(reason: "no-follower") : .superseded
    }
}
