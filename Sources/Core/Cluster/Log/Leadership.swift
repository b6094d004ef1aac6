import CarillonActivityTypes
import CarillonConsensus
import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonPrimitives
import CarillonReplication
import Codes
import Wire

/// Runs the `Coordinator` while this node leads the Raft log, and passes it operators' commands.
final class Leadership {
    private let me: NodeID
    private let membership: Membership
    private let shards: ShardSet
    private let log: ClusterLog
    private let outbox: Outbox
    private let peers: PeerSender
    private let lease: LeaseKeeper
    private let health: DegradationMonitor
    private let channels: ChannelService
    private let outlines: OutlineExchange
    private let placement: PlacementService

    /// How often a coordinator that cannot serve checks whether another voter should lead, in milliseconds.
    private static let resignMilliseconds: Int64 = 1_000
    /// Longer, because a leader does nothing during an attempt, and an outlier can do most of the work.
    private static let outlierResignMilliseconds: Int64 = 10_000
    /// This node's `Coordinator`, which acts only while the node leads; nil until the node belongs to a cluster.
    private(set) var coordinator: Coordinator?
    private(set) var coordinatesTerm: UInt64?
    private var knownCoordinator: NodeID?
    /// When a coordinator that cannot serve next checks whether another voter should lead.
    private var resignAt: BootTime = .distantPast

    init(
        _ me: NodeID, _ membership: Membership, _ shards: ShardSet, _ log: ClusterLog, _ outbox: Outbox,
        _ peers: PeerSender, _ lease: LeaseKeeper, _ health: DegradationMonitor, _ channels: ChannelService,
        _ outlines: OutlineExchange
    ) {
        self.me = me
        self.membership = membership
        self.shards = shards
        self.log = log
        self.outbox = outbox
        self.peers = peers
        self.lease = lease
        self.health = health
        self.channels = channels
        self.outlines = outlines
        placement = PlacementService(membership, log, outbox)
    }

    func join(_ coordinator: Coordinator) { self.coordinator = coordinator }

    /// Starts or stops coordinating when leadership changes. A leader coordinates once it has applied an entry of its
    /// own term, because only then is its state known to be current.
    func watchRole(now: Moment) {
        guard let consensus = log.consensus else { return }
        if consensus.leader != knownCoordinator {
            knownCoordinator = consensus.leader
            let name = consensus.leader.flatMap {
                log.state.members[$0]?.member.name ?? membership.row($0)?.member.name
            }
            outbox.emit(.clusterNotice(.coordinator(name: name, term: consensus.term)))
            shards.reportAll()
            coordinator?.know(coordinator: consensus.leader)
            lease.know(coordinator: consensus.leader, now: now.boot)
        }
        let term = consensus.isEstablished && !log.isLeftBehind ? consensus.term : nil
        guard term != coordinatesTerm else {
            if let coordinator { placement.confirm(coordinator, now: now) }
            return
        }
        if coordinatesTerm != nil {
            coordinator?.end()
            channels.stepDown()
            placement.stepDown()
        }
        coordinatesTerm = term
        guard let term else { return }
        coordinator?.begin(term: term, formerLease: lease.longestLease(now: now.boot), now: now)
        // Ask for a lease again at once. This node's request at the election came too early, and the coordinator needs
        // this node's clock to decide between two others that disagree.
        lease.know(coordinator: me, now: now.boot)
        lease.hurry()
        if isOutlier { resignAt = .distantPast }
        resignIfOutlier(now: now)
        channels.lead(with: coordinator)
    }

    func coordinate(now: Moment) {
        guard coordinatesTerm != nil else { return }
        resignIfDegraded(now: now)
        resignIfFloorIsBlocked(now: now)
        resignIfOutlier(now: now)
        guard coordinator?.nextDeadline ?? .distantFuture <= now.boot, let consensus = log.consensus,
            let bootstrapConfig = log.bootstrapConfig
        else { return }
        reportOutliers()
        coordinator?.tick(
            state: log.state, view: membership.rows, voters: consensus.voters, bootstrapConfig: bootstrapConfig,
            hasQuorum: consensus.hasQuorum(now: now.boot), now: now)
    }

    /// Transfers leadership to a healthy voter if this node cannot serve (`DegradationMonitor.isDegraded`) and owns no
    /// shards any more. A coordinator needs APNs to manage channels, and one with a failing disk depends on the other
    /// voters' replicas of the log.
    private func resignIfDegraded(now: Moment) {
        guard health.isDegraded, now.boot >= resignAt, let consensus = log.consensus else { return }
        resignAt = now.boot + Self.resignMilliseconds
        guard !log.state.placement.entries.contains(where: { $0.owner == me }) else { return }
        guard let heir = agreeingHeir ?? heirs.first else { return }
        consensus.transfer(to: heir, now: now.boot)
    }

    /// This node cannot hear a member that holds the cluster below the floor, and so cannot grant it a lease. A voter
    /// of the previous release can.
    private func resignIfFloorIsBlocked(now: Moment) {
        guard log.hasShardsBelowFloor, now.boot >= resignAt,
            coordinator?.isFloorBlocked(state: log.state, view: membership.rows) == true,
            let heir = heirs.first(where: { membership.row($0)?.member.minor == MeshHeader.previousMinor })
        else { return }
        resignAt = now.boot + Self.resignMilliseconds
        log.consensus?.transfer(to: heir, now: now.boot)
    }

    /// An outlier would manage an app's channels under the wrong bundle ID, or not at all. The log takes no proposals
    /// during a transfer, so a new leader begins one before it looks at the channels.
    private func resignIfOutlier(now: Moment) {
        guard now.boot >= resignAt, isOutlier, let heir = agreeingHeir else { return }
        resignAt = now.boot + Self.outlierResignMilliseconds
        log.consensus?.transfer(to: heir, now: now.boot)
    }

    private var isOutlier: Bool { outlines.outliers[me] != nil }

    /// The other voters that could lead.
    private var heirs: [NodeID] {
        (log.consensus?.voters.voters ?? []).filter { voter in
            guard voter != me, let row = membership.row(voter) else { return false }
            return row.state == .alive && !row.member.isDraining && !row.member.isHindered
        }
    }

    /// After an election, the leader that has just died still counts as alive, but is not in step.
    private var agreeingHeir: NodeID? {
        heirs.first { outlines.outliers[$0] == nil && (!isOutlier || log.consensus?.isInSync($0) == true) }
    }

    func reportOutliers() { coordinator?.know(outliers: Set(outlines.outliers.keys)) }

    func settleCoordinator(now: Moment) {
        for effect in coordinator?.takeEffects() ?? [] {
            switch effect {
            case .propose(let commands):
                _ = log.consensus?.propose(
                    ClusterCommand.encode(commands), now: now.boot)
            case .changeVoters(let voters):
                _ = log.consensus?.changeVoters(voters, now: now.boot)
            case .send(let message, let node): peers.send(.coordination(message), to: node)
            case .notice(let notice): outbox.emit(.clusterNotice(notice))
            }
        }
    }

    // MARK: Operators

    /// The shards that no node can serve at the moment; empty on a node that does not coordinate.
    func stuckShards(now: Moment) -> [StuckShard] {
        guard coordinatesTerm != nil, let coordinator else { return [] }
        return coordinator.stuckShards(state: log.state, view: membership.rows, now: now)
    }

    /// Whether the cluster serves every shard while `node` is down. Only a coordinator with a quorum can say so.
    func servesEveryShard(without node: NodeID, now: Moment) -> Bool {
        guard coordinatesTerm != nil, log.hasQuorum(now: now), let coordinator else { return false }
        return coordinator.servesEveryShard(without: node, state: log.state, view: membership.rows, now: now)
    }

    /// The voters that are joining, leaving or not alive; empty on a node that does not coordinate.
    func unsettledVoters(now: Moment) -> [NodeID] {
        guard coordinatesTerm != nil, let coordinator, let consensus = log.consensus,
            let bootstrapConfig = log.bootstrapConfig
        else {
            return []
        }
        return coordinator.unsettledVoters(
            state: log.state, view: membership.rows, voters: consensus.voters, bootstrapConfig: bootstrapConfig,
            now: now)
    }

    func handle(_ request: PlacementRequest, for origin: UInt64, now: Moment) {
        guard coordinatesTerm != nil, let coordinator else { return outbox.emit(ChannelController.moved(origin)) }
        placement.handle(request, origin: origin, coordinator, now: now)
    }

    func acceptLoss(of shards: Set<UInt16>?, for origin: UInt64, now: Moment) {
        guard coordinatesTerm != nil else { return outbox.emit(ChannelController.moved(origin)) }
        let stuck =
            coordinator?.acceptLoss(of: shards, state: log.state, view: membership.rows, now: now) ?? []
        outbox.emit(.reply(origin: origin, .lossAccepted(stuck)))
        if !stuck.isEmpty { outbox.emit(.clusterNotice(.lossAccepted(shards: stuck.map(\.shard)))) }
    }

    func remove(named name: String, acceptsLoss: Bool, for origin: UInt64, now: Moment) {
        guard coordinatesTerm != nil else { return outbox.emit(ChannelController.moved(origin)) }
        let fault = coordinator?.remove(
            named: name, acceptsLoss: acceptsLoss, state: log.state, view: membership.rows, now: now)
        if let fault {
            return outbox.emit(
                .reply(origin: origin, .refused(fault, retryMilliseconds: fault.code.retryable ? 1000 : nil)))
        }
        outbox.emit(.reply(origin: origin, .memberRemoved(name: name)))
        outbox.emit(.clusterNotice(.memberRemoved(name: name)))
    }
}
