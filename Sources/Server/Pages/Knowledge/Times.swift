internal import LiveActivity

/// A latency histogram, merged from the nodes' pairs of upper bound (microseconds) and count.
struct Times: Sendable {
    private var counts: [Int64: Int64] = [:]

    /// Adds one node's histogram, a JSON array of [upper bound in microseconds, count] pairs.
    mutating func add(_ pairs: JSONValue?) {
        for pair in pairs?.array ?? [] {
            guard let upTo = pair[0]?.integer, let times = pair[1]?.integer, times > 0 else { continue }
            counts[upTo, default: 0] += times
        }
    }

    /// Subtracts an earlier sample, leaving only the recent counts.
    mutating func subtract(_ pairs: JSONValue?) {
        for pair in pairs?.array ?? [] {
            guard let upTo = pair[0]?.integer, let times = pair[1]?.integer else { continue }
            counts[upTo] = max(0, (counts[upTo] ?? 0) - times)
        }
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
