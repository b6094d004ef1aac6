extension Array {
    /// Moves each element into `body` in order, and keeps the array's capacity. A `for` loop would copy the elements,
    /// with two atomic operations for each of their references.
    @inlinable @inline(__always) package mutating func drain(_ body: (consuming Element) -> Void) {
        if count > 1 { withUnsafeMutableBufferPointer { $0.reverse() } }
        while !isEmpty { body(removeLast()) }
    }
}
