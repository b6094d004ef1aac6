package import CarillonCoreTypes
import Wire

/// A shard's number together with its placement entry.
package struct PlacedShard: Hashable, Sendable {
    /// The shard's number: 0…4095 for keys, or `Shard.registry` (4096) for the device registry.
    package var shard: UInt16
    /// The shard's epoch, replicas and learners.
    package var entry: ShardEntry

    package init(shard: UInt16, entry: ShardEntry) {
        self.shard = shard
        self.entry = entry
    }

    /// The most distinct members that an encoded list of `PlacedShard` may name.
    static let membersMax = 4096

    /// Encodes or decodes a list: first a sorted table of member IDs, then the entries, which refer to members by their
    /// index in that table. Shards must be in strictly ascending order.
    static func code(_ list: inout [PlacedShard], _ coder: inout Coder) {
        var table = MemberTable(namedIn: list)
        coder.list(&table.members, limit: membersMax, smallest: NodeID.byteCount, blank: .none) { $0.code(&$1) }
        let blank = PlacedShard(shard: 0, entry: ShardEntry())
        coder.list(&list, limit: Placement.entryCount, smallest: 16, blank: blank) { item, coder in
            coder.shard(&item.shard)
            coder.field(&item.entry.epoch)
            coder.require(item.entry.epoch <= Placement.epochMax)
            table.code(&item.entry.replicas, limit: ShardEntry.replicasMax, &coder)
            table.code(&item.entry.learners, limit: membersMax, &coder)
            table.code(&item.entry.former, limit: ShardEntry.replicasMax, &coder)
        }
        coder.require(zip(list, list.dropFirst()).allSatisfy { $0.shard < $1.shard })
    }

    private struct MemberTable {
        var members: [NodeID]
        /// Each member's index in `members`. Only encoding uses it.
        private let places: [NodeID: UInt16]

        init(namedIn list: [PlacedShard]) {
            var named: Set<NodeID> = []
            for item in list {
                for nodes in [item.entry.replicas, item.entry.learners, item.entry.former] { named.formUnion(nodes) }
            }
            members = named.sorted()
            places = Dictionary(uniqueKeysWithValues: members.enumerated().map { ($1, UInt16($0)) })
        }

        /// Encodes or decodes a list of distinct nodes, each as its index in `members`.
        func code(_ nodes: inout [NodeID], limit: Int, _ coder: inout Coder) {
            coder.list(&nodes, limit: limit, smallest: 2, blank: .none) { node, coder in
                var place = places[node] ?? 0
                coder.field(&place)
                if Int(place) < members.count { node = members[Int(place)] } else { coder.refuse() }
            }
            coder.require(Set(nodes).count == nodes.count)
        }
    }
}
