import Wire

/// The names of an app's channels in the order of their bytes, so that a page of a list needs no sorting.
struct ChannelNames {
    private var sorted: [(name: [UInt8], key: Key)] = []

    var count: Int { sorted.count }

    mutating func insert(_ key: Key) {
        let name = Array(key.name.utf8)
        let index = index(after: name)
        if index == 0 || sorted[index - 1].key != key { sorted.insert((name, key), at: index) }
    }

    mutating func remove(_ key: Key) {
        let index = index(after: Array(key.name.utf8))
        if index > 0, sorted[index - 1].key == key { sorted.remove(at: index - 1) }
    }

    /// The first `limit` keys whose names sort after `name`.
    func keys(after name: [UInt8], limit: Int) -> [Key] {
        sorted[index(after: name)...].prefix(max(limit, 0)).map(\.key)
    }

    /// The index of the first name that comes after `name`.
    private func index(after name: [UInt8]) -> Int {
        var low = 0
        var high = sorted.count
        while low < high {
            let middle = (low + high) / 2
            if name.lexicographicallyPrecedes(sorted[middle].name) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
