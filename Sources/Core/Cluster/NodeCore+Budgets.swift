package import CarillonCoordination
package import CarillonDelivery
package import CarillonPrimitives

/// Cluster-wide rate limits (ceilings). This node's demand goes out with its lease requests, and its shares come back
/// in `NodeEffect.lease`.
extension NodeCore {
    /// Replaces the cluster-wide rate limits after the configuration was reloaded.
    package func use(_ ceilings: [Ceiling]) { run?.lease.use(ceilings) }

    /// Reads from `budget` how many requests per second this node wants to send, if a lease request is due that will
    /// carry the result. Call it before `endTurn`.
    package func measureDemand(in budget: some SendBudgetAccess, now: Moment) {
        run?.lease.measureDemand(in: budget, now: now.boot)
    }
}
