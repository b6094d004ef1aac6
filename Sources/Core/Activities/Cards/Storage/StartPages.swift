/// Divides a `StartLedger`'s records into rows, and tracks which rows have to be written.
///
/// The first records have a row each. All later ones lie in pages. A page has two rows: its
/// device names, which are written once, and their states, which are small and rewritten.
/// The pages cover every ordinal from `firstOrdinal` to the ledger's end, in order and without gaps.
struct StartPages {
    struct Page {
        let number: UInt64
        fileprivate(set) var ordinals: Range<Int>
        fileprivate(set) var hasNewNames: Bool = false
        fileprivate var isDirty: Bool = false
    }

    static let recordsMax: Int = 256
    /// A page that was already written takes more records only while it has fewer than this, because each addition
    /// rewrites all its names.
    private static let reopenedMax: Int = 16

    private(set) var all: [Page] = []
    private var dirty: [Int] = []
    private var lastTouched: Int = 0

    /// The position in the `StartLedger` at which the pages begin; `.max` if there are none. Each record before it has
    /// its own row.
    var firstOrdinal: Int { all.first?.ordinals.lowerBound ?? .max }
    var isDirty: Bool { !dirty.isEmpty }

    mutating func load(number: UInt64, ordinals: Range<Int>) { all.append(Page(number: number, ordinals: ordinals)) }

    /// Adds the `StartLedger`'s last record to the last page, or to a new one. The caller must then call `touch` to
    /// have it written.
    mutating func append(_ ordinal: Int) {
        let hasRoom =
            all.last.map { $0.ordinals.count < ($0.hasNewNames ? Self.recordsMax : Self.reopenedMax) } ?? false
        if !hasRoom { load(number: all.last.map { $0.number &+ 1 } ?? 0, ordinals: ordinal..<ordinal) }
        let last = all.count - 1
        all[last].ordinals = all[last].ordinals.lowerBound..<ordinal + 1
        all[last].hasNewNames = true
    }

    mutating func touch(_ ordinal: Int) {
        var (low, high) = all[lastTouched].ordinals.contains(ordinal) ? (lastTouched, lastTouched) : (0, all.count - 1)
        while low < high {
            let middle = (low + high) / 2
            if all[middle].ordinals.upperBound <= ordinal { low = middle + 1 } else { high = middle }
        }
        if !all[low].isDirty { dirty.append(low) }
        all[low].isDirty = true
        lastTouched = low
    }

    mutating func touchName(_ ordinal: Int) {
        touch(ordinal)
        all[lastTouched].hasNewNames = true
    }

    mutating func takeDirty() -> [Page] {
        let taken = dirty.map { all[$0] }
        for page in dirty { all[page] = Page(number: all[page].number, ordinals: all[page].ordinals) }
        dirty = []
        return taken
    }
}
