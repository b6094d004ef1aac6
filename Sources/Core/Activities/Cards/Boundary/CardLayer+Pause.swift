import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
package import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// The starts and renewals that wait while their app is paused.
extension CardLayer {
    package func resumeAfterPause(_ keyState: KeyState) {
        guard let plan = records[keyState] else { return }
        reconciler.resume(plan)
        records.schedule.checkAll(of: plan, at: context.now.wallMilliseconds)
    }

    /// About how many devices wait for their first card: the audiences of the due starts, less those who have a record.
    package func unstartedCount(of keyState: KeyState) -> Int {
        guard let plan = records[keyState] else { return 0 }
        let app: UInt16 = keyState.account.app
        var audience: Int = 0
        for (_, request) in plan.requests.all
        where request.closure == nil && request.dueAt <= context.now.wallMilliseconds {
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
