internal import CarillonCluster
import CarillonOwner
import CarillonPrimitives
internal import CarillonStorage
internal import CarillonTelemetry

/// Has the store delete the databases that this node has set aside, after an erasure. They may hold the erased user,
/// but also the only copy of some shards, so that waits until the cluster serves every shard.
struct SetAsideCleanup {
    /// `OwnerCore.erasureRevision` at the last check. A node that starts counts the erasures of the last day.
    private var revision: Int = 0
    /// Whether a deletion waits for the cluster. A marker beside the databases keeps that across restarts.
    private var isPending: Bool
    private var loggedCount: Int = 0
    private let store: Store

    init(store: Store) {
        self.store = store
        isPending = store.hadMarkedSetAsideDatabases
    }

    mutating func follow(erasureRevision: Int, isEveryShardServed: () -> Bool) {
        if revision != erasureRevision {
            revision = erasureRevision
            isPending = true
            store.markSetAsideDatabases()
        }
        guard isPending, isEveryShardServed() else { return }
        isPending = false
        store.removeSetAsideDatabases()
    }

    mutating func follow(_ core: NodeCore, log: Logger, now: Moment) {
        follow(erasureRevision: core.owner.erasureRevision) { core.seesEveryShardServed(now: now) }
        let count: Int = store.statistics().removedDatabases
        guard count > loggedCount else { return }
        loggedCount = count
        log.notice("deleted the databases that were set aside, because a user was erased", stage: .replicate)
    }
}
