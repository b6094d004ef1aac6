package import CarillonActivityTypes
package import CarillonKeys
package import CarillonPrimitives

/// A state that was refused or has expired, and so will not reach its devices.
package struct Miss: Sendable {
    var sequence: UInt64
    package var outcome: EventOutcome
    var at: WallTime
    /// Whether APNs accepted the state for other devices. This is not stored, so a new owner does not know it.
    package var isPartial = false
}

/// The keys whose last state has reached nobody or not everybody, so that the status need not scan all keys.
package struct Misses {
    /// How long a miss counts as recent. It needs a time limit, because no later event clears a refused end.
    private static let recentMilliseconds: Int64 = 900_000
    /// The maximum number of misses that one query examines.
    private static let scanMax = 20_000

    /// Activities whose last state found no token.
    package private(set) var tokenless = KeySet()
    private var byKey = LargeMap<KeyState, Miss>()
    /// The key that got a miss most recently.
    private var latest: KeyState?

    var count: Int { byKey.count }

    package subscript(keyState: KeyState) -> Miss? { byKey[keyState] }

    /// The keys with a miss in the last 15 minutes, in no order. At most `scanMax` misses are examined.
    package func recent(now: Moment) -> [KeyState] {
        let since = now.wall - Self.recentMilliseconds
        let found = byKey.sample(Self.scanMax).filter { $0.value.at > since }.map(\.key)
        // The sample may hold only old misses, so fall back to the latest one.
        guard found.isEmpty, let latest, let miss = byKey[latest], miss.at > since else { return found }
        return [latest]
    }

    mutating func add(_ miss: Miss, of keyState: KeyState) {
        byKey.updateValue(miss, forKey: keyState)
        latest = keyState
    }

    mutating func backdate(_ keyState: KeyState, to milliseconds: WallTime) {
        byKey.change(keyState) { $0.at = milliseconds }
    }

    /// Updates the sequence in the key's miss after its event was given a new one, along with a fresh timestamp.
    mutating func renumber(_ former: UInt64, to sequence: UInt64, of keyState: KeyState) {
        if byKey[keyState]?.sequence == former { byKey.change(keyState) { $0.sequence = sequence } }
    }

    /// Drops the key's miss, unless it is of a later version than `sequence`.
    mutating func clear(_ keyState: KeyState, upTo sequence: UInt64) {
        guard let miss = byKey[keyState], miss.sequence <= sequence else { return }
        // Delivering the same state to a new token does not help the devices that missed it.
        if miss.isPartial, miss.sequence == sequence { return }
        byKey.removeValue(forKey: keyState)
    }

    mutating func markTokenless(_ keyState: KeyState) {
        clear(keyState, upTo: .max)
        tokenless.insert(keyState)
    }

    mutating func unmarkTokenless(_ keyState: KeyState) { tokenless.remove(keyState) }

    mutating func remove(_ keyState: KeyState) {
        byKey.removeValue(forKey: keyState)
        unmarkTokenless(keyState)
    }
}
