/// What the phones' routine lists have said about one activity, in eight bytes for each record. It is not stored.
struct RoutineLists {
    struct Entry: Equatable {
        /// In milliseconds since 1970.
        let reportedAt: Int64
        /// 0 if the list lacks the card.
        let generation: UInt16
        /// False if the list has no statuses.
        let isRunning: Bool
    }

    /// Each word packs the time, a bit for `isRunning` and the generation; 0 for a record without a list.
    private var words: [UInt64] = []

    var isEmpty: Bool { words.isEmpty }

    subscript(ordinal: Int) -> Entry? {
        guard ordinal < words.count, case let word = words[ordinal], word != 0 else { return nil }
        return Entry(
            reportedAt: Int64(word >> 17), generation: UInt16(truncatingIfNeeded: word), isRunning: word >> 16 & 1 == 1)
    }

    mutating func set(_ entry: Entry, at ordinal: Int) {
        if ordinal >= words.count { words += repeatElement(0, count: ordinal + 1 - words.count) }
        words[ordinal] =
            UInt64(clamping: entry.reportedAt) << 17 | (entry.isRunning ? 1 << 16 : 0) | UInt64(entry.generation)
    }
}
