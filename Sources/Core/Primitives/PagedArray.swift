/// An array that may reach millions of elements without holding up a turn, because growing moves at most one page.
public struct PagedArray<Element>: RandomAccessCollection, MutableCollection {
    @inlinable static var pageSize: Int { 1 << 16 }

    /// The first page, which is all that a small array allocates.
    @usableFromInline var head: [Element] = []
    /// The further pages. Every page but the last is full, and none of these is empty.
    @usableFromInline var tail: [[Element]] = []
    @usableFromInline var size: Int = 0

    /// Creates an empty array.
    @inlinable public init() {}

    /// Always 0.
    @inlinable public var startIndex: Int { 0 }
    /// The number of elements.
    @inlinable public var endIndex: Int { size }

    /// The element at a position below `count`.
    @inlinable public subscript(position: Int) -> Element {
        @inline(__always) _read {
            if position < Self.pageSize {
                yield head[position]
            } else {
                yield tail[position / Self.pageSize - 1][position % Self.pageSize]
            }
        }
        @inline(__always) _modify {
            if position < Self.pageSize {
                yield &head[position]
            } else {
                yield &tail[position / Self.pageSize - 1][position % Self.pageSize]
            }
        }
    }

    /// Adds an element at the end.
    @inlinable public mutating func append(_ element: Element) {
        defer { size += 1 }
        guard size >= Self.pageSize else {
            // Doubling thousands of small arrays would waste a third of their capacity.
            if size == head.capacity, size < 4_096 { head.reserveCapacity(size + size / 8 + 4) }
            return head.append(element)
        }
        if size % Self.pageSize == 0 {
            tail.append([])
            tail[tail.count - 1].reserveCapacity(Self.pageSize)
        }
        tail[tail.count - 1].append(element)
    }

    /// Removes and returns the last element, which must exist.
    @discardableResult @inlinable public mutating func removeLast() -> Element {
        size -= 1
        guard !tail.isEmpty else { return head.removeLast() }
        defer { if size % Self.pageSize == 0 { tail.removeLast() } }
        return tail[tail.count - 1].removeLast()
    }
}

extension PagedArray: Sendable where Element: Sendable {}
