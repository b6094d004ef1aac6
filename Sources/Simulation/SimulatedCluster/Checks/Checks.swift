internal import CarillonCluster
internal import CarillonDelivery
internal import Wire

/// The invariant checks that run throughout a simulation. Most observe the messages that nodes send to each other and
/// to APNs; `log` and `replicas` inspect the nodes' state directly.
struct Checks: Sendable {
    typealias Problem = (Violation.Invariant, String)

    var consensus = ConsensusChecks()
    var chatter = ChatterChecks()
    var membership = MembershipChecks()
    var shards = ShardChecks()
    var leases: LeaseChecks
    var deliveries = DeliveryChecks()
    var channels = ChannelChecks()
    var receipts = ReceiptChecks()
    var ceiling = ClusterSpending()
    var states = StateChecks()
    var log: LogChecks
    var replicas: ReplicaChecks
    var placement: PlacementChecks

    /// `watched` lists the shards whose replicas are checked, `placed` all shards that the coordinator assigns to
    /// nodes.
    init(nodes: Int, watched: [UInt16], placed: [UInt16], replicas: Int, rebalanceAfterMilliseconds: Int64) {
        log = LogChecks(nodes: nodes)
        self.replicas = ReplicaChecks(nodes: nodes, watched: watched)
        leases = LeaseChecks(nodes: nodes)
        placement = PlacementChecks(
            shards: placed, replicas: replicas, rebalanceAfterMilliseconds: rebalanceAfterMilliseconds)
    }

    /// A node has started.
    mutating func started(_ core: NodeCore, on node: Int, isFromBackup: Bool) -> Problem? {
        let member = core.member
        leases.started(node)
        log.started(node, at: core.stateIndex)
        replicas.started(node)
        return membership.started(member, isFromBackup: isFromBackup)
    }

    /// A node sends a control message.
    mutating func sent(_ message: ControlMessage, _ header: MeshHeader, by node: Int, at time: Int64) -> Problem? {
        if let problem = chatter.sent(by: node, at: time) { return problem }
        membership.speaks(header)
        switch message {
        case .membership(let message): return membership.sent(message, header)
        case .consensus(let message): return consensus.sent(message, header, at: time)
        case .coordination(.leaseRequest(let request, let member, _, _, _)):
            leases.asks(node, request, at: time)
            // The request describes its sender, and may be the first message with a new incarnation.
            return membership.said(member.id, member.incarnation, header)
        case .coordination: break
        }
        return nil
    }

    /// A node sends a replication message.
    mutating func sent(_ message: ReplicationMessage, _ header: MeshHeader, by node: Int) -> Problem? {
        shards.sent(message, header)
    }

    /// A message reached its receiver's mailbox.
    mutating func arrived(_ message: ControlMessage, in parcel: Parcel, at time: Int64) {
        leases.arrived(message, from: parcel.from, to: parcel.to, at: time)
    }

    /// Records that a request reached APNs. Returns true if no newer stamp arrived for its destination before.
    mutating func arrived(_ item: PushItem, at place: Destination) -> Bool { deliveries.arrived(item, at: place) }
}
