import CarillonConsensus
import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonOwner
import CarillonPrimitives
import CarillonReplication
import Codes
import Wire

/// Decides which node serves a request, or why none can.
final class RequestRouter {
    private let me: NodeID
    private let owner: OwnerCore
    private let membership: Membership
    private let shards: ShardSet
    private let log: ClusterLog
    private let trust: PeerTrust
    private let removal: Removal
    private let lease: LeaseKeeper
    private let leadership: Leadership
    private let handoff: Handoff
    private let loader: ShardLoadQueue
    private let health: DegradationMonitor

    /// The longest that a normal election takes, in milliseconds. After that, refusals mention the missing coordinator.
    private static let electionMillisecondsMax: Int64 = 3_000

    init(
        _ me: NodeID, _ owner: OwnerCore, _ membership: Membership, _ shards: ShardSet, _ log: ClusterLog,
        _ trust: PeerTrust, _ removal: Removal, _ lease: LeaseKeeper, _ leadership: Leadership, _ handoff: Handoff,
        _ loader: ShardLoadQueue, _ health: DegradationMonitor
    ) {
        self.me = me
        self.owner = owner
        self.membership = membership
        self.shards = shards
        self.log = log
        self.trust = trust
        self.removal = removal
        self.lease = lease
        self.leadership = leadership
        self.handoff = handoff
        self.loader = loader
        self.health = health
    }

    func frozenShards(now: Moment) -> FrozenShards {
        FrozenShards(me, membership, shards, log, hasLease: lease.maySend(now: now))
    }

    /// The routing of any request while this node belongs to no cluster: a retryable refusal.
    static var beforeJoining: Routing { .nowhere(Fault(.shardMoves, "the node has not joined a cluster yet")) }

    /// The routing of any request once this node was removed: a refusal that is retryable, since other nodes can serve.
    private static var afterRemoval: Routing {
        .nowhere(Fault(.shardMoves, "this node was removed from its cluster; use another node"))
    }

    /// The routing of any request below the floor: a refusal that is retryable, since older nodes can serve.
    private static var belowFloor: Routing {
        let level: String = FeatureLevel.floor.release
        return .nowhere(
            Fault(.shardMoves, "this node serves nothing until the cluster has the feature level of \(level)"))
    }

    /// The `shardMoves` fault, with `detail`, for a request whose shard is not served. If there has been no coordinator
    /// for `electionMillisecondsMax`, it adds that failover is blocked.
    func unserved(_ detail: String, now: Moment) -> Fault {
        let time = now.boot - trust.ledAt
        guard log.consensus?.leader == nil, time >= Self.electionMillisecondsMax else {
            return Fault(.shardMoves, detail)
        }
        let cause = "this node has seen no coordinator for \(time / 1000) s, so failover is blocked"
        return Fault(.shardMoves, "\(detail); \(cause): a majority of voters may be down or unreachable")
    }

    /// The refusal for a request that is this node's to serve. A node that cannot write loses its lease and its
    /// shards, so that is the cause to name. Waiting helps only if another node can take them.
    private func refusal(_ fault: @autoclosure () -> Fault) -> Routing {
        guard let disk = health.diskWatch.problem, let name = membership.row(me)?.member.name else {
            return .nowhere(fault())
        }
        let peers: [MemberRow?] = log.state.members.values.filter { $0.member.id != me && !$0.isRemoved }
            .map { membership.row($0.member.id) }
        let cause: String = "\(name) cannot write, because its disk is \(disk.name)"
        let usual: Fault = fault()
        guard peers.allSatisfy({ $0?.state == .alive }) else {
            return .nowhere(Fault(usual.code, "\(cause), and other nodes are not responding"))
        }
        return .nowhere(Fault(peers.contains { $0?.member.disk == .well } ? usual.code : .notStored, cause))
    }

    /// Where to send a request about a key.
    func route(_ key: Key, now: Moment) -> Routing {
        guard !removal.isRemoved else { return Self.afterRemoval }
        guard let shard = log.shard(of: key) else { return Self.beforeJoining }
        return route(shard: shard, now: now)
    }

    /// Where to send a query for a key's status. Unlike other requests, it cannot wait for the key's shard to be
    /// loaded.
    func routeQuery(_ key: Key, now: Moment) -> Routing {
        let way = route(key, now: now)
        guard way == .here, let shard = log.shard(of: key), !owner.serves(shard) else { return way }
        return .nowhere(Fault(.shardMoves, "shard \(shard) is loading"))
    }

    /// Where to send a request about the tokens of devices: to the registry's owner.
    func routeRegistry(now: Moment) -> Routing { routeRequest(shard: Shard.registry, now: now) }

    /// Where to ask for a page of an export.
    func routeExport(at cursor: ExportCursor, now: Moment) -> Routing {
        guard !removal.isRemoved, !log.isBelowFloor, let member = frozenShards(now: now).exporter(at: cursor) else {
            return routeRequest(shard: cursor.shard, now: now)
        }
        return member.id == me ? .here : .node(member)
    }

    func routeRequest(shard: UInt16, now: Moment) -> Routing {
        guard !removal.isRemoved else { return Self.afterRemoval }
        return route(shard: shard, now: now)
    }

    func route(shard: UInt16, now: Moment) -> Routing {
        guard let owner = log.state.placement.owner(of: shard) else {
            return .nowhere(unserved("shard \(shard) has no owner yet", now: now))
        }
        guard !log.isBelowFloor else { return Self.belowFloor }
        guard owner == me else {
            let way = route(to: owner)
            guard case .nowhere(let fault) = way else { return way }
            return .nowhere(unserved(fault.detail, now: now))
        }
        guard shards.isActive(shard), !shards.isAfterLoss(shard), !loader.isReadingAudience(of: shard) else {
            return refusal(unserved("failover of shard \(shard) is in progress", now: now))
        }
        guard !handoff.contains(shard) else {
            return refusal(Fault(.shardMoves, "handoff of shard \(shard) is in progress"))
        }
        guard lease.maySend(now: now) else { return refusal(unserved("the node has no lease", now: now)) }
        return .here
    }

    /// Where to send a request for the coordinator, such as one about channels.
    func routeCoordinator() -> Routing {
        guard !removal.isRemoved, log.isBelowFloor else { return routeRepair() }
        return log.hasShardsBelowFloor ? Self.belowFloor : .nowhere(Fault(.noCoordinator))
    }

    /// The way to the coordinator, at any feature level.
    func routeRepair() -> Routing {
        guard !removal.isRemoved else { return Self.afterRemoval }
        if leadership.coordinatesTerm != nil { return .here }
        guard let leader = log.coordinatorID, leader != me else { return refusal(Fault(.noCoordinator)) }
        return route(to: leader)
    }

    private func route(to node: NodeID) -> Routing {
        guard let row = membership.row(node), row.state != .dead, row.state != .left else {
            return .nowhere(Fault(.shardMoves, "the responsible node is not responding"))
        }
        return .node(row.member)
    }
}
