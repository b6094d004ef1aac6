package import Wire

/// A list of an export that may span many pages. `record` returns nil for an entry that is left out.
package struct ExportSection {
    package let id: UInt64
    package let count: Int
    /// Lists that remove an entry by moving their last one into its slot are read from the end, so that none is missed.
    package var isReadBackward: Bool = true
    package let record: (Int) -> TransferRecord?

    package init(id: UInt64, count: Int, isReadBackward: Bool = true, record: @escaping (Int) -> TransferRecord?) {
        self.id = id
        self.count = count
        self.isReadBackward = isReadBackward
        self.record = record
    }
}
