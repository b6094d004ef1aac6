package import Wire

/// One list of records in an export, which may span many pages. `record` returns the entry at an index, or nil if that
/// entry is left out.
package struct ExportSection {
    package let id: UInt64
    package let count: Int
    /// Whether the export reads the list from its end. A list that removes an entry by moving its last one into the gap
    /// must be read that way, or an entry could be missed.
    package var isReadBackward: Bool = true
    package let record: (Int) -> TransferRecord?

    package init(id: UInt64, count: Int, isReadBackward: Bool = true, record: @escaping (Int) -> TransferRecord?) {
        self.id = id
        self.count = count
        self.isReadBackward = isReadBackward
        self.record = record
    }
}
