/// The names (kind and key) seen during a pass over the log, stored as 128-bit hashes with a per-process seed. A
/// collision would take about 2^60 names.
struct SeenNames {
    private struct Mark: Hashable {
        let high: Int
        let low: Int

        func hash(into hasher: inout Hasher) { hasher.combine(low) }
    }

    /// The set is split because rehashing millions of entries at once would delay commits by about 100 ms.
    private var parts = [Set<Mark>](repeating: [], count: 256)

    /// True when the name is new.
    mutating func insert(_ name: UnsafeRawBufferPointer) -> Bool {
        var first = Hasher()
        first.combine(name.count)
        first.combine(bytes: name)
        var second = first
        second.combine(UInt8.max)
        let mark = Mark(high: first.finalize(), low: second.finalize())
        return parts[mark.high & 0xff].insert(mark).inserted
    }
}
