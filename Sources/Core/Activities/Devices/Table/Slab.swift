import CarillonPrimitives

/// An array whose elements keep their positions. A free position holds `blank` until it is used again.
struct Slab<Element> {
    private let blank: Element
    private var elements = PagedArray<Element>()
    private var free: [Int32] = []

    init(blank: Element) { self.blank = blank }

    /// The number of positions, including free ones.
    var count: Int { elements.count }

    subscript(slot: Int) -> Element {
        @inline(__always) _read { yield elements[slot] }
        @inline(__always) _modify { yield &elements[slot] }
    }

    mutating func add(_ element: Element) -> Int {
        let slot: Int = free.popLast().map { Int($0) } ?? count
        if slot == count { elements.append(element) } else { elements[slot] = element }
        return slot
    }

    mutating func remove(_ slot: Int) {
        elements[slot] = blank
        free.append(Int32(slot))
    }

    /// Drops the last positions, so that a large slab can be freed over many turns.
    mutating func truncate(by most: Int) {
        free = []
        for _ in 0..<min(most, count) { elements.removeLast() }
    }
}
