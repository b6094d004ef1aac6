import CarillonActivityTypes
import CarillonPrimitives

/// The keys of one owned shard.
struct ShardKeys {
    /// A forgotten key's last timestamp counts for `forgottenTimestamp` only if it is at most this many seconds ahead
    /// of the clock. Forgetting a key is thus the way to recover from a timestamp far in the future.
    private static let keptTimestampLead: Int64 = 20

    private(set) var keyStates: [KeyState] = []
    /// The highest timestamp of the shard's forgotten keys. New keys continue above it, because a phone may still show
    /// a forgotten key, and would drop a state for the reused name that has the same timestamp.
    private var forgottenTimestamp: Int64 = 0

    /// Lists a new key, whose timestamps continue after those of the forgotten keys.
    mutating func add(_ keyState: KeyState) {
        keyState.timestamps.resume(after: forgottenTimestamp)
        keyState.position = Int32(truncatingIfNeeded: keyStates.count)
        keyStates.append(keyState)
    }

    mutating func forget(_ keyState: KeyState, now: Moment) {
        let timestamp: Int64 = keyState.timestamps.last
        if timestamp <= now.wallSeconds + Self.keptTimestampLead {
            forgottenTimestamp = max(forgottenTimestamp, timestamp)
        }
        guard let last = keyStates.popLast(), last !== keyState else { return }
        keyStates[Int(keyState.position)] = last
        last.position = keyState.position
    }
}
