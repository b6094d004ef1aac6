internal import CarillonAPI
import CarillonOverview
import LiveActivity

/// The members of a cluster, from one node's status document.
struct Roster: Sendable {
    /// All members in alphabetical order, except for `retired` ones.
    let names: [String]
    /// Nodes that were drained and stopped. Commands leave them out.
    let retired: Set<String>
    let reachable: Set<String>
    /// The members that hold replicas, or that vote and have not been heard from.
    let holders: Set<String>
    let zones: [String: String]

    /// Returns nil if the document has no view of a cluster.
    init?(_ document: JSONValue) {
        let status = StatusReport(json: document)
        guard let cluster = status.cluster, let own = status.node else { return nil }
        reachable = Set(status.members.filter(\.isAlive).map(\.name) + [own])
        retired = Set(RebalanceState([status]).spare).subtracting(reachable)
        names = reachable.union(cluster.enrolled + status.unheardVoters).subtracting(retired).sorted()
        holders = Set(status.members.filter { $0.replicas != 0 }.map(\.name) + status.unheardVoters)
        zones = Dictionary(status.members.map { ($0.name, $0.zone) }) { first, _ in first }
    }
}
