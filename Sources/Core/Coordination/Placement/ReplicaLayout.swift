import CarillonCoreTypes

/// How many replicas each shard should have, and how many of them one zone may hold.
///
/// A cluster in three or more zones never lets one zone hold a write quorum, or an acknowledged event could be lost
/// with that zone. When a zone fails, the other two get two replicas each: three of those four always span both zones,
/// and any one node may still fail. If they lack the nodes for that, the failed zone's replicas stay in their sets, as
/// in a cluster of three with one node down.
struct ReplicaLayout: Hashable, Sendable {
    var replicas: Int
    /// Nil if spreading the replicas is only preferred, as with fewer than three zones. There, no layout survives the
    /// loss of either zone, and a limit would only cost replicas.
    var perZoneMax: Int?

    /// With two replicas a write needs both, so they must be rebuilt wherever there is room.
    private static let replicasMin: Int = 3
    private static let zonesMin: Int = 3

    /// The most replicas of one shard that nodes in these zones can hold.
    static func room(in zones: [String], perZoneMax: Int) -> Int {
        Dictionary(zones.map { ($0, 1) }, uniquingKeysWith: +).values.reduce(0) { $0 + min($1, perZoneMax) }
    }
}

extension ReplicaLayout {
    /// Each list has the zone of each node: `members` of all that take shards, even if they are down, `candidates` of
    /// those that the plan may use, and `living` of those that are up.
    init(wanted: Int, members: [String], candidates: [String], living: [String]) {
        let quorum: Int = ShardEntry.writesNeeded(of: wanted)
        let limit: Int = quorum - 1
        let canSpread: Bool =
            wanted >= Self.replicasMin && Set(members).count >= Self.zonesMin
            && Self.room(in: members, perZoneMax: limit) >= wanted
        // Without a spread quorum, only shards whose loss was accepted are served, and they need replicas anywhere.
        guard canSpread, Self.room(in: living, perZoneMax: limit) >= quorum else {
            self.init(replicas: wanted, perZoneMax: nil)
            return
        }
        let widerLimit: Int = ShardEntry.writesNeeded(of: wanted + 1) - 1
        let needsOneMore: Bool =
            Self.room(in: candidates, perZoneMax: limit) < wanted
            && Self.room(in: candidates, perZoneMax: widerLimit) > wanted
        self.init(replicas: needsOneMore ? wanted + 1 : wanted, perZoneMax: needsOneMore ? widerLimit : limit)
    }
}
