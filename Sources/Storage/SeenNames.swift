/// The names (kind and key) that a walk through the log has met, each as 128 bits of a hash that is keyed by the
/// process. Two names of one hash would need some 2^60 names.
struct SeenNames {
    private struct Mark: Hashable {
        let high: Int
        let low: Int

        func hash(into hasher: inout Hasher) { hasher.combine(low) }
    }

    /// One set of millions would hold up commits for a tenth of a second whenever it grows.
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
