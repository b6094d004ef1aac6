/// A fast dictionary whose keys are numbers that this process assigns, such as key handles.
///
/// It hashes with two multiplications and keeps each key beside its value, where `Dictionary` runs SipHash and reads
/// three places in memory. Do not use it for keys that a client can choose, because they could be made to collide.
public struct NumberMap<Value> {
    @usableFromInline struct Slot {
        @usableFromInline var key: UInt64 = 0
        @usableFromInline var value: Value?

        @inlinable init() {}
        @inlinable var isEmpty: Bool { value == nil }
    }

    /// A table with linear probing. Its size is a power of two, and at least a quarter of it is empty.
    @usableFromInline var slots = ContiguousArray(repeating: Slot(), count: 4)
    @usableFromInline var used = 0

    /// Makes an empty map.
    @inlinable public init() {}

    /// How many keys have a value.
    @inlinable public var count: Int { used }
    /// Whether the map has no entries.
    @inlinable public var isEmpty: Bool { used == 0 }

    /// Every key with its value, in no order.
    @inlinable public var all: some Sequence<(key: UInt64, value: Value)> {
        slots.lazy.compactMap { slot in slot.value.map { (slot.key, $0) } }
    }

    /// The value of a key.
    @inlinable public subscript(key: UInt64) -> Value? { slots[index(of: key)].value }

    /// Adds or replaces the value of a key.
    @inlinable public mutating func set(_ value: consuming Value, for key: UInt64) {
        if 4 * used >= 3 * slots.count { grow() }
        let index = index(of: key)
        if slots[index].isEmpty { used += 1 }
        slots[index].key = key
        slots[index].value = value
    }

    /// Removes and returns the value of a key.
    @inlinable @discardableResult public mutating func remove(_ key: UInt64) -> Value? {
        var hole = index(of: key)
        guard let value = slots[hole].value.take() else { return nil }
        used -= 1
        // A search ends at an empty slot, so each later slot whose search passes the hole moves into it.
        var next = (hole + 1) & mask
        while !slots[next].isEmpty {
            if (next - home(of: slots[next].key)) & mask >= (next - hole) & mask {
                slots.swapAt(hole, next)
                hole = next
            }
            next = (next + 1) & mask
        }
        return value
    }

    @inlinable var mask: Int { slots.count - 1 }

    @inlinable func home(of key: UInt64) -> Int {
        let mixed = key &* 0x9e37_79b9_7f4a_7c15
        return Int(truncatingIfNeeded: ((mixed ^ mixed >> 32) &* 0xbf58_476d_1ce4_e5b9) &>> mask.leadingZeroBitCount)
    }

    /// The slot that has the key, or else the empty one where it belongs.
    @inlinable func index(of key: UInt64) -> Int {
        var index = home(of: key)
        while !slots[index].isEmpty, slots[index].key != key { index = (index + 1) & mask }
        return index
    }

    @inlinable mutating func grow() {
        let old = slots
        slots = ContiguousArray(repeating: Slot(), count: 2 * old.count)
        for slot in old where !slot.isEmpty { slots[index(of: slot.key)] = slot }
    }
}

extension NumberMap.Slot: Sendable where Value: Sendable {}
extension NumberMap: Sendable where Value: Sendable {}
