import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonReplication
import Wire

/// The memory that a node keeps free for a failover.
extension NodeCore {
    var failoverReserve: Int {
        guard let shards = run?.shards else { return 0 }
        return missingThirdNode.map(shards.failoverBytes(whileMissing:)) ?? shards.failoverBytes
    }

    /// The peer that is down, in a cluster of three.
    private var missingThirdNode: NodeID? {
        guard log.state.members.values.count(where: { !$0.isRemoved }) == 3 else { return nil }
        return log.state.present.lazy.map(\.member.id).first { $0 != id && membership?.row($0)?.state != .alive }
    }
}
