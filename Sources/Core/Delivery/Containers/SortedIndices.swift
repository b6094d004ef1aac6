/// A set of array indices in ascending order, for the few elements of a large table that need attention.
struct SortedIndices {
    private(set) var all: [Int] = []

    func first(above index: Int) -> Int? {
        let position: Int = position(of: index + 1)
        return position < all.count ? all[position] : nil
    }

    mutating func insert(_ index: Int) {
        let position: Int = position(of: index)
        if position == all.count || all[position] != index { all.insert(index, at: position) }
    }

    mutating func remove(_ index: Int) {
        let position: Int = position(of: index)
        if position < all.count, all[position] == index { all.remove(at: position) }
    }

    /// Where `index` is, or would be.
    private func position(of index: Int) -> Int {
        var low: Int = 0
        var high: Int = all.count
        while low < high {
            let middle: Int = (low + high) / 2
            if all[middle] < index { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
