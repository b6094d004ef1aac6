internal import CarillonCoreTypes
internal import Wire

/// Counts the missing replicas of the shards that a node serves, and finds the nodes whose loss would stop a shard.
struct ReplicaCount {
    /// How many replicas each shard should have.
    let wanted: Int
    /// How many shards have fewer in-sync replicas than wanted.
    private(set) var short = 0
    /// For each node, the number of shards whose replica on it is out of sync.
    private(set) var lacking: [NodeID: Int] = [:]
    /// For each node, the number of shards that would become unavailable if it stopped.
    private(set) var needed: [NodeID: Int] = [:]
    /// For each zone, the number of shards that would become unavailable if all its nodes stopped together.
    private(set) var neededZones: [String: Int] = [:]
    /// The zones of the nodes that have one.
    var zones: [NodeID: String] = [:]

    init(wanted: Int) { self.wanted = wanted }

    /// Adds one shard to the counts. `inStep` lists its in-sync replicas, including the owner. `isMoving` says that the
    /// shard is in a planned move between healthy nodes, so the other replicas do not count as missing.
    mutating func add(_ entry: ShardEntry, inStep: [NodeID], isMoving: Bool = false) {
        if (isMoving ? entry.replicas : inStep).count < wanted { short += 1 }
        for node in entry.replicas where !isMoving && !inStep.contains(node) { lacking[node, default: 0] += 1 }
        // A new owner needs this many replicas, both to recover the shard's rows and to commit new ones.
        let enough = max(entry.replicasNeeded, ShardEntry.readsNeeded(of: entry.replicas.count))
        func needs(_ replicas: Int) -> Bool { !entry.former.isEmpty || inStep.count - replicas < enough }
        let places = inStep.compactMap { zones[$0] }
        for (index, zone) in places.enumerated() where places.firstIndex(of: zone) == index {
            if needs(places.count { $0 == zone }) { neededZones[zone, default: 0] += 1 }
        }
        guard needs(1) else { return }
        for node in inStep { needed[node, default: 0] += 1 }
    }
}
