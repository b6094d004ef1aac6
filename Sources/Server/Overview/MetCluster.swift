internal import CarillonAPI

/// One of the clusters that the configured nodes belong to. There can be several if a node lost its disk and
/// bootstrapped a new one. To reunite them, the operator must know which data directories hold the data.
struct MetCluster {
    let identity: String
    var nodes: [String] = []
    /// The highest number of stored rows that any of this cluster's nodes reports.
    var rows: Int64 = 0
    /// The length of the coordinator's log. It grows every minute, so it indicates the cluster's age.
    var entries: Int64 = 0

    /// The clusters named in the responses, those with the most rows first.
    static func all(_ responses: [NodeResponse]) -> [MetCluster] {
        var found: [MetCluster] = []
        for response in responses {
            guard let status = response.status, let identity = status.cluster?.identity,
                !identity.isEmpty
            else { continue }
            let place = found.firstIndex { $0.identity == identity } ?? found.count
            if place == found.count { found.append(MetCluster(identity: identity)) }
            found[place].nodes.append(response.name)
            found[place].rows = max(found[place].rows, status.shards[.rows] ?? 0)
            found[place].entries = max(found[place].entries, status.cluster?.recency ?? 0)
        }
        return found.sorted { ($0.rows, $0.entries, $1.identity) > ($1.rows, $1.entries, $0.identity) }
    }

    /// The text of the `clustersDiffer` condition: which nodes belong to which cluster, each cluster's rows, which is
    /// the oldest and, if that one also has the most rows, the advice to keep its data.
    static func advice(_ clusters: [MetCluster]) -> String {
        let oldest = clusters.map(\.entries).max() ?? 0
        let parts = clusters.map { cluster in
            let age = cluster.entries == oldest ? "oldest, " : ""
            return "\(cluster.nodes.joined(separator: " and ")) to \(cluster.identity) (\(age)\(cluster.rows) rows)"
        }
        let text = "the nodes belong to different clusters: \(parts.joined(separator: ", "))"
        guard let first = clusters.first, first.rows > 0, first.entries == oldest else { return text }
        return "\(text); keep the data directories of \(first.nodes.joined(separator: " and "))"
    }
}
