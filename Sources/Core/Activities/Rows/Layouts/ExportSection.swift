package import Wire

/// A list of an export that may span many pages. `record` returns nil for an entry that is left out.
package struct ExportSection {
    package let id: UInt64
    package let count: Int
    /// Lists that fill a gap with their last entry are read from the end, so that no entry is missed.
    package var isReadBackward: Bool = true
    package let record: (Int) -> TransferRecord?

    package init(id: UInt64, count: Int, isReadBackward: Bool = true, record: @escaping (Int) -> TransferRecord?) {
        self.id = id
        self.count = count
        self.isReadBackward = isReadBackward
        self.record = record
    }
}
