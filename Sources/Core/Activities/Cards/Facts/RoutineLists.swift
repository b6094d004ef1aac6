import CarillonPrimitives

/// What each phone's latest unstored list of cards (see `CardLayer.isRoutine`) says about one activity, indexed by the
/// position of its `CardRecord`. It is kept only in memory, in eight bytes for each record.
struct RoutineLists {
    /// By how much a list's date can be wrong.
    static let datingMilliseconds: Int64 = 2_000

    struct Entry: Equatable {
        /// When the phone sent the list.
        let reportedAt: WallTime
        /// The generation of the activity's card in the list; 0 if the list lacks the card.
        let generation: UInt16
        /// Whether the list says that the card is running. False if it lacks the card or gives no status.
        let isRunning: Bool

        /// A list is dated on arrival, and one that another node relays can be overtaken. Its older card shows that.
        func precedes(_ other: Entry) -> Bool {
            reportedAt < other.reportedAt + (generation < other.generation ? datingMilliseconds : 0)
        }
    }

    /// Each word packs the time, a bit for `isRunning` and the generation; 0 for a record without a list.
    private var words: [UInt64] = []

    var isEmpty: Bool { words.isEmpty }

    subscript(ordinal: Int) -> Entry? {
        guard ordinal < words.count, case let word = words[ordinal], word != 0 else { return nil }
        return Entry(
            reportedAt: WallTime(milliseconds: Int64(word >> 17)), generation: UInt16(truncatingIfNeeded: word),
            isRunning: word >> 16 & 1 == 1)
    }

    mutating func remove(at ordinal: Int) { words[ordinal] = 0 }

    mutating func set(_ entry: Entry, at ordinal: Int) {
        if ordinal >= words.count { words += repeatElement(0, count: ordinal + 1 - words.count) }
        words[ordinal] =
            UInt64(clamping: entry.reportedAt.milliseconds) << 17 | (entry.isRunning ? 1 << 16 : 0)
            | UInt64(entry.generation)
    }
}
