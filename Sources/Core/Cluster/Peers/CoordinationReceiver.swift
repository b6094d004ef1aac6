import CarillonActivityTypes
import CarillonConsensus
import CarillonCoordination
import CarillonDelivery
import CarillonMembership
import CarillonOwner
import CarillonPrimitives
import CarillonReplication
import LiveActivity
import Wire

/// Handles messages about leases, placement, channels and tokens, from peers and from this node itself.
final class CoordinationReceiver {
    private let settings: NodeCoreSettings
    private let owner: OwnerCore
    private let membership: Membership
    private let shards: ShardSet
    private let log: ClusterLog
    private let outbox: Outbox
    private let trust: PeerTrust
    private let lease: LeaseKeeper
    private let bridge: OwnerBridge
    private let channels: ChannelService
    private let leadership: Leadership
    private let handoff: Handoff

    init(
        _ settings: NodeCoreSettings, _ owner: OwnerCore, _ membership: Membership, _ shards: ShardSet,
        _ log: ClusterLog, _ outbox: Outbox, _ trust: PeerTrust, _ lease: LeaseKeeper, _ bridge: OwnerBridge,
        _ channels: ChannelService, _ leadership: Leadership, _ handoff: Handoff
    ) {
        self.settings = settings
        self.owner = owner
        self.membership = membership
        self.shards = shards
        self.log = log
        self.outbox = outbox
        self.trust = trust
        self.lease = lease
        self.bridge = bridge
        self.channels = channels
        self.leadership = leadership
        self.handoff = handoff
    }

    func noteHeard(_ header: MeshHeader, now: Moment) {
        if log.isPresent(header.sender) { leadership.coordinator?.noteHeard(header, now: now.boot) }
    }

    func receive(_ message: CoordinationMessage, _ header: MeshHeader, now: Moment) {
        switch message {
        // `ControlReceiver` handles these, which only peers send.
        case .bootstrapConfig, .directoryAsked, .directoryKnown, .outline: break
        case .leaseRequest(_, _, let wall, let isProven, _) where isDeaf(header):
            // The sender counts as dead and gets no lease, but its clock still helps to find the right time.
            guard log.isPresent(header.sender) else { return }
            leadership.coordinator?.noteClock(
                of: header.sender, wallMilliseconds: WallTime(milliseconds: wall), isProven: isProven, now: now)
        case .leaseRequest, .progress, .waiting:
            meet(message, header, now: now)
            leadership.reportOutliers()
            leadership.coordinator?.handle(
                message, header, state: log.state, lastIndex: log.consensus?.lastIndex ?? 0,
                voters: log.consensus?.voters.voters ?? [],
                hasQuorum: log.hasQuorum(now: now), now: now)
        case .lease(_, let term, _, _, _) where !isPlausible(term: term, now): outbox.counters.leaps += 1
        case .leaseRefused(_, let term, _) where !isPlausible(term: term, now): outbox.counters.leaps += 1
        case .lease, .leaseRefused, .notCoordinator:
            let isNewTerm = lease.handle(message, from: header.sender, now: now.boot)
            // The report on this node's shards that was sent at the election may have arrived before the new leader
            // began to coordinate.
            if isNewTerm { shards.reportAll() }
        case .handoff(CleanReleases.term, let shards): handoff.cleanReleases.receive(shards, from: header.sender)
        case .handoff(let term, let shards):
            guard term == log.consensus?.term, trust.mayCoordinate(header.sender, now) else { return }
            handoff.hand(shards, now: now)
        case .acceptLoss(let term, let items):
            guard term == log.consensus?.term, trust.mayCoordinate(header.sender, now) else { return }
            beginWithLoss(items)
        case .served(let shards): handoff.receiveServed(shards, now: now)
        case .channelLost, .channelOver, .channelWanted, .channelUnwanted, .channelSender:
            if let input = channelInput(message) { channels.channel(input, now: now) }
        case .tokenRefused(let kind, let app, let address, let fault):
            guard let kind = Destination.Kind(rawValue: kind), let app = owner.appIndex[app],
                owner.owns(Shard.registry)
            else { return }
            let destination = Destination(kind: kind, app: app, address: address)
            bridge.tellOwner(.deviceTokenRefused(destination, TokenFault(rawValue: fault)), now: now)
        case .tokenUsed(let kind, let app, let address):
            guard let kind = Destination.Kind(rawValue: kind), let app = owner.appIndex[app],
                owner.owns(Shard.registry)
            else { return }
            bridge.tellOwner(
                .deviceTokenUsed(Destination(kind: kind, app: app, address: address)), now: now)
        }
    }

    private func channelInput(_ message: CoordinationMessage) -> ChannelInput? {
        switch message {
        case .channelLost(let name): return Key(nameBytes: name).map { .lost($0) }
        // A node started with `--restored` deletes no channels: a key that had ended in the backup may have been
        // started again since.
        case .channelOver(let name) where !settings.isRestored: return Key(nameBytes: name).map { .over($0) }
        case .channelUnwanted(let name) where !settings.isRestored: return Key(nameBytes: name).map { .unwanted($0) }
        case .channelSender(let name, let sender): return Key(nameBytes: name).map { .sender($0, sender) }
        case .channelWanted(let name, let storesMessage, let producer, let channelsMax, let rank):
            guard let key = Key(nameBytes: name), key.kind == .channel, let app = owner.appIndex[key.app] else {
                return nil
            }
            return .wanted(
                app: app, key: key, policy: storesMessage ? .mostRecent : .none,
                by: ChannelProducer(name: producer, channelsMax: Int(channelsMax), rank: rank))
        default: return nil
        }
    }

    /// Lets the failover of these shards continue without the surviving replicas that do not respond, because an
    /// operator has accepted their loss too. Items for another epoch are ignored.
    private func beginWithLoss(_ items: [Progress.ShardEpoch]) {
        for item in items where shards.epoch(item.shard) == item.epoch { shards.acceptLoss(item.shard) }
    }

    /// Introduces the sender of a lease request to membership. Gossip does not introduce newcomers, and an unknown node
    /// cannot be sent a response.
    private func meet(_ message: CoordinationMessage, _ header: MeshHeader, now: Moment) {
        guard case .leaseRequest(_, let member, _, _, _) = message, member.id == header.sender,
            membership.row(member.id) == nil
        else { return }
        membership.meet(member, cluster: header.cluster, now: lease.clock.uncorrected(now))
    }

    private func isPlausible(term: UInt64, _ now: Moment) -> Bool {
        log.consensus?.isPlausible(term: term, wallMilliseconds: now.wall) ?? true
    }

    /// Whether membership considers the sender dead although its messages arrive. A node that receives no pings would
    /// not receive its lease either, so other nodes should serve its shards.
    private func isDeaf(_ header: MeshHeader) -> Bool {
        guard let row = membership.row(header.sender), row.state == .dead else { return false }
        return row.member.incarnation.generation == header.generation
    }
}
