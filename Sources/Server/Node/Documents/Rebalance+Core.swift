internal import CarillonAPI
import CarillonCluster
import CarillonCoordination
import CarillonCoreTypes
import CarillonPrimitives
import Wire

extension StatusReport.Rebalance {
    /// The drains and planned moves as this node sees them. `ClusterView` adds `isSwitching`.
    init(_ core: NodeCore, now: Moment) {
        self.init()
        let entries = core.state.placement.entries
        isPaused = core.state.isPaused
        isCopying = entries.dropLast().contains { !$0.learners.isEmpty }
        hasRecentMoves = (0...Shard.registry).contains { core.isMoving($0, now: now) }
        for member in core.present.filter(\.override.isDrained).map(\.member) {
            if entries.contains(where: { $0.replicas.contains(member.id) || $0.former.contains(member.id) }) {
                draining.append(member.name)
            } else {
                drained.append(member.name)
                if !core.voters.contains(member.id) { spare.append(member.name) }
            }
        }
    }

}
