package import CarillonCoreTypes
import Wire

/// Collects a node's shards while its stored rows are read, before the node's identity is known.
package struct LoadedShards {
    let shards: [HeldShard]
    let sizes: ReplicaSizes
    /// The stored rows that are corrupt.
    private(set) var spoilt: [(shard: HeldShard, kind: StoredKind, key: [UInt8])] = []

    /// Makes shards that are all empty.
    package init() {
        let sizes = ReplicaSizes()
        shards = (0...Shard.registry).map { HeldShard(number: $0, sizes: sizes) }
        self.sizes = sizes
    }

    /// Loads a stored shard row or shard state, each once and in any order. Returns false if the row is neither, or is
    /// corrupt.
    package mutating func restore(kind: StoredKind, key: [UInt8], value: [UInt8]) -> Bool {
        guard kind == .shardState || kind.isInShardTable, let number = StoredShard.shard(ofKey: key) else {
            return false
        }
        let shard = shards[Int(number)]
        if kind == .shardState {
            if key == StoredShard.key(shard: number),
                let promised = StoredShard.readState(value, key: key, into: &shard.table)
            {
                shard.promised = promised
                return true
            }
        } else if let row = StoredShard.row(kind: kind, key: key, value: value) {
            shard.table.load(row)
            shard.table.watermark = max(shard.table.watermark, row.version)
            return true
        }
        spoilt.append((shard, kind, key))
        return false
    }
}
