/// Holds one `Slot` of state per open HTTP/2 stream. A slot keeps its index, which nghttp2 stores with the stream, and
/// is reused through a free list.
///
/// The table grows by doubling up to `limit`, which therefore bounds the open streams.
public struct SlotTable<Slot> {
    /// All slots, free or taken, by index. The pointer is valid until the next `acquire`.
    public private(set) var slots: UnsafeMutablePointer<Slot>
    private(set) var capacity: Int
    private var free: [Int32]
    let limit: Int
    private let make: () -> Slot

    /// Starts with at most 16 slots; `make` supplies the state of each new one.
    public init(limit: Int, make: @escaping () -> Slot) {
        self.limit = limit
        self.make = make
        capacity = min(limit, 16)
        slots = .allocate(capacity: capacity)
        for index in 0..<capacity { (slots + index).initialize(to: make()) }
        free = (0..<Int32(capacity)).reversed()
    }

    var isEmpty: Bool { free.count == capacity }

    /// Reserves a free slot and returns its index, or nil when `limit` slots are taken.
    public mutating func acquire() -> Int? {
        if free.isEmpty { grow() }
        return free.popLast().map { Int($0) }
    }

    /// Frees the slot at `index`, which `acquire` returned, for reuse.
    public mutating func release(_ index: Int) { free.append(Int32(index)) }

    private mutating func grow() {
        let grown = min(limit, capacity * 2)
        guard grown > capacity else { return }
        let moved = UnsafeMutablePointer<Slot>.allocate(capacity: grown)
        moved.moveInitialize(from: slots, count: capacity)
        for index in capacity..<grown { (moved + index).initialize(to: make()) }
        slots.deallocate()
        slots = moved
        free.append(contentsOf: (Int32(capacity)..<Int32(grown)).reversed())
        capacity = grown
    }

    /// Frees the memory; call once, last.
    public func destroy() {
        slots.deinitialize(count: capacity)
        slots.deallocate()
    }
}

/// Encodes a `SlotTable` index as nghttp2's stream user data: the index plus one, as a pointer never dereferenced.
@inline(__always)
package func streamData(_ index: Int) -> UnsafeMutableRawPointer? { UnsafeMutableRawPointer(bitPattern: index + 1) }

@inline(__always)
package func slotIndex(_ data: UnsafeMutableRawPointer?) -> Int? { data.map { Int(bitPattern: $0) - 1 } }
