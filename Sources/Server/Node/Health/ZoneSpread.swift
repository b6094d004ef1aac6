internal import Wire

/// Finds zones that hold so many of the voters, or of a shard's replicas, that the rest are no majority.
struct ZoneSpread {
    private let zones: [NodeID: String]
    private var shardsByZone: [String: Int] = [:]

    /// `zones` maps each node that has a zone to that zone's name.
    init(zones: [NodeID: String]) { self.zones = zones }

    mutating func add(replicas: [NodeID]) {
        if let shared = sharedZone(of: replicas) { shardsByZone[shared.zone, default: 0] += 1 }
    }

    /// A subject and a text for each zone that holds half or more of `voters`, or of the replicas of an added shard.
    func warnings(voters: [NodeID]) -> [(String, String)] {
        let shards: [(String, String)] = shardsByZone.sorted { $0.key < $1.key }.map { zone, count in
            (zone, "at least half the replicas of \(count) shard\(count == 1 ? "" : "s") share zone \(zone)")
        }
        guard let shared = sharedZone(of: voters) else { return shards }
        return [("voters", "\(shared.count) of \(voters.count) voters share zone \(shared.zone)")] + shards
    }

    private func sharedZone(of nodes: [NodeID]) -> (zone: String, count: Int)? {
        for node in nodes.prefix(nodes.count / 2 + 1) {
            guard let zone = zones[node] else { continue }
            let count: Int = nodes.count { zones[$0] == zone }
            if count > 1, 2 * count >= nodes.count { return (zone, count) }
        }
        return nil
    }
}
