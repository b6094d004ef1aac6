/// Finds the position of an element in the caller's array, by a hash of its key.
///
/// A `Dictionary` would store every key a second time, take three times the memory, and rehash all keys whenever it
/// grows. A large index is divided into parts that grow separately, so no insertion moves millions of slots.
public struct HashIndex: Sendable {
    private static let undividedMax: Int = 1 << 18

    @usableFromInline var whole = ProbingTable()
    /// Once the index is divided, one table for each value of a hash's high byte. They hold the other three bytes.
    @usableFromInline var parts: [ProbingTable] = []

    /// Makes an empty index.
    public init() {}

    /// The number of positions in the index.
    public private(set) var count: Int = 0

    /// The first position with this hash for which `isMatch` is true.
    @inlinable public func position(hash: UInt32, where isMatch: (Int) -> Bool) -> Int? {
        guard !parts.isEmpty else { return whole.position(hash: hash, where: isMatch) }
        return parts[Int(hash >> 24)].position(hash: hash << 8, where: isMatch)
    }

    /// Adds a position, which must be below 2^31 and not yet in the index.
    public mutating func insert(hash: UInt32, position: Int) {
        if whole.count == Self.undividedMax { divide() }
        changeTable(of: hash) { $0.insert(hash: $1, position: position) }
        count += 1
    }

    /// Records that the element with this hash has moved from position `old` to `new` in the caller's array.
    public mutating func move(hash: UInt32, from old: Int, to new: Int) {
        changeTable(of: hash) { $0.move(hash: $1, from: old, to: new) }
    }

    /// Removes a position if it is in the index.
    public mutating func remove(hash: UInt32, position: Int) {
        if changeTable(of: hash, { $0.remove(hash: $1, position: position) }) { count -= 1 }
    }

    private mutating func changeTable<Result>(of hash: UInt32, _ body: (inout ProbingTable, UInt32) -> Result) -> Result
    {
        parts.isEmpty ? body(&whole, hash) : body(&parts[Int(hash >> 24)], hash << 8)
    }

    private mutating func divide() {
        let slots: [ProbingTable.Slot] = exchange(&whole, with: ProbingTable()).slots
        // The parts' sizes differ, so that they do not all grow in one turn.
        parts = (0..<256).map { ProbingTable(slotCount: Self.undividedMax / 160 + 2 * $0) }
        for slot in slots where !slot.isEmpty {
            changeTable(of: slot.hash) { $0.insert(hash: $1, position: Int(slot.position)) }
        }
    }
}
