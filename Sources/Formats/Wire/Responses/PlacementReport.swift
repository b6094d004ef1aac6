/// How the shards are spread over the nodes now, compared with the target toward which the coordinator is moving them.
package struct PlacementReport: Hashable, Sendable {
    package struct Node: Hashable, Sendable {
        package var name: String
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

}
