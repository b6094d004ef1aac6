/// A part of a `HashIndex`: a hash table with linear probing, whose slots hold only a hash and a position.
@usableFromInline struct ProbingTable: Sendable {
    @usableFromInline struct Slot: Sendable {
        @usableFromInline var hash: UInt32 = 0
        @usableFromInline var position: Int32 = -1

        @inlinable var isEmpty: Bool { position < 0 }
    }

    /// The hash table. At least a quarter of its slots are empty, so every search ends.
    @usableFromInline var slots: [Slot]
    /// The number of positions in the index.
    @usableFromInline private(set) var count: Int = 0

    init(slotCount: Int = 0) { slots = Array(repeating: Slot(), count: slotCount) }

    /// The first position with this hash for which `isMatch` is true.
    @inlinable func position(hash: UInt32, where isMatch: (Int) -> Bool) -> Int? {
        slot(hash: hash, where: isMatch).map { Int(slots[$0].position) }
    }

    /// Adds a position, which must be below 2^31 and not yet in the index.
    mutating func insert(hash: UInt32, position: Int) {
        count += 1
        if 4 * count > 3 * slots.count { grow() }
        place(Slot(hash: hash, position: Int32(truncatingIfNeeded: position)))
    }

    /// Records that the element with this hash has moved from position `old` to `new` in the caller's array.
    mutating func move(hash: UInt32, from old: Int, to new: Int) {
        guard let slot = slot(hash: hash, where: { $0 == old }) else { return }
        slots[slot].position = Int32(truncatingIfNeeded: new)
    }

    /// Removes a position and returns true, if it is in the index.
    mutating func remove(hash: UInt32, position: Int) -> Bool {
        guard var hole = slot(hash: hash, where: { $0 == position }) else { return false }
        count -= 1
        // A search ends at an empty slot, so each later slot whose search passes the hole moves into it.
        var next = slot(after: hole)
        while !slots[next].isEmpty {
            if steps(from: home(of: slots[next].hash), to: next) >= steps(from: hole, to: next) {
                slots[hole] = slots[next]
                hole = next
            }
            next = slot(after: next)
        }
        slots[hole] = Slot()
        return true
    }

    /// The slot at which the search for a hash starts. It depends on the high bits, so slots keep their order when the
    /// table grows, which makes it cheap enough to grow by only a quarter each time.
    @inlinable func home(of hash: UInt32) -> Int { Int((UInt64(hash) &* UInt64(slots.count)) >> 32) }
    @inlinable func slot(after slot: Int) -> Int { slot + 1 == slots.count ? 0 : slot + 1 }
    private func steps(from: Int, to: Int) -> Int { to >= from ? to - from : to + slots.count - from }

    @inlinable func slot(hash: UInt32, where isMatch: (Int) -> Bool) -> Int? {
        guard count > 0 else { return nil }
        var slot = home(of: hash)
        while !slots[slot].isEmpty {
            if slots[slot].hash == hash, isMatch(Int(slots[slot].position)) { return slot }
            slot = self.slot(after: slot)
        }
        return nil
    }

    private mutating func place(_ new: Slot) {
        var slot = home(of: new.hash)
        while !slots[slot].isEmpty { slot = self.slot(after: slot) }
        slots[slot] = new
    }

    private mutating func grow() {
        let old = slots
        slots = [Slot](repeating: Slot(), count: old.count + old.count / 4 + 4)
        for slot in old where !slot.isEmpty { place(slot) }
    }
}
