internal import CarillonAPI
internal import CarillonCoreTypes
internal import Wire

extension StuckShards {
    /// Groups stuck shards that have the same living and missing replicas, in the order in which each group first
    /// appears in `stuck`. `name` gives a node's display name.
    static func groups(_ stuck: [StuckShard], _ name: (NodeID) -> String) -> [StuckShards] {
        var groups: [StuckShards] = []
        var places: [[[NodeID]]: Int] = [:]
        for item in stuck {
            let holders = [item.living.sorted(), item.missing.sorted()]
            if let place = places[holders] {
                groups[place].shards.append(Int64(item.shard))
                continue
            }
            places[holders] = groups.count
            groups.append(
                StuckShards(
                    shards: [Int64(item.shard)], living: item.living.map(name).sorted(),
                    missing: item.missing.map(name).sorted()))
        }
        return groups
    }

}
