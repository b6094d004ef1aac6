/// The set of kind and key pairs seen during a pass over the log, stored as 128-bit hashes with a per-process seed. A
/// collision would take about 2^60 pairs.
struct SeenNames {
    /// A table of hashes ("marks") with linear probing, in which zero is an empty slot. A `Set` would hash each mark
    /// again on insertion and whenever it grows, which costs an eighth of the startup time.
    private struct Part {
        private var marks: [UInt128] = []
        private var count = 0

        mutating func insert(_ mark: UInt128) -> Bool {
            if 4 * count >= 3 * marks.count { grow() }
            let slot = slot(for: mark)
            guard marks[slot] == 0 else { return false }
            marks[slot] = mark
            count += 1
            return true
        }

        /// The index at which the hash `mark` is stored in `marks`, or else of the empty slot where it belongs.
        private func slot(for mark: UInt128) -> Int {
            let mask = marks.count - 1
            var slot = Int(truncatingIfNeeded: mark) & mask
            while marks[slot] != 0, marks[slot] != mark { slot = (slot + 1) & mask }
            return slot
        }

        private mutating func grow() {
            let old = marks
            marks = [UInt128](repeating: 0, count: max(4, 2 * old.count))
            for mark in old where mark != 0 { marks[slot(for: mark)] = mark }
        }
    }

    /// 256 tables, chosen by a hash's top byte. Growing a single table of millions of hashes would delay commits.
    private var parts = [Part](repeating: Part(), count: 256)

    /// Adds the kind and key of each entry to the set, from the last entry to the first, and returns in that order the
    /// entries that were not yet in it.
    mutating func insert(_ entries: [Entry]) -> [Entry] {
        // Hashing everything first lets the processor overlap the cache misses of several slots.
        let marks = entries.map { Self.mark($0.name) }
        return entries.indices.reversed().compactMap { index in
            parts[Int(marks[index] >> 120)].insert(marks[index]) ? entries[index] : nil
        }
    }

    private static func mark(_ name: UnsafeRawBufferPointer) -> UInt128 {
        var first = Hasher()
        first.combine(name.count)
        first.combine(bytes: name)
        var second = first
        second.combine(UInt8.max)
        return UInt128(UInt(bitPattern: first.finalize() | 1)) << 64 | UInt128(UInt(bitPattern: second.finalize()))
    }
}
