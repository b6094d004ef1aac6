import CarillonActivityTypes
import CarillonConsensus
import CarillonCoordination
import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// Emits the effects of the coordinator's channel catalog, but holds the reply to a change of a name until its owner
/// knows of it (see `UnconfirmedReplies`). An ordinary broadcast thus needs no round trip.
final class ChannelReplies {
    private let me: NodeID
    private let log: ClusterLog
    private let outbox: Outbox

    /// Nil unless this node coordinates.
    private var coordinator: Coordinator?
    /// The names that open requests change, by their origin.
    private var names: [UInt64: Key] = [:]
    private var unconfirmed = UnconfirmedReplies()

    init(_ me: NodeID, _ log: ClusterLog, _ outbox: Outbox) {
        self.me = me
        self.log = log
        self.outbox = outbox
    }

    var nextDeadline: BootTime? { unconfirmed.nextDeadline }

    func lead(with coordinator: Coordinator?) { self.coordinator = coordinator }

    /// Tells the callers that wait to retry with the next coordinator.
    func stepDown() {
        coordinator = nil
        names = [:]
        for reply in unconfirmed.takeAll() { outbox.emit(ChannelController.moved(reply.origin)) }
    }

    /// Call it when the catalog has refused all its open requests.
    func forgetRequests() { names = [:] }

    /// Call it for each request that the catalog has taken.
    func expect(_ request: ChannelInput) {
        if let origin = request.origin, let name = request.changedName { names[origin] = name }
    }

    /// `effect` must depend on no row that is not applied yet.
    func emit(_ effect: NodeEffect, now: BootTime) {
        guard case .reply(let origin, _) = effect, let name = names.removeValue(forKey: origin), let coordinator,
            let shard = log.shard(of: name), let owner = log.state.placement[shard].owner, owner != me,
            case let leaseEnd = coordinator.lastLeaseEnd(of: owner), leaseEnd > now
        else { return outbox.emit(effect) }
        unconfirmed.hold(
            UnconfirmedReplies.Reply(
                origin: origin, effect: effect, shard: shard, owner: owner, index: log.stateIndex, since: now,
                leaseEnd: leaseEnd))
    }

    func askOwners(now: BootTime) {
        for owner in unconfirmed.takeOwnersToAsk(now: now) { log.consensus?.sendHeartbeat(to: owner, now: now) }
        releaseConfirmed(now: now)
    }

    func releaseConfirmed(now: BootTime) {
        guard !unconfirmed.isEmpty else { return }
        let released: [UnconfirmedReplies.Reply] = unconfirmed.takeReleased(now: now) { reply in
            // A new owner learns of its shard from a later entry of the same log.
            log.state.placement[reply.shard].owner != reply.owner
                || log.consensus?.hasApplied(reply.index, on: reply.owner, committedBy: reply.since) == true
        }
        for reply in released { outbox.emit(reply.effect) }
    }
}

extension ChannelInput {
    /// The name to which the request gives a channel, or from which it takes one.
    fileprivate var changedName: Key? {
        switch self {
        case .create(_, _, let key, _, _, _), .createPermanent(_, _, let key, _, _), .adopt(_, _, let key, _, _, _),
            .delete(_, _, let key), .restore(_, _, let key, _, _):
            key
        default: nil
        }
    }
}
