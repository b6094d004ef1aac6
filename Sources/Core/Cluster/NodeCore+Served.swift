import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
package import CarillonPrimitives
import CarillonReplication
import Wire

/// Whether the cluster has all its data, as any member can judge it.
extension NodeCore {
    /// Whether every shard has a running owner that has confirmed its failover, and enough running replicas to write.
    /// False without a lease, because this node's placement may be outdated then.
    package func seesEveryShardServed(now: Moment) -> Bool {
        guard hasLease(now: now) else { return false }
        let running: [NodeID] = members.filter { $0.state == .alive }.map(\.member.id).filter(isPresent)
        return (0...Shard.registry).allSatisfy { shard in
            let placed: ShardEntry = entry(of: shard)
            guard let owner = placed.owner, running.contains(owner), placed.former.isEmpty else { return false }
            return placed.replicas.count(where: running.contains) >= placed.replicasNeeded && isReady(shard)
        }
    }

    /// Whether this node does its part for the shard.
    private func isReady(_ shard: UInt16) -> Bool {
        switch role(of: shard) {
        case .none, .learner, .owner(.active): true
        case .replica: isValid(shard)
        case .owner: false
        }
    }
}
