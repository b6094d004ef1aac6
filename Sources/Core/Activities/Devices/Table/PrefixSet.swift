/// Tells whether a name begins with one of many prefixes, without trying each.
struct PrefixSet {
    /// The prefixes, sorted. None begins with another, so a name can match only the last one that does not sort after
    /// it.
    private var prefixes: [[UInt8]] = []

    init(_ all: [[UInt8]]) {
        for prefix in all.sorted(by: { $0.lexicographicallyPrecedes($1) })
        where prefixes.last.map({ prefix.starts(with: $0) }) != true {
            prefixes.append(prefix)
        }
    }

    func covers(_ name: [UInt8]) -> Bool {
        let above: Int = bisect(prefixes.count) { name.lexicographicallyPrecedes(prefixes[$0]) }
        return above > 0 && name.starts(with: prefixes[above - 1])
    }
}
