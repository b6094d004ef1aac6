/// Finds the position of an element in an array of the caller's, by a hash of its name.
///
/// A `Dictionary` would hold every name a second time, take three times the memory, and read and hash all names again
/// whenever it grows. This one is a table with linear probing, whose slots are a hash and a position.
public struct HashIndex: Sendable {
    @usableFromInline struct Slot: Sendable {
        @usableFromInline var hash: UInt32 = 0
        @usableFromInline var position: Int32 = -1

        @inlinable var isEmpty: Bool { position < 0 }
    }

    /// A power of two of them, of which at least a quarter are empty.
    @usableFromInline var slots: [Slot] = []
    /// How many positions it has.
    public private(set) var count = 0

    /// Makes an empty index.
    public init() {}

    /// The first position with this hash for which `isMatch` is true.
    @inlinable public func position(hash: UInt32, where isMatch: (Int) -> Bool) -> Int? {
        slot(hash: hash, where: isMatch).map { Int(slots[$0].position) }
    }

    /// Adds a position that it does not have, below 2^31.
    public mutating func insert(hash: UInt32, position: Int) {
        count += 1
        if 4 * count > 3 * slots.count { grow() }
        place(Slot(hash: hash, position: Int32(truncatingIfNeeded: position)))
    }

    /// Records that an element has moved.
    public mutating func move(hash: UInt32, from old: Int, to new: Int) {
        guard let slot = slot(hash: hash, where: { $0 == old }) else { return }
        slots[slot].position = Int32(truncatingIfNeeded: new)
    }

    /// Removes a position, if it has that.
    public mutating func remove(hash: UInt32, position: Int) {
        guard var hole = slot(hash: hash, where: { $0 == position }) else { return }
        count -= 1
        // A search ends at an empty slot, so each later slot whose search passes the hole moves into it.
        var next = (hole + 1) & mask
        while !slots[next].isEmpty {
            if (next - Int(slots[next].hash)) & mask >= (next - hole) & mask {
                slots[hole] = slots[next]
                hole = next
            }
            next = (next + 1) & mask
        }
        slots[hole] = Slot()
    }

    @inlinable var mask: Int { slots.count - 1 }

    @inlinable func slot(hash: UInt32, where isMatch: (Int) -> Bool) -> Int? {
        guard count > 0 else { return nil }
        var slot = Int(hash) & mask
        while !slots[slot].isEmpty {
            if slots[slot].hash == hash, isMatch(Int(slots[slot].position)) { return slot }
            slot = (slot + 1) & mask
        }
        return nil
    }

    private mutating func place(_ new: Slot) {
        var slot = Int(new.hash) & mask
        while !slots[slot].isEmpty { slot = (slot + 1) & mask }
        slots[slot] = new
    }

    private mutating func grow() {
        let old = slots
        slots = [Slot](repeating: Slot(), count: max(4, 2 * old.count))
        for slot in old where !slot.isEmpty { place(slot) }
    }
}
