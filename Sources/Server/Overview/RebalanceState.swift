package import CarillonAPI

/// What the nodes' status documents say about drains and planned moves.
package struct RebalanceState: Sendable {
    private let views: [StatusReport.Rebalance]
    /// The view of the node that has applied the most of the Raft log.
    private let newest: StatusReport.Rebalance

    package init(_ statuses: [StatusReport]) {
        let clusters: [StatusReport.Cluster] = statuses.compactMap(\.cluster)
        views = clusters.compactMap(\.rebalance)
        newest = clusters.max { $0.recency < $1.recency }?.rebalance ?? StatusReport.Rebalance()
    }

    /// The names of the nodes that are fully drained and are not voters. The cluster is healthy without them.
    package var spare: [String] { newest.spare }
    package var hasRecentMoves: Bool { views.contains(where: \.hasRecentMoves) }
    /// Whether some shard is switching its owner or replicas right now.
    package var isSwitching: Bool { views.contains(where: \.isSwitching) }

    /// "rebalancing" or "rebalancing paused", for the status line; nil if neither applies.
    package var summary: String? {
        if newest.isPaused { return "rebalancing paused" }
        return isSwitching || newest.isCopying ? "rebalancing" : nil
    }

    /// "draining" or "drained" if the node `name` is in that state; otherwise nil.
    package func drainState(of name: String) -> String? {
        if newest.draining.contains(name) { return "draining" }
        return newest.drained.contains(name) ? "drained" : nil
    }
}
