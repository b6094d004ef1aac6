/// A binary heap of table slots by a key, such as a time, in which a slot can be moved and taken out in O(log n).
///
/// The position of each slot is kept in an array that the caller passes in. Several heaps over one table can share that
/// array, because a slot is in at most one of them at a time. Ties are broken by `order`, so the result does not depend
/// on the order of insertion.
struct SlotHeap<Key: Comparable & Sendable>: Sendable {
    struct Node: Sendable {
        var key: Key
        var order: UInt64
        var slot: Int32

        @inline(__always)
        func isBefore(_ other: Node) -> Bool {
            key != other.key ? key < other.key : order < other.order
        }
    }

    private(set) var nodes: [Node] = []

    var isEmpty: Bool { nodes.isEmpty }
    var count: Int { nodes.count }
    var first: Node? { nodes.first }

    /// Puts a slot in, which must be in no heap.
    mutating func insert(_ slot: Int, key: Key, order: UInt64, positions: inout [Int32]) {
        precondition(positions[slot] == HeapPosition.nowhere, "slot \(slot) is in a heap already")
        nodes.append(Node(key: key, order: order, slot: Int32(slot)))
        positions[slot] = Int32(nodes.count - 1)
        siftUp(nodes.count - 1, &positions)
    }

    /// The value by which a slot is sorted, such as its due time; nil if the slot is in no heap.
    func key(of slot: Int, positions: [Int32]) -> Key? {
        positions[slot] == HeapPosition.nowhere ? nil : nodes[Int(positions[slot])].key
    }

    /// Takes out a slot, which must be in this heap.
    mutating func remove(_ slot: Int, positions: inout [Int32]) {
        let index = Int(positions[slot])
        precondition(index >= 0 && index < nodes.count && nodes[index].slot == slot, "slot \(slot) is not in this heap")
        positions[slot] = HeapPosition.nowhere
        let last = nodes.removeLast()
        guard index < nodes.count else { return }
        nodes[index] = last
        positions[Int(last.slot)] = Int32(index)
        siftUp(index, &positions)
        siftDown(Int(positions[Int(last.slot)]), &positions)
    }

    // `siftUp` and `siftDown` use unsafe buffers, because a copy-on-write check costs more than the write itself.

    private mutating func siftUp(_ start: Int, _ positions: inout [Int32]) {
        nodes.withUnsafeMutableBufferPointer { nodes in
            positions.withUnsafeMutableBufferPointer { positions in
                var index = start
                let node = nodes[index]
                while index > 0 {
                    let parent = (index - 1) / 2
                    guard node.isBefore(nodes[parent]) else { break }
                    Self.place(nodes[parent], at: index, nodes, positions)
                    index = parent
                }
                Self.place(node, at: index, nodes, positions)
            }
        }
    }

    private mutating func siftDown(_ start: Int, _ positions: inout [Int32]) {
        nodes.withUnsafeMutableBufferPointer { nodes in
            positions.withUnsafeMutableBufferPointer { positions in
                var index = start
                let node = nodes[index]
                while true {
                    var child = 2 * index + 1
                    guard child < nodes.count else { break }
                    if child + 1 < nodes.count, nodes[child + 1].isBefore(nodes[child]) { child += 1 }
                    guard nodes[child].isBefore(node) else { break }
                    Self.place(nodes[child], at: index, nodes, positions)
                    index = child
                }
                Self.place(node, at: index, nodes, positions)
            }
        }
    }

    @inline(__always)
    private static func place(
        _ node: Node, at index: Int, _ nodes: UnsafeMutableBufferPointer<Node>,
        _ positions: UnsafeMutableBufferPointer<Int32>
    ) {
        precondition(index < nodes.count && node.slot < positions.count, "heap and table do not fit together")
        nodes[index] = node
        positions[Int(node.slot)] = Int32(index)
    }
}

/// The special value among the `positions` of a `SlotHeap`.
enum HeapPosition {
    /// Position of a slot that is in no heap.
    static let nowhere: Int32 = -1
}
