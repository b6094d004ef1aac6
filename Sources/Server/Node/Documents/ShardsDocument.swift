internal import LiveActivity

/// The owner and the replicas of each shard, as one node knows them: the JSON object behind `carillon shards`.
struct ShardsDocument {
    /// A shard's state on the reporting node.
    enum State: String {
        /// This node owns the shard and serves it.
        case active
        /// This node owns the shard, but its failover, handoff or recovery from data loss is still in progress.
        case opening
        /// This node owns the shard, but too few of its other replicas have responded for the failover to proceed.
        case waiting
        /// This node owns the shard, but may not serve it until the coordinator assigns the shard anew, with a higher
        /// `ShardEntry.epoch`.
        case closed
        /// Another node owns the shard. This node has a replica on which a new owner may rely in a failover.
        case replica = "copy"
        /// Another node owns the shard. This node has a replica on which a new owner may not rely yet.
        case behind
        /// This node has no replica.
        case elsewhere
    }

    struct Row {
        let shard: UInt16
        let epoch: UInt64
        /// The owner's node name. The owner is also the first of `replicas`.
        let owner: String
        let replicas: [String]
        let state: State
    }

    /// The name of the reporting node.
    let node: String
    /// Whether the cluster has been bootstrapped, and so has the hash seed that maps keys to shards.
    let seedIsKnown: Bool
    let rows: [Row]
    /// The shards that no node can serve; nil unless this node is the coordinator, which alone knows them.
    let stuck: [StuckGroup]?

    /// Returns the document as JSON. `keyShard` is the shard of the key that the query named, if any.
    func bytes(keyShard: UInt16?) -> [UInt8] {
        var json = JSONWriter()
        json.beginObject()
        json.member("node", node)
        json.member("seed_known", seedIsKnown)
        if let row = keyShard.flatMap({ shard in rows.first { $0.shard == shard } }) {
            json.name("key")
            Self.write(row, &json)
        }
        json.name("shards")
        json.beginArray()
        for row in rows { Self.write(row, &json) }
        json.endArray()
        if let stuck {
            json.name("stuck")
            json.beginArray()
            for group in stuck { group.write(&json) }
            json.endArray()
        }
        json.endObject()
        return json.bytes
    }

    private static func write(_ row: Row, _ json: inout JSONWriter) {
        json.beginObject()
        json.member("shard", Int64(row.shard))
        json.member("epoch", Int64(clamping: row.epoch))
        json.member("owner", row.owner)
        json.name("replicas")
        json.beginArray()
        for name in row.replicas { json.string(name) }
        json.endArray()
        json.member("state", row.state.rawValue)
        json.endObject()
    }
}
