internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import Wire

/// Checks that all nodes have the same cluster state at the same log index (I4), and that the number of effects waiting
/// for the disk is bounded (part of I22).
struct StateChecks: Sendable {
    private static let heldBackMax = 100_000
    /// States are compared at log indices that are multiples of this.
    private static let every: UInt64 = 4

    private var seen: [Int: UInt64] = [:]
    private var hashes: [UInt64: UInt64] = [:]

    /// A core has ended a turn.
    mutating func turned(_ core: NodeCore, on node: Int) -> Checks.Problem? {
        guard core.heldBackCount < Self.heldBackMax else {
            return (.queuesAreBounded, "\(core.heldBackCount) effects wait for the disk")
        }
        let index = core.stateIndex
        guard index % Self.every == 0, index > 0, seen[node] != index else { return nil }
        seen[node] = index
        let hash = Self.hash(core.state)
        guard let before = hashes[index] else {
            hashes[index] = hash
            return nil
        }
        return before == hash ? nil : (.stateMachineSafety, "its state at entry \(index) is another than elsewhere")
    }

    private static func hash(_ state: ClusterState) -> UInt64 {
        var hash = TraceHash()
        hash.mix(state.channels.count)
        for entry in state.placement.entries {
            hash.mix(entry.epoch)
            hash.mix(entry.former.count)
            for replica in entry.replicas { hash.mix(replica.low) }
        }
        return hash.value
    }
}
