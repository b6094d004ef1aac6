internal import CLinux
internal import Cluster
public import Codes
public import Configuration
internal import Loops
internal import Storage

/// Lets a cluster whose voters are lost for the most part go on from the data directory of one node, which must not
/// run.
public enum ClusterRescue {
    /// What the directory knows.
    public struct Report: Sendable, Hashable {
        /// The cluster's name.
        public let cluster: String
        /// Term of the log's last entry: of several directories, the one with the highest term and then index knows
        /// most.
        public let term: UInt64
        /// Index of the log's last entry.
        public let index: UInt64
        /// Names of those that voted.
        public let voters: [String]
        /// Names of all members.
        public let members: [String]
        /// Shards of which the directory has a copy.
        public let copies: Int
    }

    /// Reads the directory of a node and, when `isMeant`, makes it the only voter. Fails with `nothing-to-recover`,
    /// `storage-locked` while the node runs, or what the disk says.
    public static func recover(_ settings: Settings, name: String, isMeant: Bool) throws(Fault) -> Report {
        guard let node = settings.node(name) else {
            throw Fault(.unknownNode, "no section [node.\(name)]", at: settings.file)
        }
        let directory = node.dataDirectory
        guard access(directory, F_OK) == 0 else { throw Fault(.nothingToRecover, "it does not exist", at: directory) }
        let store = try Store.open(directory: directory, settings: StoreSettings(settings, acceptsLoss: true))
        defer { store.stop() }
        var recovery = ClusterRecovery()
        try store.load { kind, key, value in recovery.restore(kind: kind, key: key, value: value) }
        let plan = try recovery.plan()
        if isMeant { try write(plan.writes, to: store) }
        return Report(
            cluster: plan.cluster, term: plan.term, index: plan.index, voters: plan.voters, members: plan.members,
            copies: plan.copies)
    }

    private static func write(_ writes: [StoreWrite], to store: Store) throws(Fault) {
        let failure = Lock<Fault?>(nil)
        store.start { _, fault in
            if let fault { failure.withLock { $0 = fault } }
        }
        let rows = writes.map { RawWrite($0) }
        let isTaken = store.submit(StoreBatch(number: 1, writes: rows, isRetry: false))
        store.stop()
        if let fault = failure.withLock({ $0 }) { throw fault }
        guard isTaken else { throw Fault(.storageUnusable, "the store takes nothing") }
    }
}
