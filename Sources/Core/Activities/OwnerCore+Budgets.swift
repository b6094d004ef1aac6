import Delivery
package import Primitives

/// What the owner knows about the budgets of apps.
extension OwnerCore {
    /// How many keys of the app are due and not yet released.
    package func keysWaitingForBudget(app: UInt16) -> Int { scheduler.admission.queuedCount(app: app) }

    /// How many followers wait for the app's topic starts, apart from those in the lanes.
    package func waitingStarts(app: UInt16, now: Moment) -> Int {
        starts.index.waitingCount(app: app, in: registry.table, now: now)
    }

    /// The app's events of priority 10.
    package func priorityUse(app: UInt16, now: Moment) -> PriorityUse {
        scheduler.priorities.use(of: app, now: now.bootMilliseconds)
    }

    /// Notes the apps whose requests wait for the send budget, so that their keys give that as the reason.
    package func noteBudgetExhausted(apps: Set<UInt16>) { scheduler.exhaustedApps = apps }
}
