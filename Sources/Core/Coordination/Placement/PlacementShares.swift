/// Computes how many replicas each member should hold: in proportion to its weight, with a cap per zone and per member.
///
/// Shares are in units of 1/65536 of a replica, so that they are integers and the same everywhere.
enum PlacementShares {
    static let unit = 1 << 16

    /// Splits `total` replicas among members in proportion to their weights, and returns the shares in the layout of
    /// `groups`. Each group lists the weights in one zone and gets at most `groupMax` replicas; the rest go to others.
    static func split(_ total: Int, groups: [[Int]], groupMax: Int) -> [[Int]] {
        let weights = groups.map { $0.reduce(0, +) }
        let limits: [Int] = groups.map { min(groupMax, $0.count * memberMax) * unit }
        let shares = fill(total * unit, weights: weights, limits: limits)
        return groups.indices.map { group in
            // Within a group, cap each member at one replica of every shard.
            fill(shares[group], weights: groups[group], limits: groups[group].map { _ in memberMax * unit })
        }
    }

    /// Most replicas that one member can hold: one of each shard.
    private static let memberMax = 4096

    /// Splits `amount` in proportion to the weights. What exceeds one share's limit goes to the others.
    private static func fill(_ amount: Int, weights: [Int], limits: [Int]) -> [Int] {
        var levels = Array(repeating: 0, count: weights.count)
        var open = weights.indices.filter { weights[$0] > 0 }
        var left = amount
        while left > 0, !open.isEmpty {
            let sum = open.reduce(0) { $0 + weights[$1] }
            let full = open.filter { left * weights[$0] / sum >= limits[$0] }
            guard !full.isEmpty else {
                for index in open { levels[index] = left * weights[index] / sum }
                break
            }
            for index in full {
                levels[index] = limits[index]
                left -= limits[index]
            }
            open.removeAll { full.contains($0) }
        }
        return levels
    }
}
