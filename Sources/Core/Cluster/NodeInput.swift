package import CarillonActivityTypes
package import CarillonCards
package import CarillonDelivery
package import Wire

/// An input to `NodeCore`.
package enum NodeInput: Sendable {
    /// A request of a producer or admin for which `NodeCore.route` returned `Routing.here`.
    case request(OwnerInput)
    /// A message on the control plane, whose sender has been authenticated.
    indirect case control(ControlMessage, MeshHeader)
    /// A replication message on the data plane, whose sender has been authenticated.
    indirect case replication(ReplicationMessage, MeshHeader)
    /// The lists of their current cards that phones send routinely, received by this node or forwarded by another.
    case cardLists([CardList])
    /// All batches of disk writes up to this number are durable.
    case stored(batch: UInt64)
    /// This batch could not be written, and why.
    case storeFailed(batch: UInt64, DiskState = .failing)
    /// Reports from lanes. All reports from one call of a lane table come in one input.
    case report([LaneReport])
    /// A request about channels that `routeCoordinator` routed to this node, or APNs' response to a
    /// `NodeEffect.manage`.
    indirect case channel(ChannelInput)
    /// An operator accepts the loss of the missing replicas of these shards; nil means all stuck shards. For the
    /// coordinator only; see `routeCoordinator`.
    case acceptLoss(origin: UInt64, of: Set<UInt16>?)
    /// An operator removes a member for good. For the coordinator only.
    case remove(origin: UInt64, name: String, acceptsLoss: Bool)
    /// A request about draining, weights or rebalancing. For the coordinator only.
    indirect case placement(origin: UInt64, PlacementRequest)
    /// The node is about to stop, and must hand off its shards. With `isFinal`, it leaves the cluster permanently.
    case drain(isFinal: Bool)
    /// The sending threads report a change in whether APNs is reachable.
    case reach(Reach)
    /// Time has passed.
    case tick
}
