import CarillonOverview
import LiveActivity

/// The members of a cluster, from one node's status document.
struct Roster: Sendable {
    /// All members in alphabetical order, except for `retired` ones.
    let names: [String]
    /// Nodes that were drained and stopped. Commands leave them out.
    let retired: Set<String>
    let reachable: Set<String>
    /// The members that hold replicas.
    let holders: Set<String>
    let zones: [String: String]

    /// Returns nil for a node of 0.2 or older, which cannot relay all requests.
    init?(_ status: JSONValue) {
        guard let cluster = status["cluster"], cluster["rebalance"] != nil, let own = status["node"]?.string else {
            return nil
        }
        let rows = status["members"]?.array ?? []
        let enrolled = cluster["enrolled"]?.array?.compactMap(\.string) ?? []
        reachable = Set(rows.filter { $0["state"]?.string == "alive" }.compactMap { $0["name"]?.string } + [own])
        retired = Set(RebalanceState([status]).spare).subtracting(reachable)
        names = reachable.union(enrolled).subtracting(retired).sorted()
        holders = Set(rows.filter { $0["copies"]?.integer != 0 }.compactMap { $0["name"]?.string })
        zones = Dictionary(rows.map { ($0["name"]?.string ?? "", $0["zone"]?.string ?? "") }) { first, _ in first }
    }
}
