internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import Wire

/// I11 for zones: where the members could avoid it, no new replica gives its zone a write quorum, not even for one
/// epoch or while another zone is down.
extension World {
    mutating func checkZoneQuorum(_ item: PlacedShard, by coordinator: SimulatedNode) {
        let state: ClusterState = coordinator.core.state
        let before: [NodeID] = state.placement[item.shard].replicas
        let now: [NodeID] = item.entry.replicas
        // Smaller sets fill a vacancy wherever they can.
        guard before.count > 2, now.contains(where: { !before.contains($0) }), !scheme.lostShards.contains(item.shard)
        else { return }
        let takers: [String] = state.present.filter(\.takesShards).map(\.member.zone)
        let wanted: Int = min(replicas, takers.count)
        let room: Int = Set(takers).reduce(0) { room, zone in room + min(wanted / 2, takers.count { $0 == zone }) }
        guard Set(takers).count > 2, wanted > 2, room >= wanted, now.count >= wanted else { return }
        // A replica that the plan has given up stays only for want of another.
        let planned: [NodeID] = now.filter(coordinator.core.placementCandidates.contains)
        let zones: [String] = planned.compactMap { state.members[$0]?.member.zone }
        for zone in state.zones(of: now.filter { !before.contains($0) }).sorted()
        where zones.count(where: { $0 == zone }) >= item.entry.replicasNeeded {
            return fail(.oneOwnerPerEpoch, coordinator, "puts a write quorum of shard \(item.shard) into \(zone)")
        }
    }
}
