import CarillonPrimitives
import Wire

/// A table's rows as they were at one version, to be read in slices while the table changes.
///
/// Taking one copies nothing. The table reports each position before it overwrites it, and the snapshot keeps the
/// former row if it has not read that far.
final class TableSnapshot {
    private let count: Int
    /// Rows up to this version are skipped; nil to read all.
    private let after: ShardVersion?
    private var next: Int = 0
    private var overwritten: [Int: ShardTable.Row] = [:]
    /// The table's rows once it has been emptied.
    private var abandoned: ShardTable.Rows?

    init(count: Int, after: ShardVersion?) {
        self.count = count
        self.after = after
    }

    var isRead: Bool { next == count }

    func preserve(_ row: ShardTable.Row, at position: Int) {
        if (next..<count).contains(position), overwritten[position] == nil { overwritten[position] = row }
    }

    func preserveAll(_ rows: ShardTable.Rows) { abandoned = rows }

    /// The next rows, which are none if `positionsMax` rows in a row are skipped. `current` are the table's rows.
    func read(from current: ShardTable.Rows, bytesMax: Int, positionsMax: Int) -> (rows: [ShardRow], byteCount: Int) {
        let source: ShardTable.Rows = abandoned ?? current
        let end: Int = min(count, next + positionsMax)
        var rows: [ShardRow] = []
        var byteCount: Int = 0
        while next < end {
            let former: ShardTable.Row? = overwritten.isEmpty ? nil : overwritten[next]
            // Only the version is read first, since copying a row touches its bytes.
            if isWanted(former?.version ?? source[next].version) {
                let row: ShardTable.Row = former ?? source[next]
                if byteCount > 0, byteCount + row.byteCount > bytesMax { break }
                rows.append(row.traveling)
                byteCount += row.byteCount
            }
            if former != nil { overwritten[next] = nil }
            next += 1
        }
        return (rows, byteCount)
    }

    private func isWanted(_ version: ShardVersion) -> Bool { after.map { version > $0 } ?? true }
}
