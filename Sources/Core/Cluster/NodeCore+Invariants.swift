import CarillonCoordination
import CarillonCoreTypes
import CarillonPrimitives
import CarillonReplication
import Wire

/// The conditions that `NodeCore` asserts.
extension NodeCore {
    /// Whether this node owns the shard, has finished its failover, is not handing it off and holds a lease.
    func mayServe(_ shard: UInt16?, now: Moment) -> Bool {
        guard let run, let shard, log.state.placement.owner(of: shard) == id else { return false }
        return run.shards.isActive(shard) && !run.handoff.contains(shard) && maySend(now: now)
    }
}

extension NodeEffect {
    var isMessage: Bool {
        switch self {
        case .sendControl, .sendReplication: true
        default: false
        }
    }

    /// Whether it takes part in consensus or replication, or asks for a lease. Probing a link does neither.
    var needsConfirmedDirectory: Bool {
        switch self {
        case .sendReplication(.linkAsked, _), .sendReplication(.linkHeard, _): false
        case .sendReplication, .sendControl(.consensus, _), .sendControl(.coordination(.leaseRequest), _): true
        default: false
        }
    }
}
