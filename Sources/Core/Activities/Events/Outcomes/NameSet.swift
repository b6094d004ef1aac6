package import Keys

/// A set of served names that may hold nearly all of them. It finds a name by its slot, without a hash.
package struct NameSet {
    /// A new name comes last, and a removal moves the last one into the gap.
    package private(set) var names: [Name] = []
    /// Where the name of each slot was last put. That may have been an earlier name with the same slot.
    private var positions: [Int32] = []

    package func contains(_ name: Name) -> Bool { position(of: name) != nil }

    mutating func insert(_ name: Name) {
        guard name.isUsed, !contains(name) else { return }
        if name.slot >= positions.count { positions += repeatElement(.max, count: name.slot + 1 - positions.count) }
        positions[name.slot] = Int32(truncatingIfNeeded: names.count)
        names.append(name)
    }

    mutating func remove(_ name: Name) {
        guard let position = position(of: name), let last = names.popLast(), last !== name else { return }
        names[position] = last
        positions[last.slot] = Int32(truncatingIfNeeded: position)
    }

    private func position(of name: Name) -> Int? {
        guard !names.isEmpty, name.slot < positions.count else { return nil }
        let position = Int(positions[name.slot])
        return position < names.count && names[position] === name ? position : nil
    }
}
