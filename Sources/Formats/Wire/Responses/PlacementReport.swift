import LiveActivity

/// How the shards are spread over the nodes now, compared with the target toward which the coordinator is moving them.
package struct PlacementReport: Hashable, Sendable {
    package struct Node: Hashable, Sendable {
        package let name: String
        package var isAlive: Bool = false
        package var isVoter: Bool = false
        package var isDrained: Bool = false
        package var weight: UInt16 = 0
        package var owned: Int = 0
        /// How many shard replicas the node holds, including those that have moved elsewhere but that a shard's new
        /// owner may still have to read.
        package var replicas: Int = 0
        package var targetOwned: Int = 0
        package var targetReplicas: Int = 0

        package init(name: String) { self.name = name }

        package var state: String { !isDrained ? "active" : replicas > 0 ? "draining" : "drained" }

        fileprivate var json: JSONValue {
            [
                "name": .string(name), "state": .string(state), "is_alive": .bool(isAlive), "is_voter": .bool(isVoter),
                "weight": .count(weight), "owned": .count(owned), "replicas": .count(replicas),
                "target_owned": .count(targetOwned), "target_replicas": .count(targetReplicas),
            ]
        }
    }

    package var isDryRun: Bool = false
    package var isPaused: Bool = false
    package var shardsRemaining: Int = 0
    package var replicaMoves: Int = 0
    package var ownerMoves: Int = 0
    /// Messages that say why shard moves are held up, or why the target placement is only provisional.
    package var obstacles: [String] = []
    package var nodes: [Node] = []

    package init() {}

    package var state: String {
        isPaused ? "paused" : shardsRemaining > 0 ? "rebalancing" : obstacles.isEmpty ? "balanced" : "waiting"
    }

    package var document: [UInt8] {
        let json: JSONValue = [
            "state": .string(state), "dry_run": .bool(isDryRun), "shards_remaining": .count(shardsRemaining),
            "replica_moves": .count(replicaMoves), "owner_moves": .count(ownerMoves),
            "obstacles": .array(obstacles.map { .string($0) }), "nodes": .array(nodes.map(\.json)),
        ]
        return Array(json.line.utf8)
    }
}
