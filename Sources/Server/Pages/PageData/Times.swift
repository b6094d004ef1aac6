/// A latency histogram, merged from the nodes' pairs of upper bound (microseconds) and count.
struct Times: Sendable {
    private var counts: [Int64: Int64] = [:]

    /// Adds one node's histogram, a list of [upper bound in microseconds, count] pairs.
    mutating func add(_ pairs: [[Int64]]?) {
        for pair in pairs ?? [] where pair.count > 1 && pair[1] > 0 { counts[pair[0], default: 0] += pair[1] }
    }

    /// Subtracts an earlier sample, leaving only the recent counts.
    mutating func subtract(_ pairs: [[Int64]]?) {
        for pair in pairs ?? [] where pair.count > 1 { counts[pair[0]] = max(0, counts[pair[0], default: 0] - pair[1]) }
    }

    var total: Int64 { counts.values.reduce(0, +) }

    /// The percentile for `share` (0 to 1) in microseconds; nil when nothing was counted.
    func percentile(_ share: Double) -> Int64? {
        let total = total
        guard total > 0 else { return nil }
        let wanted = max(1, Int64((Double(total) * share).rounded(.up)))
        var seen: Int64 = 0
        for (upTo, times) in counts.sorted(by: { $0.key < $1.key }) {
            seen += times
            if seen >= wanted { return upTo }
        }
        return counts.keys.max()
    }
}
