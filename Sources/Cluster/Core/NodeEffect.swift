public import Delivery
public import LiveActivity
public import Wire

/// Where a control message goes.
public enum MeshTarget: Hashable, Sendable {
    /// A node that has described itself.
    case member(Member)
    /// A configured address whose node is not known yet. The configured name selects its certificate.
    case seed(name: String, control: String)
    /// A second process that uses a member's name, at a different address from that member.
    case twin(Member)
}

/// What a node's core wants done. The order of effects is the order in which they are to be carried out. Large cases
/// are indirect, because copying any case costs as much as the largest.
public enum NodeEffect: Hashable, Sendable {
    /// Write these rows in one transaction and report `stored` or `storeFailed`; see `OwnerEffect.store` for the rule
    /// about retries.
    case store(batch: UInt64, writes: [StoreWrite], isRetry: Bool)
    /// Send on the control plane, now or not at all.
    indirect case sendControl(ControlMessage, to: MeshTarget)
    /// Send on the data plane, in order. A message that does not fit the queue is dropped; the receiver detects the
    /// gap.
    indirect case sendReplication(ReplicationMessage, to: Member)
    /// Answer a request of this node's own callers or of one that was forwarded to it.
    case reply(origin: UInt64, Reply)
    /// Tell the event's producer what became of it; best effort.
    indirect case receipt(Receipt)
    /// Give the item to the lanes of these destinations: its record is on W copies.
    indirect case offer(PushItem, [Destination])
    /// The lanes forget everything of these tickets; no report is awaited.
    case withdraw(tickets: [UInt64])
    /// Sending to APNs is allowed while this lease holds; one that is over stops it at once.
    case lease(SendingLease)
    /// Ask APNs to manage channels.
    indirect case manage(intent: UInt64, app: UInt16, ChannelOperation)
    /// Worth a line in the log.
    indirect case notice(Notice)
    /// Something about the cluster that is worth a line in the log.
    indirect case clusterNotice(ClusterNotice)
    /// Where an event is on its way, for `carillon trace`.
    case stage(TraceID, TraceStage)
    /// The data directory is older than the one that the cluster has seen of this node. The core has stopped: move the
    /// directory's files aside and restart empty, as after a lost disk.
    case directoryIsOld
    /// Peers ignore this run because they have seen a later generation of this node. The core has stopped: restart with
    /// the same directory.
    case runIsOver
    /// Everything that the node owned is handed over, or nobody could take it: it may stop.
    case drained
}

/// A step of an event that the core sees. The gateway tells the Ingest and Route steps, and the acknowledgement ends
/// Replicate.
public enum TraceStage: Hashable, Sendable {
    /// The event became the latest record of the key that has this ticket.
    case accepted(Record, ticket: UInt64)
    /// The event was released to the lanes.
    case admitted
    /// The event was released to the lanes after being deferred for this reason.
    case admittedAfter(Deferral)
    /// The event leaves with a later stamp than it was accepted with.
    case restamped
    /// A lane could not deliver the event and tries again.
    case retried(reason: String)
    /// The event has its outcome.
    case settled(EventOutcome)
}

/// What an operator should know of the cluster.
public enum ClusterNotice: Hashable, Sendable {
    /// The cluster was made by this node.
    case chartered(cluster: NodeID, voters: Int)
    /// This node has joined.
    case joined(cluster: NodeID)
    /// This node may not join; it goes on asking.
    case refused(RefusalReason, detail: String)
    /// A member's state changed.
    case member(name: String, MemberState)
    /// Two processes run under one name; the cluster goes on with one of them.
    case twin(name: String, goesOn: String, waits: String)
    /// The coordinator has changed; `name` is nil if there is none.
    case coordinator(name: String?, term: UInt64)
    /// This node's lease began or ended.
    case lease(isHeld: Bool)
    /// Shards that this node now serves, and how long it took, in milliseconds since it was given them.
    case tookOver(shards: Int, milliseconds: Int64)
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
