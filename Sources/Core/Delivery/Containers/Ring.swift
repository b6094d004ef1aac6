/// Keeps the most recent elements up to a fixed count. Memory grows only as elements arrive.
public struct Ring<Element> {
    @usableFromInline let capacity: Int
    @usableFromInline var elements: [Element] = []
    @usableFromInline var oldest: Int = 0

    /// Creates an empty ring.
    @inlinable public init(capacity: Int) { self.capacity = Swift.max(1, capacity) }

    /// Adds an element. If the ring is full, it replaces the oldest.
    @inlinable public mutating func append(_ element: consuming Element) {
        guard elements.count == capacity else { return elements.append(element) }
        elements[oldest] = element
        oldest = oldest + 1 == capacity ? 0 : oldest + 1
    }
}

extension Ring: RandomAccessCollection {
    /// The position of the oldest element.
    @inlinable public var startIndex: Int { 0 }
    /// The position after the newest element.
    @inlinable public var endIndex: Int { elements.count }

    /// The element at a position, counted from the oldest.
    @inlinable public subscript(position: Int) -> Element {
        elements[oldest + position - (oldest + position < capacity ? 0 : capacity)]
    }
}

extension Ring: Sendable where Element: Sendable {}
