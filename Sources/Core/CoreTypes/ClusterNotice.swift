package import Wire

/// A cluster event that is logged for the operator.
package enum ClusterNotice: Hashable, Sendable {
    /// This node created the cluster.
    case bootstrapped(cluster: NodeID, voters: Int)
    /// This node has joined an existing cluster.
    case joined(cluster: NodeID)
    /// A peer refused to let this node join. It keeps trying.
    case refused(RefusalReason, detail: String)
    /// A member's state changed.
    case member(name: String, MemberState)
    /// Two processes run under one node name. The one at the address `goesOn` remains the member, and the one at
    /// `waits` is kept out.
    case duplicate(name: String, goesOn: String, waits: String)
    /// The coordinator has changed; `name` is nil if there is none.
    case coordinator(name: String?, term: UInt64)
    /// This node's lease began or ended.
    case lease(isHeld: Bool)
    /// This node has begun to serve this many shards, after a failover, a handoff or its own restart. `milliseconds` is
    /// the longest time that one of them took from being assigned to being served.
    case failoverCompleted(shards: Int, milliseconds: Int64)
    /// This node has stopped serving this many shards.
    case letGo(shards: Int)
    /// The replica on `member` differs from this owner's although both are at the same version, so it is sent the whole
    /// shard again.
    case digestsDiffer(shard: UInt16, member: NodeID)
    /// The number of shards that no node can serve, because too few of their replicas are alive, is now `count`.
    case shardsClosed(count: Int)
    /// An operator accepted the loss of the missing replicas of these shards.
    case lossAccepted(shards: [UInt16])
    /// An operator removed this member for good.
    case memberRemoved(name: String)
    /// The cluster has permanently removed this node, which was not draining. It cannot rejoin.
    case removed
    /// This node runs on a former data directory, and keeps it until the coordinator says that no shard needs it.
    case replaced
    /// `carillon cluster recover` was run on two nodes, and the other node's Raft log has replaced this node's.
    case gaveWay
    /// This version cannot decode the coordinator's snapshot or log, so the node stops taking part.
    case leftBehind
    /// A member's lease keeps lapsing, so it may own no shards for this many milliseconds.
    case flapping(name: String, milliseconds: Int64)
    /// This node can no longer reach APNs (true), or can again (false).
    case cutOff(Bool)
    /// This node cannot replicate because its peers' data ports do not respond (true), or can again (false).
    case stranded(Bool)
    /// This node's disk has started failing or has recovered.
    case disk(DiskState)
    /// The named node's clock is this many milliseconds ahead of the members' median clock, or behind if negative.
    case clockOff(name: String, milliseconds: Int64)
    /// This machine's wall clock has jumped relative to the boot clock. The node waits for a new lease.
    case clockStepped(milliseconds: Int64)
    /// The coordinator has accepted this machine's wall clock after it jumped by this many milliseconds.
    case clockAccepted(milliseconds: Int64)
}
