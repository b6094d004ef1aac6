package import CarillonKeys

/// A set of this owner's keys that stays cheap even if it holds nearly all of them, because it finds a key by its slot
/// in `KeyTable` instead of hashing it.
package struct KeySet {
    /// The members. An insertion appends, and a removal moves the last member into the gap.
    package private(set) var keyStates: [KeyState] = []
    /// The index in `keyStates` for each slot of `KeyTable`. An entry may be left over from an earlier key in that
    /// slot.
    private var positions: [Int32] = []

    package func contains(_ keyState: KeyState) -> Bool { position(of: keyState) != nil }

    mutating func insert(_ keyState: KeyState) {
        guard keyState.isUsed, !contains(keyState) else { return }
        if keyState.slot >= positions.count {
            positions += repeatElement(.max, count: keyState.slot + 1 - positions.count)
        }
        positions[keyState.slot] = Int32(truncatingIfNeeded: keyStates.count)
        keyStates.append(keyState)
    }

    mutating func remove(_ keyState: KeyState) {
        guard let position = position(of: keyState), let last = keyStates.popLast(), last !== keyState else { return }
        keyStates[position] = last
        positions[last.slot] = Int32(truncatingIfNeeded: position)
    }

    private func position(of keyState: KeyState) -> Int? {
        guard !keyStates.isEmpty, keyState.slot < positions.count else { return nil }
        let position = Int(positions[keyState.slot])
        return position < keyStates.count && keyStates[position] === keyState ? position : nil
    }
}
