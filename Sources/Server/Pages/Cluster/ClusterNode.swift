internal import CarillonAPI
internal import CarillonOverview
internal import LiveActivity
internal import Wire

/// One node as the cluster page shows it.
struct ClusterNode {
    enum Role: String {
        case coordinator, voter, member
    }

    let name: String
    /// Its own status; nil if it does not respond.
    let status: StatusReport?
    let zone: String
    let role: Role
    let version: String
    let weight: Int64?
    let owned: Int64
    let replicas: Int64?
    /// How many shards it will own when rebalancing is done; nil without the coordinator's report.
    let target: Int64?
    /// "draining", "drained" or nil.
    let drainState: String?

    var served: Int64 { min(owned, status?.shards[.active] ?? 0) }

    var state: String {
        guard let status else { return drainState == "drained" ? "drained, stopped" : "not responding" }
        guard status.phase != nil else { return "unknown" }
        return status.isRunning ? drainState ?? "running" : "stopping"
    }

    /// All nodes by zone and name. Their shares come from the one node with the newest view, so that they add up.
    static func all(in data: PageData, rebalance: RebalanceState) -> [ClusterNode] {
        let newest: StatusReport? = data.statuses.max { $0.cluster?.recency ?? 0 < $1.cluster?.recency ?? 0 }
        let planned: [PlacementReport.Node] = data.placement?.nodes ?? []
        let nodes: [ClusterNode] = data.nodes.map { node in
            // After the loss of a disk, the node's former identity is listed too.
            let rows: [StatusReport.Member] = newest?.members.filter { $0.name == node.name } ?? []
            let member: StatusReport.Member? = newest?.member(named: node.name)
            let ownRole: Role = member?.isVoter == true ? .voter : .member
            return ClusterNode(
                name: node.name, status: node.status, zone: member?.zone ?? "",
                role: newest?.cluster?.coordinator == node.name ? .coordinator : ownRole,
                version: node.status?.version ?? member?.version ?? "unknown", weight: member?.weight,
                owned: rows.compactMap(\.owned).reduce(0, +), replicas: member?.replicas,
                target: planned.filter { $0.name == node.name }.map { Int64($0.targetOwned) }.max(),
                drainState: rebalance.drainState(of: node.name))
        }
        return nodes.sorted { ($0.zone, $0.name.count, $0.name) < ($1.zone, $1.name.count, $1.name) }
    }
}

extension PageData {
    /// The coordinator's report on the moves of shards; nil if it has not responded.
    var placement: PlacementReport? { (try? responses[Question(.placement)]?.get()).map { PlacementReport(json: $0) } }
}
