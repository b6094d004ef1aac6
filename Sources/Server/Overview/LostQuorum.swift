internal import CarillonAPI
import Codes

/// Finds out whether so many voters have lost their data that no election can succeed. A node that starts with an empty
/// data directory has a new ID, so it has a voter's name but not its vote.
enum LostQuorum {
    /// Returns the `quorumLost` condition, which names the voters that lost their data and the nodes that still have
    /// it. Nil if there is a coordinator, or if one may yet be elected.
    static func condition(_ responses: [NodeResponse]) -> HealthCondition? {
        let nodes: [Node] = responses.compactMap(Node.init)
        guard nodes.allSatisfy({ $0.cluster.coordinator == nil }),
            let newest = nodes.max(by: { $0.progress < $1.progress }), newest.hasLog
        else { return nil }
        let voters: [String] = newest.cluster.voters
        let empty: [String] = nodes.filter { voters.contains($0.name) && !newest.acceptsVote(of: $0) }.map(\.name)
        guard !empty.isEmpty, voters.count - empty.count <= voters.count / 2 else { return nil }
        let survivors: [String] = nodes.filter { $0.hasLog && !empty.contains($0.name) }.map(\.name)
        let text: String =
            "the quorum is lost: \(empty.joined(separator: ", ")) started with an empty data directory"
            + (survivors.isEmpty ? "" : "; the cluster's data survives on \(survivors.joined(separator: ", "))")
        return HealthCondition(.quorumLost, about: empty.joined(separator: " and "), text)
    }

    private struct Node {
        let name: String
        let cluster: StatusReport.Cluster
        private let members: [StatusReport.Member]

        init?(_ response: NodeResponse) {
            guard let status = response.status, let cluster = status.cluster else { return nil }
            name = response.name
            self.cluster = cluster
            members = status.members
        }

        var progress: (term: Int64, index: Int64) {
            (cluster.metrics[.term] ?? 0, cluster.recency)
        }

        var hasLog: Bool { progress.term > 0 }

        /// Whether `self` counts `other` as a voter. If `self` has no member with the ID of `other`, the result is
        /// whether `other` has a Raft log.
        func acceptsVote(of other: Node) -> Bool {
            members.first { $0.id == other.cluster.node.id }?.isVoter ?? other.hasLog
        }
    }
}
