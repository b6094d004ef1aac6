import Wire

/// The memory that this node would need to serve the shards that it replicates, summed by each shard's current owner.
/// Shards update the sums as they change, because there are thousands and the sums are read many times a second.
final class ReplicaSizes {
    private var bytes: [(owner: NodeID, count: Int)] = []

    func add(_ count: Int, to owner: NodeID?) {
        guard let owner, count != 0 else { return }
        guard let index = bytes.firstIndex(where: { $0.owner == owner }) else { return bytes.append((owner, count)) }
        bytes[index].count += count
        if bytes[index].count == 0 { bytes.remove(at: index) }
    }

    func count(of owner: NodeID) -> Int { bytes.first { $0.owner == owner }?.count ?? 0 }

    func largest(except node: NodeID) -> Int { bytes.reduce(0) { $1.owner == node ? $0 : max($0, $1.count) } }
}
