internal import CarillonCoreTypes
internal import LiveActivity
internal import Wire

/// Shards that no node can serve, grouped by the names of their `living` and `missing` replicas.
struct StuckGroup: Equatable {
    let living: [String]
    let missing: [String]
    var shards: [UInt16]

    /// Groups stuck shards that have the same living and missing replicas, in the order in which each group first
    /// appears in `stuck`. `name` gives a node's display name.
    static func groups(_ stuck: [StuckShard], _ name: (NodeID) -> String) -> [StuckGroup] {
        var groups: [StuckGroup] = []
        var places: [[[NodeID]]: Int] = [:]
        for item in stuck {
            let holders = [item.living.sorted(), item.missing.sorted()]
            if let place = places[holders] {
                groups[place].shards.append(item.shard)
                continue
            }
            places[holders] = groups.count
            groups.append(
                StuckGroup(
                    living: item.living.map(name).sorted(), missing: item.missing.map(name).sorted(),
                    shards: [item.shard]))
        }
        return groups
    }

    func write(_ json: inout JSONWriter) {
        json.beginObject()
        for (member, names) in [("living", living), ("missing", missing)] {
            json.name(member)
            json.beginArray()
            for name in names { json.string(name) }
            json.endArray()
        }
        json.name("shards")
        json.beginArray()
        for shard in shards { json.integer(Int64(shard)) }
        json.endArray()
        json.endObject()
    }
}
