import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Rings an alert on the cards that were started before it, but whose update token has come after it.
extension CardLayer {
    /// Call it when an event is released for the first time.
    package func keepAlertForLateTokens(of event: StoredEvent, _ keyState: KeyState) {
        guard event.record.layout.hasAlert else { return }
        keyState.lateAlert = nil
        // A fallback notification has reached the phones without a token, and a former owner may have rung them.
        guard !keyState.hasEnded, !event.record.flags.contains(.fallback), event.acceptedHereAt != nil,
            !event.isOfFormerRun, !event.isStart, let plan = records[keyState], plan.instance == event.record.instance,
            let first = plan.anchor, !event.precedes(start: first.storedEvent),
            !first.outcome.isFinal || awaitsTokens(plan)
        else { return }
        keyState.lateAlert = LateAlert(of: event)
    }

    /// Call it for a device's first token, before its record learns of that.
    package func passLateAlert(to token: TokenEntry) {
        let keyState: KeyState = token.keyState
        guard let alert = keyState.lateAlert, let plan = records[keyState], token.instance == plan.instance else {
            return
        }
        let device: DeviceName = token.row.deviceName(app: keyState.account.app)
        guard alert.isFresh(in: plan.instance, now: context.now), let newest = keyState.newest,
            let ordinal = plan.ledger.ordinal(of: device), case let record = plan.ledger.record(at: ordinal),
            record.hasMissedAlert(dueAt: alert.event.record.dueAtMilliseconds),
            let start = record.card.map({ plan.requests[$0.request] }) ?? onlyRequest(of: plan),
            !alert.event.precedes(start: start.storedEvent), !selector.collector.isMuted(device, in: plan)
        else { return }
        token.oweLateAlert()
        // The token's row shows the next owner that the card may have rung.
        keyState.queueOffer(after: context.buffer.batchNumber)
        // The phone ignores a push whose timestamp is not above its start's, which may have carried this very state.
        let sentAt: WallTime = record.card?.sentAt ?? record.since
        let mayShareTimestamp: Bool =
            newest.sequence == newest.originalSequence || newest.record.timestampSeconds <= sentAt.seconds
        if sentAt >= newest.record.acceptedAtMilliseconds, mayShareTimestamp { newest.requireFreshTimestamp() }
    }

    private func awaitsTokens(_ plan: StartPlan) -> Bool {
        plan.ledger.totals.contains { $0.status.phase == .sending || $0.status.phase.isSent }
    }

    private func onlyRequest(of plan: StartPlan) -> StartRequest? { plan.requests.count == 1 ? plan.anchor : nil }
}
