import CarillonPrimitives
import Wire

/// The rows that were written for Android starts in flight. Each is the last write of its key in its shard, which
/// `WriteBuffer` ensures by removing it on any other write.
final class ReservedRows {
    private struct Name: Hashable {
        let shard: UInt16
        private let row: RowContent
        /// The hash of the key, which is long.
        private let mark: Int

        init(_ row: RowContent, _ shard: UInt16) {
            var hasher = Hasher()
            row.withKey { hasher.combine(bytes: $0) }
            self.shard = shard
            self.row = row
            mark = hasher.finalize()
        }

        static func == (left: Self, right: Self) -> Bool {
            left.shard == right.shard && left.row.hasName(of: right.row)
        }
        func hash(into hasher: inout Hasher) { hasher.combine(mark) }
    }

    private var rows = LargeMap<Name, RowContent>()

    var count: Int { rows.count }

    func insert(_ row: RowContent, in shard: UInt16) { rows.updateValue(row, forKey: Name(row, shard)) }

    /// Removes and returns the row that has the kind and key of `row`.
    @discardableResult func remove(named row: RowContent, in shard: UInt16) -> RowContent? {
        rows.isEmpty ? nil : rows.removeValue(forKey: Name(row, shard))
    }

    func removeAll(in shards: Set<UInt16>) {
        for name in rows.all.map(\.key) where shards.contains(name.shard) { rows.removeValue(forKey: name) }
    }
}
