import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// The members that started with other settings than all the others. They own a shard only if no other replica can.
struct Outliers {
    private var nodes: Set<NodeID> = []
    /// When each first asked for a lease.
    private var firstRequests: [NodeID: (generation: UInt64, at: BootTime)] = [:]

    func contains(_ node: NodeID) -> Bool { nodes.contains(node) }

    mutating func replace(with nodes: Set<NodeID>) {
        guard nodes != self.nodes else { return }
        self.nodes = nodes
        firstRequests = firstRequests.filter { nodes.contains($0.key) }
    }

    /// Records a lease request, and returns the time of that process's first one.
    mutating func recordRequest(of member: Member, now: BootTime) -> BootTime {
        let generation: UInt64 = member.incarnation.generation
        if let first = firstRequests[member.id], first.generation == generation { return first.at }
        firstRequests[member.id] = (generation, now)
        return now
    }
}

extension Coordinator {
    /// Whether an outlier must wait for its first lease. One that restarts quickly is still the owner of its shards,
    /// and would serve them with its settings until it had handed them off. Without a lease they fail over at once.
    /// The wait is bounded for the sake of shards that nobody else can serve.
    func delaysFirstLease(of member: Member, _ state: ClusterState, now: BootTime) -> Bool {
        guard outliers.contains(member.id), leases[member.id] == nil else { return false }
        let since: BootTime = max(outliers.recordRequest(of: member, now: now), formerLeasesEnd)
        return now < since + settings.leaseMilliseconds
            && state.placement.entries.contains { $0.owner == member.id && $0.replicas.count > 1 }
    }
}
