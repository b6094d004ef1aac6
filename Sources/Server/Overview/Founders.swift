import Codes
import LiveActivity

/// The nodes that gave no status while no cluster has formed. Until then a node cannot relay a query to its peers.
package struct Founders {
    /// The nodes that run, according to their peers.
    package let waiting: Set<String>
    /// The nodes that are needed and have not connected.
    package let missing: Set<String>

    package init(_ responses: [NodeResponse]) {
        let all: [JSONValue] = responses.compactMap(\.document)
        let documents: [JSONValue] = all.allSatisfy { $0["cluster"]?["founders"] != nil } ? all : []
        let responding: [String] = responses.filter { $0.document != nil }.map(\.name)
        let members: [JSONValue] = documents.flatMap { $0["members"]?.array ?? [] }
        let alive: [String] = members.filter { $0["state"]?.string == "alive" }.compactMap { $0["name"]?.string }
        let needed: [JSONValue] = documents.flatMap { $0["cluster"]?["founders"]?.array ?? [] }
        waiting = Set(alive).subtracting(responding)
        missing = Set(needed.compactMap(\.string)).subtracting(alive + responding)
    }

    /// Says of a silent founder that it waits, or has yet to be started.
    func explaining(_ condition: HealthCondition) -> HealthCondition {
        let name: String = condition.about
        if condition.code == .nodeUnasked, waiting.contains(name) {
            return HealthCondition(
                .clusterUnmade, about: name, "\(name) is running, and waiting for the cluster to form")
        }
        guard condition.code == .nodeSilent, missing.contains(name) else { return condition }
        var advised: HealthCondition = condition
        advised.remedy = "Start it. The other nodes are waiting for it."
        return advised
    }
}
