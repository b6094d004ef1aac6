import CarillonCluster
import CarillonCoordination
import CarillonCoreTypes
import Wire

/// In some seeds, one node starts with other settings every time, whatever the plan and the faults (I42).
extension World {
    /// The node's index. Low seeds have none, because the hunt for mutants relies on their runs.
    func outlier(among count: Int) -> Int? {
        guard count > 2, report.seed > 1_000, report.seed % 7 == 3 else { return nil }
        return Int(report.seed / 7 % UInt64(count))
    }

    mutating func checkOutlier() {
        guard let index = outlier(among: nodes.count), let leader else { return }
        let node: SimulatedNode = nodes[index]
        let state: ClusterState = leader.core.state
        guard leader.index != index else { return fail(.outliersOwnNothing, node, "it differs, and coordinates") }
        for shard in shards where state.placement[shard].owner == node.id && state.placement[shard].replicas.count > 1 {
            return fail(.outliersOwnNothing, node, "it differs, and owns shard \(shard)")
        }
    }
}
