import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Rings an alert with a later state, on the cards that its own event could not reach: their update token has come
/// after it, or the event was replaced unsent.
extension CardLayer {
    /// Call it when an event is released for the first time, and for a loaded one that may have been sent.
    package func keepAlertForLateTokens(of event: StoredEvent, _ keyState: KeyState) {
        guard event.record.layout.hasAlert else { return }
        keyState.lateAlert = nil
        guard !event.isOfFormerRun, !event.isStart, let plan = records[keyState],
            plan.instance == event.record.instance,
            let first = plan.anchor, !event.precedes(start: first.storedEvent),
            !first.outcome.isFinal || awaitsTokens(plan)
        else { return }
        let alert = LateAlert(of: event)
        keyState.lateAlert = alert
        guard keyState.hasEnded else { return }
        // These get it now or have got it from a former owner, and their records will not say so.
        for case let token as TokenEntry in keyState.subscribers.tokens(of: plan.instance) {
            guard let ordinal = plan.ledger.ordinal(of: token.row.deviceName(app: keyState.account.app)) else {
                continue
            }
            _ = alert.admitsAfterEnd(ordinal)
        }
    }

    /// Keeps the alert of an update that a quiet event has replaced before all subscribers had it. That happens while
    /// the protected slot is taken, as by the previous run's end.
    package func carryIfDisplaced(_ update: StoredEvent, wasReleased: Bool, in keyState: KeyState) {
        guard let newest = keyState.newest, update !== newest, update !== keyState.protected,
            !newest.record.layout.hasAlert, !newest.isEnd || keyState.hasFinishedJob, update.isDue(now: context.now),
            !update.isOfFormerRun, wasReleased || !keyState.hasIntent(for: update),
            case let alert = LateAlert(of: update),
            alert.isFresh(in: keyState.instance, now: context.now)
        else { return }
        keyState.lateAlert = alert
        events.scheduler.liftPace(of: keyState)
        // A channel's cards may come from a later start with the same alert.
        let isInStart: Bool =
            records[keyState]?.someRequests().contains { update.precedes(start: $0.storedEvent) } == true
        for subscriber in keyState.audience(of: update)
        where !isInStart || (subscriber as? ChannelSubscriber)?.isNamed != false {
            if wasReleased { subscriber.carryAlert(of: update) } else { subscriber.oweLateAlert() }
        }
        if update.record.flags.contains(.fallback), !wasReleased { eventFallbacks.begin(update, of: keyState) }
    }

    /// Has an end that was just accepted leave a timestamp free, if an update with an alert must go before it.
    package func makeRoomForOwedAlert(before end: StoredEvent, _ keyState: KeyState) {
        guard let alert = keyState.lateAlert, keyState.hasFinishedJob, !alert.fits(before: end),
            keyState.audience(of: end).contains(where: { $0.isOwedLateAlert || $0.isHeldByLateAlert })
        else { return }
        end.requireFreshTimestamp()
    }

    /// Call it for a device's first token, before its record learns of that.
    package func passLateAlert(to token: TokenEntry) {
        let keyState: KeyState = token.keyState
        guard let alert = keyState.lateAlert, let plan = records[keyState], token.instance == plan.instance else {
            return
        }
        let device: DeviceName = token.row.deviceName(app: keyState.account.app)
        guard alert.isFresh(in: plan.instance, now: context.now), !mayHaveBeenNotified(device, of: alert),
            let newest = keyState.newest,
            let ordinal = plan.ledger.ordinal(of: device), case let record = plan.ledger.record(at: ordinal),
            record.hasMissedAlert(dueAt: alert.event.record.dueAtMilliseconds),
            let start = record.card.map({ plan.requests[$0.request] }) ?? onlyRequest(of: plan),
            !alert.event.precedes(start: start.storedEvent), !selector.collector.isMuted(device, in: plan),
            !keyState.hasEnded || alert.admitsAfterEnd(ordinal)
        else { return }
        if newest.isEnd, !alert.fits(before: newest) { newest.requireFreshTimestamp() }
        token.oweLateAlert()
        events.scheduler.liftPace(of: keyState)
        // The token's row shows the next owner that the card may have rung.
        keyState.queueOffer(after: context.buffer.batchNumber)
        // The phone ignores a push whose timestamp is not above its start's, which may have carried this very state.
        let sentAt: WallTime = record.card?.sentAt ?? record.since
        let mayShareTimestamp: Bool =
            newest.sequence == newest.originalSequence || newest.record.timestampSeconds <= sentAt.seconds
        if sentAt >= newest.record.acceptedAtMilliseconds, mayShareTimestamp { newest.requireFreshTimestamp() }
    }

    private func mayHaveBeenNotified(_ device: DeviceName, of alert: LateAlert) -> Bool {
        alert.event.record.flags.contains(.fallback) && registry.table.token(of: device, .ordinaryToken, []) != nil
    }

    private func awaitsTokens(_ plan: StartPlan) -> Bool {
        plan.ledger.totals.contains { $0.status.phase == .sending || $0.status.phase.isSent }
    }

    private func onlyRequest(of plan: StartPlan) -> StartRequest? { plan.requests.count == 1 ? plan.anchor : nil }
}
