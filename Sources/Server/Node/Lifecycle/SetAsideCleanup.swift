internal import CarillonCluster
import CarillonOwner
import CarillonPrimitives
internal import CarillonStorage
internal import CarillonTelemetry

/// Has the store delete the databases that this node has set aside, after an erasure. They may hold the erased user,
/// but also the only copy of some shards, so that waits until the cluster serves every shard.
struct SetAsideCleanup {
    /// `OwnerCore.erasureRevision` at the last request. A node that starts counts the erasures of the last day.
    private var revision: Int = 0
    private var loggedCount: Int = 0

    mutating func follow(_ core: NodeCore, _ store: Store, log: Logger, now: Moment) {
        if revision != core.owner.erasureRevision, core.seesEveryShardServed(now: now) {
            revision = core.owner.erasureRevision
            store.removeSetAsideDatabases()
        }
        let count: Int = store.statistics().removedDatabases
        guard count > loggedCount else { return }
        loggedCount = count
        log.notice("deleted the databases that were set aside, because a user was erased", stage: .replicate)
    }
}
