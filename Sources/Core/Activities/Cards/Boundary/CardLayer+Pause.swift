import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// The starts and renewals that wait while their app is paused.
extension CardLayer {
    package func resumeAfterPause(_ keyState: KeyState) {
        guard let plan = records[keyState] else { return }
        reconciler.resume(plan)
        records.schedule.checkAll(of: plan, at: context.now.wall)
    }

    /// Gives an update's alert to the unsent starts of a lasting audience, which a pause or `start_at_ms` holds back.
    /// It would otherwise reach none of their cards.
    package func passAlertToHeldStarts(of update: StoredEvent, _ keyState: KeyState) {
        guard update.record.event == .update, update.record.layout.hasAlert, update.isDue(now: context.now),
            let plan = records[keyState], plan.isLasting, let alert = update.alert
        else { return }
        let keys: [UInt8]? = NotificationKeys.json(in: update.record.payloadCopy)
        for request in plan.someRequests()
        where request.options.isLasting && request.isUnsent && !awaitsErasure(request) {
            let start: [UInt8] = NotificationKeys.setting(
                keys, in: CardLabel.alerting(Array(request.storedEvent.record.payload), with: alert))
            let attribute: String? = records.policy(of: plan)?.attribute
            guard CardLabel.fits(start, activity: keyState.key.name, targets: request.targets, attribute: attribute),
                let payload = StartPayload(start: start, update: nil, alert: nil, subscription: .unchanged)
            else { continue }
            request.adoptAlert(of: update, in: payload)
            records.store(request)
        }
    }

    /// An erasure covers only earlier starts, so such a start must keep its time.
    private func awaitsErasure(_ request: StartRequest) -> Bool {
        request.targets.names(app: request.keyState.account.app).contains {
            registry.wasErased($0, since: request.dueAt)
        }
    }

    /// About how many devices wait for their first card: the audiences of the due starts, less those who have a record.
    package func unstartedCount(of keyState: KeyState) -> Int {
        guard let plan = records[keyState] else { return 0 }
        let app: UInt16 = keyState.account.app
        var audience: Int = 0
        for (_, request) in plan.requests.all
        where request.closure == nil && request.dueAt <= context.now.wall {
            for topic in request.targets.topics { audience += registry.table.slots(following: topic, app: app).count }
            for name in request.targets.recipients { audience += registry.table.devices(of: name, app: app).count }
        }
        let others: [(state: StartState, reason: String, count: Int)] = (keyState.share?.others.starts ?? []).map {
            (state: $0.state, reason: $0.reason, count: $0.count)
        }
        let served: Int = (startTotals(of: keyState) + others).reduce(0) { $0 + ($1.state == .wanted ? 0 : $1.count) }
        return max(0, audience - served)
    }
}
