import CarillonCluster
import CarillonPrimitives
import Codes
import Wire

/// Relays requests through a third node when two live nodes cannot reach each other.
///
/// The coordinator is the preferred relay: every serving owner has a lease, so the coordinator reaches it. A request
/// takes at most one detour. To keep their order, the requests for a shard use one route at a time; those on another
/// route must first be answered or given up.
extension Gateway {
    /// If the coordinator cannot be the relay, the connected nodes take turns as relay for this long each.
    private static let turnMilliseconds: Int64 = 10_000

    /// The next hop towards `member`: the member itself or a relay; nil if no route is usable now.
    func neighbour(
        towards member: Member, for request: OutgoingRequest, _ call: Call, _ core: NodeCore, now: Moment
    ) -> Member? {
        var neighbour = member
        if gaps.contains(member.name, now: now.boot) {
            guard !call.isOnDetour, let third = third(besides: member.id, core, now: now) else { return nil }
            neighbour = third
        }
        return forwards.keepsOrder(of: request, for: member.id, by: neighbour.id) ? neighbour : nil
    }

    /// Returns `way`, or a refusal if it is `here` while this node's earlier requests for the shard are still being
    /// relayed. Requests from other nodes are not refused, because they may be those earlier ones.
    func inOrder(_ way: Routing, of shard: @autoclosure () -> UInt16?, _ call: Call) -> Routing {
        guard forwards.hasDetours, way == .here, call.hops == 0, let shard = shard(), forwards.isOnDetour(shard)
        else { return way }
        return .nowhere(Fault(.shardMoves, "Earlier requests for shard \(shard) are still being relayed"))
    }

    /// Where to send an event for this key. It is refused if it would overtake requests that are still being relayed.
    func route(_ key: Key, _ call: Call, _ core: NodeCore, now: Moment) -> Routing {
        inOrder(core.route(key, now: now), of: core.shard(of: key), call)
    }

    /// Refuses a request that has no route, or sends it to a relay. The relay is tried if this node has no lease and
    /// cannot reach some live member, because its view of who owns the shard may then be outdated.
    @inline(never)
    mutating func refuseOrAskAnother(
        _ request: OutgoingRequest, _ call: Call, _ fault: Fault, _ core: NodeCore, now: Moment
    ) {
        let boot = now.boot
        guard core.leaseUntil <= boot, call.hops == 0, gaps.areThere(now: boot), forwards.hasRoom(for: call.user),
            !core.isHeldBelowFloor, let third = third(besides: nil, core, now: now),
            forwards.keepsOrder(of: request, for: third.id, by: third.id)
        else { return refuse(request, call, fault) }
        handOn(request, call, by: third, isDetour: true, core, now: now)
    }

    private func third(besides member: NodeID?, _ core: NodeCore, now: Moment) -> Member? {
        let own = core.id
        let coordinatorID = core.coordinatorID
        let connected = core.members.filter { row in
            row.state == .alive && row.member.id != own && row.member.id != member
                && gaps.isConnected(row.member.name)
        }
        guard !connected.isEmpty else { return nil }
        let coordinator = connected.first { $0.member.id == coordinatorID }
        return (coordinator ?? connected[Int(now.boot.milliseconds / Self.turnMilliseconds) % connected.count]).member
    }
}
