import Activities
import Codes
import Consensus
import Coordination
package import CoreTypes
package import Delivery
import Membership
import Replication
package import Wire

/// Lists stuck shards, and carries out an operator's commands to accept data loss or remove a member.
extension NodeCore {
    /// The shards that nobody can serve at the moment; empty on a node that does not coordinate.
    package func stuckShards(now: Moment) -> [StuckShard] {
        guard coordinatesTerm != nil, let coordinator, let membership else { return [] }
        return coordinator.stuckShards(state: state, view: membership.rows, now: now)
    }

    func acceptLoss(of shards: Set<UInt16>?, for origin: UInt64, now: Moment) {
        guard coordinatesTerm != nil, let membership else { return effects.append(ChannelDesk.moved(origin)) }
        let stuck =
            coordinator?.acceptLoss(of: shards, state: state, view: membership.rows, now: now) ?? []
        effects.append(.reply(origin: origin, .lossAccepted(stuck)))
        if !stuck.isEmpty { effects.append(.clusterNotice(.lossAccepted(shards: stuck.map(\.shard)))) }
    }

    /// Opens shards with whatever copies could be read.
    func beginWithLoss(_ items: [Progress.ShardEpoch]) {
        for item in items where shards?.epoch(item.shard) == item.epoch { shards?.acceptLoss(item.shard) }
    }

    func remove(named name: String, acceptsLoss: Bool, for origin: UInt64, now: Moment) {
        guard coordinatesTerm != nil, let membership else { return effects.append(ChannelDesk.moved(origin)) }
        let fault = coordinator?.remove(
            named: name, acceptsLoss: acceptsLoss, state: state, view: membership.rows, now: now)
        if let fault {
            return effects.append(
                .reply(origin: origin, .refused(fault, retryMilliseconds: fault.code.retryable ? 1000 : nil)))
        }
        effects.append(.reply(origin: origin, .memberRemoved(name: name)))
        effects.append(.clusterNotice(.memberRemoved(name: name)))
    }

    /// Records that the cluster has removed this node. Logs it once, unless the node is draining and about to stop
    /// anyway.
    func noteOwnRemoval() {
        handing.noteRemoved()
        guard !isRemoved, !handing.isDraining else { return }
        isRemoved = true
        effects.append(.clusterNotice(.removed))
    }

    /// The voters that are joining, leaving or not alive; empty on a node that does not coordinate.
    package func unsettledVoters(now: Moment) -> [NodeID] {
        guard coordinatesTerm != nil, let coordinator, let membership, let consensus, let charter else { return [] }
        return coordinator.unsettledVoters(
            state: state, view: membership.rows, voters: consensus.voters, charter: charter, now: now)
    }
}
