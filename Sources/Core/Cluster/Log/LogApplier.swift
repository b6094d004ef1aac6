import CarillonConsensus
import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonOwner
import CarillonPrimitives
import CarillonReplication
import Wire

/// Carries out the effects of `Consensus`, and passes committed changes to the parts that they concern.
final class LogApplier {
    private let me: NodeID
    private let owner: OwnerCore
    private let membership: Membership
    private let shards: ShardSet
    private let log: ClusterLog
    private let outbox: Outbox
    private let peers: PeerSender
    private let lease: LeaseKeeper
    private let links: LinkProber
    private let channels: ChannelService
    private let leadership: Leadership
    private let handoff: Handoff
    private let failover: Failover

    init(
        _ me: NodeID, _ owner: OwnerCore, _ membership: Membership, _ shards: ShardSet, _ log: ClusterLog,
        _ outbox: Outbox, _ peers: PeerSender, _ lease: LeaseKeeper, _ links: LinkProber, _ channels: ChannelService,
        _ leadership: Leadership, _ handoff: Handoff, _ failover: Failover
    ) {
        self.me = me
        self.owner = owner
        self.membership = membership
        self.shards = shards
        self.log = log
        self.outbox = outbox
        self.peers = peers
        self.lease = lease
        self.links = links
        self.channels = channels
        self.leadership = leadership
        self.handoff = handoff
        self.failover = failover
    }

    func settleConsensus(now: Moment) {
        for effect in log.consensus?.takeEffects() ?? [] {
            switch effect {
            case .save(let writes, let mark): outbox.write(writes, mark: mark)
            case .send(let message, let node, let isAfterSave):
                if isAfterSave {
                    peers.sendAfterStored(.consensus(message), to: node)
                } else {
                    peers.send(.consensus(message), to: node)
                }
            case .apply(let entry): apply(entry, now: now)
            case .install(let bytes, let index): install(bytes, index, now: now)
            case .roleChanged: break
            }
        }
        leadership.watchRole(now: now)
        channels.releaseReplies(now: now)
    }

    /// Tells membership and the shards which nodes the log has removed. Once this node has had a lease, which shows
    /// that its log is current, also gives membership the full list of enrolled nodes.
    func noteMembers() {
        let removed = Set(log.state.members.filter(\.value.isRemoved).keys)
        membership.setRemoved(removed)
        shards.removed = removed
        guard lease.hadLease || membership.knowsEnrolled else { return }
        membership.setEnrolled(Set(log.state.members.keys).subtracting(removed))
    }

    /// The highest feature level that this node supports. With `mesh_protocol = "previous"` it is below the newest,
    /// because the node would drop fields that a cluster at a higher level relies on.
    private var ownLevel: FeatureLevel { FeatureLevel(meshMinor: membership.me.minor) }

    private func apply(_ entry: LogEntry, now: Moment) {
        guard !log.isLeftBehind else { return }
        if entry.kind == .command, ClusterCommand.isNewer(entry.payload) { return stayBehind(now: now) }
        if ownLevel < .newest, ownLevel < ClusterCommand.level(of: entry) { return stayBehind(now: now) }
        membership.setStateIndex(entry.index)
        if entry.kind == .command {
            let before = log.state.placement
            let changes = log.apply(entry.payload)
            owner.featureLevel = log.featureLevel
            owner.setPauses(log.state.appPauses)
            for change in changes { applyChange(change, before, now: now) }
            countMembers()
        }
        channels.applied(upTo: entry.index, now: now)
        log.compactLog(upTo: entry.index)
    }

    private func applyChange(_ change: ClusterChange, _ before: Placement, now: Moment) {
        switch change {
        case .placed(let shards), .confirmed(let shards):
            for shard in shards { place(shard, before: before[shard], now: now) }
        case .channel(let key, _): channels.showChannel(key, now: now)
        case .removed: noteMembers()
        case .enrolled(let node): noteEnrolled(node, now: now)
        case .described, .generation: break
        }
    }

    private func countMembers() {
        owner.membersCount = max(1, log.state.members.values.count(where: \.takesShards))
    }

    /// Introduces a newly enrolled node to membership, which has ignored gossip about it so far.
    private func noteEnrolled(_ node: NodeID, now: Moment) {
        links.hurry()
        noteMembers()
        guard membership.knowsEnrolled, let bootstrapConfig = log.bootstrapConfig,
            let member = log.state.members[node]?.member
        else {
            return
        }
        membership.meet(member, cluster: bootstrapConfig.cluster, now: lease.clock.uncorrected(now))
    }

    /// Stops taking part in the cluster, because a log entry or snapshot needs a newer release. Continuing would serve
    /// from an outdated state and overwrite the stored snapshot with it.
    private func stayBehind(now: Moment) {
        log.noteUnreadable()
        // Drop pending lease grants too: they would take effect as if the skipped entries had been applied.
        lease.end()
        // Leave, or the coordinator would keep counting on this node's replicas and never rebuild them elsewhere.
        membership.leave(now: now)
        outbox.counters.unreadableEntries += 1
        outbox.emit(.clusterNotice(.leftBehind))
    }

    private func install(_ bytes: [UInt8], _ index: UInt64, now: Moment) {
        guard let installed = ClusterState(bytes: bytes) else { return stayBehind(now: now) }
        if ownLevel < installed.featureLevel { return stayBehind(now: now) }
        let before = log.state
        if log.install(installed, now: now.boot) { outbox.emit(.clusterNotice(.gaveWay)) }
        owner.featureLevel = log.featureLevel
        owner.setPauses(log.state.appPauses)
        countMembers()
        membership.setStateIndex(index)
        noteMembers()
        for shard in 0...Shard.registry where log.state.placement[shard] != before.placement[shard] {
            // A snapshot does not say who has owned the shard in between.
            log.noteLoss(of: shard)
            place(shard, before: before.placement[shard], now: now)
        }
        for key in Set(before.channels.keys).union(log.state.channels.keys).sorted(by: {
            $0.lexicographicallyPrecedes($1)
        }) {
            channels.showChannel(key, now: now)
        }
        channels.applied(upTo: index, now: now)
    }

    private func place(_ shard: UInt16, before: ShardEntry, now: Moment) {
        let entry = log.state.placement[shard]
        if entry.owner == me {
            failover.notePlaced(shard, from: before.owner == me ? nil : before.owner, now: now.boot)
            if before.epoch != entry.epoch { handoff.cancel(shard) }
        } else if before.owner == me {
            log.noteLoss(of: shard)
        }
        let isReplayed = log.state.members[me]?.generation != membership.me.incarnation.generation
        if !isReplayed { handoff.notePlaced(shard, before: before, now: now.boot) }
        shards.place(
            shard, entry: entry, keepsServing: owner.releases(shard), isReplayed: isReplayed,
            batch: outbox.disk.openBatch,
            now: now.boot)
    }
}
