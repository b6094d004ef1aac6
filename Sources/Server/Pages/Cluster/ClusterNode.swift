internal import CarillonOverview
internal import LiveActivity

/// One node as the cluster page shows it.
struct ClusterNode {
    enum Role: String {
        case coordinator, voter, member
    }

    let name: String
    /// Its own status; nil if it does not respond.
    let status: JSONValue?
    let zone: String
    let role: Role
    let version: String
    let weight: Int64
    let owned: Int64
    let replicas: Int64
    /// How many shards it will own when rebalancing is done; nil without the coordinator's report.
    let target: Int64?
    /// "draining", "drained" or nil.
    let drainState: String?

    var served: Int64 { min(owned, status?.metric("shards", "active") ?? 0) }

    var state: String {
        guard let status else { return drainState == "drained" ? "drained, stopped" : "not responding" }
        return status.text("phase") == "running" ? drainState ?? "running" : "stopping"
    }

    /// All nodes by zone and name. Their shares come from the one node with the newest view, so that they add up.
    static func all(in known: Knowledge, rebalance: RebalanceState) -> [ClusterNode] {
        let newest: JSONValue? = known.documents.max {
            $0.metric("cluster", "state_index") < $1.metric("cluster", "state_index")
        }
        let members: [JSONValue] = newest?["members"]?.array ?? []
        let planned: [JSONValue] = known.placement?["nodes"]?.array ?? []
        let nodes: [ClusterNode] = known.nodes.map { node in
            // After the loss of a disk, the node's former identity is listed too.
            let rows: [JSONValue] = members.filter { $0.text("name") == node.name }
            let member: JSONValue = rows.first { $0.text("state") == "alive" } ?? rows.first ?? [:]
            let ownRole: Role = member["is_voter"]?.bool == true ? .voter : .member
            return ClusterNode(
                name: node.name, status: node.document, zone: member.text("zone"),
                role: newest?["cluster"]?.text("coordinator") == node.name ? .coordinator : ownRole,
                version: (node.document ?? member).text("version"), weight: member.metric("weight"),
                owned: rows.reduce(0) { $0 + $1.metric("owned") }, replicas: member.metric("copies"),
                target: planned.filter { $0.text("name") == node.name }.map { $0.metric("target_owned") }.max(),
                drainState: rebalance.drainState(of: node.name))
        }
        return nodes.sorted { ($0.zone, $0.name.count, $0.name) < ($1.zone, $1.name.count, $1.name) }
    }
}

extension Knowledge {
    /// The coordinator's report on the moves of shards; nil if it has not responded.
    var placement: JSONValue? { try? responses[Question(.placement)]?.get() }
}
