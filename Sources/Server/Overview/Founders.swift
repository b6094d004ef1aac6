internal import CarillonAPI
import Codes

/// The nodes that gave no status while no cluster has formed. Until then a node cannot relay a query to its peers.
package struct Founders {
    /// The nodes that run, according to their peers.
    package let waiting: Set<String>
    /// The nodes that are needed and have not connected.
    package let missing: Set<String>

    package init(_ responses: [NodeResponse]) {
        let all: [StatusReport] = responses.compactMap(\.status)
        let statuses: [StatusReport] = all.allSatisfy { $0.cluster?.founders != nil } ? all : []
        let responding: [String] = responses.filter { $0.document != nil }.map(\.name)
        let alive: [String] = statuses.flatMap(\.members).filter(\.isAlive).map(\.name)
        let needed: [String] = statuses.flatMap { $0.cluster?.founders ?? [] }
        waiting = Set(alive).subtracting(responding)
        missing = Set(needed).subtracting(alive + responding)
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
