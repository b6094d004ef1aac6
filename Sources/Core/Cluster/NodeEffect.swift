package import CarillonActivityTypes
package import CarillonCoreTypes
package import CarillonDelivery
package import LiveActivity
package import Wire

/// Where a control message goes.
package enum MeshTarget: Hashable, Sendable {
    /// A node that has described itself.
    case member(Member)
    /// A configured address whose node is not known yet. The configured name selects its certificate.
    case seed(name: String, control: String)
    /// A second process that uses a member's name, at a different address from that member.
    case duplicate(Member)
}

/// An action that `NodeCore` asks the shell to perform. Effects must be performed in order. Large cases are indirect,
/// because copying any case costs as much as the largest.
package enum NodeEffect: Hashable, Sendable {
    /// Write these rows in one transaction and report `stored` or `storeFailed`. After a failure, the store must fail
    /// all further batches until one has `isRetry`, which contains the rows of all that failed.
    case store(batch: UInt64, writes: [StoreWrite], isRetry: Bool)
    /// Send on the control plane. A message that cannot be sent now is dropped, not queued.
    indirect case sendControl(ControlMessage, to: MeshTarget)
    /// Send on the data plane, in order. A message that does not fit the queue is dropped; the receiver detects the
    /// gap.
    indirect case sendReplication(ReplicationMessage, to: Member)
    /// Respond to a request of this node's own callers or of one that was forwarded to it.
    case reply(origin: UInt64, Reply)
    /// Tell the event's producer what became of it; best effort.
    indirect case receipt(Receipt)
    /// Offer the push to the lanes of these destinations. Its event record is already committed.
    indirect case offer(PushItem, [Destination])
    /// Make the lanes drop every `PushItem` that has one of these key handles, without reporting on them.
    case withdraw(keyHandles: [UInt64])
    /// Replace the lease under which pushes may be sent. Passing an expired one stops sending at once.
    case lease(SendingLease)
    /// Perform a channel operation at APNs. `intent` identifies the request in the `NodeInput.channel` that answers it.
    indirect case manage(intent: UInt64, app: UInt16, ChannelOperation)
    /// Log this notice.
    indirect case notice(Notice)
    /// Log this notice about the cluster.
    indirect case clusterNotice(ClusterNotice)
    /// An event has reached this stage, for `carillon trace`.
    case stage(TraceID, TraceStage)
    /// The data directory is older than the one that the cluster has seen of this node. The core has stopped: move the
    /// directory's files aside and restart empty, as after a lost disk.
    case directoryIsOld
    /// Peers ignore this process because they have seen a later start (a higher generation) of this node. The core has
    /// stopped: restart with the same directory.
    case runIsOver
    /// The drain is over: all shards are handed off, no node could take them, or it timed out. The node may stop.
    case drained
}
