package import CoreTypes
import Rows

/// Writes and recalls in a key's shard.
extension WriteBuffer {
    /// Writes, or with nil deletes, a row of a name's shard.
    package func write(_ name: Name, _ kind: StoredKind, _ key: [UInt8], _ value: [UInt8]?) {
        write(name.shard, kind, key, value)
    }

    /// Writes, or with nil deletes, a row whose key is the name.
    package func writeNamed(_ name: Name, _ kind: StoredKind, _ value: [UInt8]?) {
        write(name.shard, name.row(kind, value))
    }

    /// Takes back what a follower's lane may still be retrying, which could otherwise ring minutes later.
    package func recall(from follower: Follower, of name: Name) {
        if let offer = name.recall(from: follower) { afterWrites(name.shard, offer) }
    }
}
