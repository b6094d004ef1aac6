/// How much of each kind `Store.load` would return. For a large store it is estimated from a sample of the keys, so
/// that counting needs little memory even where loading does not fit.
package struct StoreCensus: Hashable, Sendable {
    package struct Tally: Hashable, Sendable {
        package var rows: Int
        /// Their size on disk.
        package var bytes: Int

        package init(rows: Int = 0, bytes: Int = 0) {
            self.rows = rows
            self.bytes = bytes
        }
    }

    package private(set) var kinds: [UInt8: Tally]

    package init(kinds: [UInt8: Tally] = [:]) { self.kinds = kinds }

    /// Whether `entry` is in a sample of one key in `rate`. All entries of a key get the same result.
    static func samples(_ entry: Entry, rate: Int) -> Bool {
        var hasher = Hasher()
        hasher.combine(bytes: entry.name)
        return hasher.finalize().isMultiple(of: rate)
    }

    /// Counts an entry that stands for `rate` of them.
    mutating func add(_ entry: Entry, rate: Int) {
        kinds[entry.kind, default: Tally()].rows += rate
        kinds[entry.kind, default: Tally()].bytes += rate * entry.bytes.count
    }
}
