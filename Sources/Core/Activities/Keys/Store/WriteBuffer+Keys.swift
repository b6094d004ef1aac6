package import CarillonCoreTypes
import CarillonRows

/// Shortcuts that write rows, and recall offers, in the shard of a `KeyState`.
extension WriteBuffer {
    /// Writes, or with nil deletes, a row of a key's shard.
    package func write(_ keyState: KeyState, _ kind: StoredKind, _ key: [UInt8], _ value: [UInt8]?) {
        write(keyState.shard, kind, key, value)
    }

    /// Writes a row of this `kind` whose row key is just the key's name. A nil `value` deletes it.
    package func writeKeyRow(_ keyState: KeyState, _ kind: StoredKind, _ value: [UInt8]?) {
        write(keyState.shard, keyState.row(kind, value))
    }

    /// Recalls the key's offer from a subscriber's lane, if it has one. The lane could otherwise retry it and alert the
    /// phone minutes later.
    package func recall(from subscriber: Subscriber, of keyState: KeyState) {
        if let offer = keyState.recall(from: subscriber) { afterWrites(keyState.shard, offer) }
    }
}
