import CarillonActivityTypes
import CarillonPrimitives

/// The keys of one owned shard.
struct ShardKeys {
    /// A forgotten key's timestamp is not kept if it is more than this many seconds ahead of the clock. Forgetting a
    /// key is thus the way to recover from a timestamp far in the future.
    private static let keptTimestampLead: Int64 = 20

    private(set) var keyStates: [KeyState] = []
    /// The highest timestamp of the keys forgotten here. A phone may still show such a key, and would drop the first
    /// state after the key is reused if it had the same timestamp.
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
