package import Wire

/// What an operator should know of the cluster.
package enum ClusterNotice: Hashable, Sendable {
    /// The cluster was made by this node.
    case bootstrapped(cluster: NodeID, voters: Int)
    /// This node has joined.
    case joined(cluster: NodeID)
    /// This node may not join; it goes on asking.
    case refused(RefusalReason, detail: String)
    /// A member's state changed.
    case member(name: String, MemberState)
    /// Two processes run under one name; the cluster goes on with one of them.
    case duplicate(name: String, goesOn: String, waits: String)
    /// The coordinator has changed; `name` is nil if there is none.
    case coordinator(name: String?, term: UInt64)
    /// This node's lease began or ended.
    case lease(isHeld: Bool)
    /// Shards that this node now serves, and how long it took, in milliseconds since it was given them.
    case failoverCompleted(shards: Int, milliseconds: Int64)
    /// Shards that this node serves no more.
    case letGo(shards: Int)
    /// Two replicas differ although they should not; they are brought in step.
    case digestsDiffer(shard: UInt16, member: NodeID)
    /// Shards without enough valid copies stay closed.
    case shardsClosed(count: Int)
    /// An operator accepted the loss of the missing copies of these shards.
    case lossAccepted(shards: [UInt16])
    /// An operator removed this member for good.
    case memberRemoved(name: String)
    /// This node has left the cluster for good and was started again: nobody lets it in.
    case removed
    /// Two nodes were recovered with `carillon cluster recover`: the log of this one has given way to the other's.
    case gaveWay
    /// This version cannot decode the coordinator's snapshot or log, so the node stops taking part.
    case leftBehind
    /// A member's lease keeps lapsing, so it may own no shards for this many milliseconds.
    case flapping(name: String, milliseconds: Int64)
    /// This node has lost (true) or regained (false) its access to APNs.
    case cutOff(Bool)
    /// This node's changes get no second copy because data ports do not answer (true), or get one again (false).
    case stranded(Bool)
    /// This node's disk has become sick or has recovered.
    case disk(DiskState)
    /// A clock is off by so much, in milliseconds.
    case clockOff(name: String, milliseconds: Int64)
    /// This machine's wall clock has jumped relative to the boot clock. The node waits for a new lease.
    case clockStepped(milliseconds: Int64)
    /// The coordinator has accepted the wall clock after a jump.
    case clockAccepted(milliseconds: Int64)
}
