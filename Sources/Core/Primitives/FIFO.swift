/// A first-in, first-out queue that does not move its elements on every removal. It is inlinable, because several
/// modules use it for every event.
public struct FIFO<Element> {
    @usableFromInline var items: [Element] = []
    @usableFromInline var head = 0

    /// Makes an empty queue.
    @inlinable public init() {}

    /// Elements in the queue.
    @inlinable public var count: Int { items.count - head }
    /// Whether the queue is empty.
    @inlinable public var isEmpty: Bool { head == items.count }
    /// The oldest element.
    @inlinable public var first: Element? { head < items.count ? items[head] : nil }
    /// The elements, the oldest first.
    @inlinable public var all: ArraySlice<Element> { items[head...] }

    /// Adds an element at the end.
    @inlinable public mutating func append(_ element: consuming Element) {
        items.append(element)
    }

    /// Takes the oldest element out; nil when there is none.
    @inlinable @discardableResult
    public mutating func removeFirst() -> Element? {
        guard head < items.count else { return nil }
        let element = items[head]
        head += 1
        // Removed elements stay in `items` until they are half of it, so compacting costs one move each on average.
        if head == items.count {
            items.removeAll(keepingCapacity: items.count < 4096)
            head = 0
        } else if head >= 64, head * 2 >= items.count {
            items.removeFirst(head)
            head = 0
        }
        return element
    }
}

extension FIFO: Sendable where Element: Sendable {}
