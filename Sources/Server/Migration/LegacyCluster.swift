import CarillonCoreTypes
import CarillonStorage
import Codes
import Wire

/// The newest data among the directories of a 0.1 cluster.
///
/// Each shard comes whole from its most advanced replica, as in a failover. Merging single rows would bring back what
/// a lagging replica has not yet deleted.
struct LegacyCluster {
    struct Row {
        var kind: StoredKind
        var key: [UInt8]
        var value: [UInt8]
    }

    private struct Replica {
        var isComplete: Bool = false
        var newest: ShardVersion = .zero
        var rows: [Row] = []

        var rank: (Int, ShardVersion) { (isComplete ? 1 : 0, newest) }
    }

    private(set) var log = LegacyLog()
    private var shards: [UInt16: Replica] = [:]
    private var nodes: Set<NodeID> = []
    private var clusterID: ArraySlice<UInt8>?

    var rows: some Sequence<Row> { shards.values.lazy.flatMap(\.rows) }
    /// The names of the 0.1 cluster's nodes whose data directories were not passed to `add`.
    var missingNodes: [String] { log.members.filter { !nodes.contains($0.key) }.map(\.value).sorted() }

    mutating func add(_ directory: LegacyDirectory) throws(Fault) {
        var stored: [StoredKind?: [[UInt8]: [UInt8]]] = [:]
        try directory.read { kind, key, value in stored[StoredKind(rawValue: kind), default: [:]][key] = value }
        if let id = stored[.charter]?.values.first?.prefix(17) {
            guard id == clusterID ?? id else {
                throw Fault(.migrationRefused, "the directories are from different clusters", at: directory.path)
            }
            clusterID = id
        }
        if let identity = stored[.node]?.values.first, let id = NodeID(bytes: identity.dropFirst().prefix(16)) {
            nodes.insert(id)
        }
        guard let own = LegacyLog(snapshot: stored[.logSnapshot]?[[1]], entries: stored[.logEntry] ?? [:]),
            let replicas = Self.replicas(in: stored)
        else { throw Fault(.migrationRefused, "the database has a corrupt row", at: directory.path) }
        if own.last > log.last { log = own }
        shards.merge(replicas) { $0.rank < $1.rank ? $1 : $0 }
    }

    /// Groups the rows by shard; returns nil if one is corrupt. A row's key begins with its shard. Its value begins
    /// with its version and a byte that is 0 for a tombstone.
    private static func replicas(in stored: [StoredKind?: [[UInt8]: [UInt8]]]) -> [UInt16: Replica]? {
        var replicas: [UInt16: Replica] = [:]
        for case let (kind?, rows) in stored where kind.isInShardTable || kind == .shardState {
            for (key, value) in rows {
                let shard: UInt16 = key.prefix(2).reduce(0) { $0 << 8 | UInt16($1) }
                var replica = replicas.removeValue(forKey: shard) ?? Replica()
                let isValid = Coder.decode(value) { coder in
                    if kind == .shardState { coder.skip(9) }
                    replica.newest = max(replica.newest, ShardVersion(epoch: coder.read(), count: coder.read()))
                    if kind == .shardState {
                        coder.skip(32)
                        replica.isComplete = coder.byte() == 1
                    } else if coder.byte() != 0 {
                        var row = Row(kind: kind, key: Array(key.dropFirst(2)), value: [])
                        coder.rest(&row.value)
                        replica.rows.append(row)
                    }
                }
                guard isValid else { return nil }
                replicas[shard] = replica
            }
        }
        return replicas
    }
}
