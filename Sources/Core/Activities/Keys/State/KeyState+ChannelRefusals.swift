package import CarillonActivityTypes
package import CarillonPrimitives
package import Codes
import LiveActivity
import Wire

/// Refusals of a channel's events that last until an admin lifts them (Docs/Decisions/0029).
extension KeyState {
    /// Whether `carillon channel reset` has let this event follow the end as if it had `begin`. An event that names
    /// its instance means that one.
    func isReopenedByReset(for event: PublishInput) -> Bool {
        isResetChannel && event.instance == nil && !event.isAdminEnd
    }

    /// Whether this is a channel that has ended, and that an admin has reset since.
    package var isResetChannel: Bool { isChannel && hasRunMemory && runMemory.closure == .waived }

    /// Records a refusal for `why`, if this is a channel and a retry would be refused too.
    package func noteRefusal(_ fault: Fault, of event: PublishInput, now: Moment) {
        guard isChannel, let cause = cause(of: fault, event, now: now) else { return }
        let hasEnded: Bool = isOver(instance, now: now)
        // Such an end has what it asks for, or is that of an earlier instance.
        if event.event == .end, hasEnded || cause == .runReplaced { return }
        // A reset would keep an end that a pause holds back, although the cards can still be saved from it.
        let hasHeldEnd: Bool = cause == .runEnded && hasUnsentEnd && newest?.isReleased == false
        let needsForget: Bool = cause == .runReplaced || cause == .scheduledEnd || hasHeldEnd
        let repair: Dispute.Repair = needsForget ? .forget : event.event == .end ? .end : .reset
        let count: Int = 1 + (dispute.flatMap { $0.cause == cause ? $0.count : nil } ?? 0)
        // A backend may never repeat a refused end, so one is enough.
        let isLasting: Bool = event.event == .end || count >= Dispute.lastingRefusalsMin
        let followsBackendsEnd: Bool = hasEnded && hasBackendsEnd
        let isLate: Bool = followsBackendsEnd || !isLasting
        changeCalls { $0.record(Dispute(cause, repair, isLate: isLate), now: now.wall) }
    }

    private func cause(of fault: Fault, _ event: PublishInput, now: Moment) -> Dispute.Cause? {
        switch fault.code {
        case .superseded: .revision
        case .reusedID: .reusedID
        case .ended where scheduledEnd(now: now) != nil && event.fits(instance: instance): .scheduledEnd
        case .ended: event.instance == nil ? .runEnded : .runReplaced
        default: nil
        }
    }
}
