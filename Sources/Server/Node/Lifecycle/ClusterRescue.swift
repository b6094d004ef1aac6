internal import CLinux
internal import CarillonCluster
package import CarillonConfiguration
internal import CarillonCoreTypes
internal import CarillonStorage
package import Codes
internal import Loops

/// Recovers a cluster that has lost its majority of voters, from the data directory of one stopped node.
package enum ClusterRescue {
    /// A summary of the data directory.
    package struct Report: Sendable, Hashable {
        /// The cluster's name.
        package let cluster: String
        /// The term of the Raft log's last entry. The directory with the highest term, then index, is the newest.
        package let term: UInt64
        /// The index of the Raft log's last entry.
        package let index: UInt64
        /// Names of the voters.
        package let voters: [String]
        /// Names of all members.
        package let members: [String]
        /// The number of shards of which the directory has a replica.
        package let replicaCount: Int
    }

    /// Reads a stopped node's data directory and returns a summary. If `isMeant`, it also makes that node the only
    /// voter; otherwise this is a dry run. Fails with `nothing-to-recover`, with `storage-locked` while the node runs,
    /// or with a disk error.
    package static func recover(_ settings: Settings, name: String, isMeant: Bool) throws(Fault) -> Report {
        guard let node = settings.node(name) else {
            throw Fault(.unknownNode, "no section [node.\(name)]", at: settings.file)
        }
        let directory = node.dataDirectory
        guard access(directory, F_OK) == 0 else { throw Fault(.nothingToRecover, "no such directory", at: directory) }
        let store = try Store.open(directory: directory, settings: StoreSettings(settings, acceptsLoss: true))
        defer { store.stop() }
        var recovery = ClusterRecovery()
        try store.load { kind, key, value in recovery.restore(kind: kind, key: key, value: value) }
        let plan = try recovery.plan()
        if isMeant { try write(plan.writes, to: store) }
        return Report(
            cluster: plan.cluster, term: plan.term, index: plan.index, voters: plan.voters, members: plan.members,
            replicaCount: plan.replicaCount)
    }

    /// Commits the rows in one transaction and closes the store.
    static func write(_ writes: [StoreWrite], to store: Store) throws(Fault) {
        let failure = Lock<Fault?>(nil)
        store.start { _, fault in
            if let fault { failure.withLock { $0 = fault } }
        }
        let rows = writes.map { RawWrite($0) }
        let isTaken = store.submit(StoreBatch(number: 1, writes: rows, isRetry: false))
        store.stop()
        if let fault = failure.withLock({ $0 }) { throw fault }
        guard isTaken else { throw Fault(.storageUnusable, "the database is not accepting writes") }
    }
}
