import CarillonActivityTypes
import CarillonEvents
import CarillonKeys
import CarillonPrimitives

/// Packs the plans of ended activities that had one user, which a node keeps by the hundred thousand. A packed plan
/// unpacks itself when it is used, and is packed again at the end of that turn.
final class FinishedPlans {
    private var candidates: [StartPlan] = []

    func add(_ plan: StartPlan) { candidates.append(plan) }

    func removeAll() { candidates = [] }

    func packAll(_ envelopes: CardEnvelopes, now: Moment) {
        while let plan = candidates.popLast() {
            guard plan.isCurrent, plan.hasEnded(now: now), let start = plan.anchor, start.isFinished else { continue }
            if !start.isPacked {
                if !mayHaveAndroidCard(plan) { envelopes.remove(start.storedEvent, in: plan.keyState) }
                start.pack()
            }
            plan.pack()
        }
    }

    private func mayHaveAndroidCard(_ plan: StartPlan) -> Bool {
        plan.keyState.subscribers.count(of: plan.instance, at: .fcm) > 0 || !plan.attempts.isEmpty
            || plan.ledger.totals.contains { $0.status.marks.contains(.subscribedByStart) }
    }
}
