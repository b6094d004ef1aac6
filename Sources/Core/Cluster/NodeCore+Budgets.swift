package import CarillonCoordination
package import CarillonDelivery
package import CarillonPrimitives

/// Cluster ceilings. Demand goes out with lease requests, and shares come back in `NodeEffect.lease`.
extension NodeCore {
    /// Replaces the ceilings after a reload.
    package func use(_ ceilings: [Ceiling]) { run?.lease.use(ceilings) }

    /// Reads the senders' demand if a lease request is about to carry it. Call it before `endTurn`.
    package func measureDemand(in budget: some SendBudgetAccess, now: Moment) {
        run?.lease.measureDemand(in: budget, now: now.bootMilliseconds)
    }
}
