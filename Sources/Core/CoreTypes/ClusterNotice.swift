package import Wire

/// A cluster event that is logged for the operator.
package enum ClusterNotice: Hashable, Sendable {
    /// This node created the cluster.
    case bootstrapped(cluster: NodeID, voters: Int)
    /// This node has joined.
    case joined(cluster: NodeID)
    /// A peer refused to let this node join. It keeps trying.
    case refused(RefusalReason, detail: String)
    /// A member's state changed.
    case member(name: String, MemberState)
    /// Two processes run under one name. The one at the address `goesOn` remains the member.
    case duplicate(name: String, goesOn: String, waits: String)
    /// The coordinator has changed; `name` is nil if there is none.
    case coordinator(name: String?, term: UInt64)
    /// This node's lease began or ended.
    case lease(isHeld: Bool)
    /// Shards that this node now serves, and how long it took, in milliseconds since it was given them.
    case failoverCompleted(shards: Int, milliseconds: Int64)
    /// This node has stopped serving this many shards.
    case letGo(shards: Int)
    /// Two replicas with the same watermark have different digests, and are being resynchronized.
    case digestsDiffer(shard: UInt16, member: NodeID)
    /// This many shards stay closed because they have too few valid replicas.
    case shardsClosed(count: Int)
    /// An operator accepted the loss of the missing replicas of these shards.
    case lossAccepted(shards: [UInt16])
    /// An operator removed this member for good.
    case memberRemoved(name: String)
    /// This node was restarted after its permanent removal from the cluster, and cannot rejoin.
    case removed
    /// `carillon cluster recover` was run on two nodes, and this node's log has yielded to the other's.
    case gaveWay
    /// This version cannot decode the coordinator's snapshot or log, so the node stops taking part.
    case leftBehind
    /// A member's lease keeps lapsing, so it may own no shards for this many milliseconds.
    case flapping(name: String, milliseconds: Int64)
    /// This node has lost (true) or regained (false) its access to APNs.
    case cutOff(Bool)
    /// This node cannot replicate because its peers' data ports do not respond (true), or can again (false).
    case stranded(Bool)
    /// This node's disk has started failing or has recovered.
    case disk(DiskState)
    /// The named node's clock is off by this many milliseconds.
    case clockOff(name: String, milliseconds: Int64)
    /// This machine's wall clock has jumped relative to the boot clock. The node waits for a new lease.
    case clockStepped(milliseconds: Int64)
    /// The coordinator has accepted the wall clock after a jump.
    case clockAccepted(milliseconds: Int64)
}
