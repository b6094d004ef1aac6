package import LiveActivity

/// What the nodes' status documents say about drains and planned moves.
package struct RebalanceState: Sendable {
    private let documents: [JSONValue]
    /// The `cluster.rebalance` object of the node that has applied the most of the Raft log.
    private let newest: JSONValue?

    package init(_ documents: [JSONValue]) {
        self.documents = documents
        let clusters = documents.compactMap { $0["cluster"] }
        func index(_ cluster: JSONValue) -> Int64 { cluster["state_index"]?.integer ?? 0 }
        newest = clusters.max { index($0) < index($1) }?["rebalance"]
    }

    /// The names of the nodes that are fully drained and are not voters. The cluster is healthy without them.
    package var spare: [String] { names("spare") }
    package var hasRecentMoves: Bool { isReported("has_recent_moves") }
    /// Whether some shard is switching its owner or replicas right now.
    package var isSwitching: Bool { isReported("is_switching") }

    /// "rebalancing" or "rebalancing paused", for the status line; nil if neither applies.
    package var summary: String? {
        if newest?["is_paused"]?.bool == true { return "rebalancing paused" }
        return isSwitching || newest?["is_copying"]?.bool == true ? "rebalancing" : nil
    }

    /// "draining" or "drained" if the node `name` is in that state; otherwise nil.
    package func drainState(of name: String) -> String? { ["draining", "drained"].first { names($0).contains(name) } }

    private func names(_ field: String) -> [String] { newest?[field]?.array?.compactMap(\.string) ?? [] }

    private func isReported(_ field: String) -> Bool {
        documents.contains { $0["cluster"]?["rebalance"]?[field]?.bool == true }
    }
}
