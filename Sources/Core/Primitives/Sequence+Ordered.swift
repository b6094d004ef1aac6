extension Sequence {
    /// Returns what `sorted(by:)` returns, but compiles faster: the optimizer generates a whole merge sort for each
    /// call of `sorted(by:)`, while all callers share this one. Each comparison costs an indirect call, so keep
    /// `sorted(by:)` on hot paths.
    @inlinable
    public func ordered(by isBefore: (Element, Element) -> Bool) -> [Element] {
        let elements = Array(self)
        guard elements.count > 1 else { return elements }
        return sortedIndices(count: elements.count) { isBefore(elements[$0], elements[$1]) }.map { elements[$0] }
    }
}

/// The attributes keep the optimizer from copying the sort into callers.
@usableFromInline @inline(never) @_semantics("optimize.no.crossmodule")
func sortedIndices(count: Int, by isBefore: (Int, Int) -> Bool) -> [Int] { (0..<count).sorted(by: isBefore) }
