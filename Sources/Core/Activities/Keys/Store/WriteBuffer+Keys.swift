package import CarillonCoreTypes
import CarillonRows

/// Writes and recalls in a key's shard.
extension WriteBuffer {
    /// Writes, or with nil deletes, a row of a key's shard.
    package func write(_ keyState: KeyState, _ kind: StoredKind, _ key: [UInt8], _ value: [UInt8]?) {
        write(keyState.shard, kind, key, value)
    }

    /// Writes, or with nil deletes, a row that is stored under the key alone.
    package func writeKeyRow(_ keyState: KeyState, _ kind: StoredKind, _ value: [UInt8]?) {
        write(keyState.shard, keyState.row(kind, value))
    }

    /// Recalls what a subscriber's lane may still be retrying, which could otherwise alert the phone minutes later.
    package func recall(from subscriber: Subscriber, of keyState: KeyState) {
        if let offer = keyState.recall(from: subscriber) { afterWrites(keyState.shard, offer) }
    }
}
