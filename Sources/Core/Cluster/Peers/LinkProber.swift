import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonPrimitives
import CarillonReplication
import Wire

/// Sends and responds to the probes of `LinkWatch` on the data plane, and uses them to bound the age of peers'
/// messages.
final class LinkProber {
    private let settings: NodeCoreSettings
    private let me: NodeID
    private let membership: Membership
    private let shards: ShardSet
    private let log: ClusterLog
    private let outbox: Outbox
    private let peers: PeerSender
    private let lease: LeaseKeeper
    private let startedAt: BootTime

    /// The padding of a large probe, in bytes. It exceeds any MTU, so the probe needs full-sized packets.
    private static let largeBytes = 10_000
    private var linkWatch = LinkWatch()
    private var messageAges: MessageAges
    private var registryWatch = RegistryWatch()

    init(
        _ settings: NodeCoreSettings, _ me: NodeID, _ membership: Membership, _ shards: ShardSet, _ log: ClusterLog,
        _ outbox: Outbox, _ peers: PeerSender, _ lease: LeaseKeeper, now: BootTime
    ) {
        self.settings = settings
        self.me = me
        self.membership = membership
        self.shards = shards
        self.log = log
        self.outbox = outbox
        self.peers = peers
        self.lease = lease
        startedAt = now
        messageAges = MessageAges(startedAt: now)
    }

    var nextDeadline: BootTime? { linkWatch.nextDeadline }
    var isStranded: Bool { linkWatch.isStranded }
    /// Since when the copy of the device registry may lack changes; nil on its owner.
    var registryWaitsSince: BootTime? {
        shards.isActive(Shard.registry) ? nil : registryWatch.completeUntil ?? startedAt
    }

    /// Makes the next round of probes due at once.
    func hurry() { linkWatch.hurry() }

    /// The fault on the link to a member's data port; nil while messages get through.
    func linkProblem(with node: NodeID) -> LinkProblem? { linkWatch.problem(with: node) }

    func age(ofMessage header: MeshHeader, now: Moment) -> Int64 {
        settings.mutant.injectsBug(.outdatedRequestTaken) ? 0 : messageAges.age(header, now: now.boot)
    }

    /// The time before which all acknowledged changes of the device registry have arrived here. It is `.distantFuture`
    /// on the registry's owner, and `.distantPast` if unknown.
    func registryKnownUntil(now: Moment) -> WallTime {
        guard !shards.isActive(Shard.registry) else {
            if lease.maySend(now: now) { registryWatch.noteServed(now: now.boot) }
            return .distantFuture
        }
        if shards.isValid(Shard.registry) { registryWatch.noteCopy(at: shards.watermark(Shard.registry)) }
        return registryWatch.completeUntil.map { now.wall - (now.boot - $0) } ?? .distantPast
    }

    /// This node's copy of a row of the device registry; nil unless it is known to be committed.
    func committedRegistryRow(named name: RowContent) -> RowContent? {
        guard let row = shards.row(Shard.registry, named: name.tombstone) else { return nil }
        return row.version <= max(registryWatch.committed, shards.committed(Shard.registry)) ? row.content : nil
    }

    /// Probes the other members' data ports, and announces when this node becomes or stops being stranded (unable to
    /// reach a write quorum). The coordinator decides whether to move its shards.
    func watchLinks(now: Moment) {
        guard log.bootstrapConfig != nil, outbox.disk.durableBatch > 0, linkWatch.isDue(now: now.boot)
        else { return }
        let members = Set(log.state.present.map(\.member.id)).subtracting([me])
        let rows = members.compactMap { membership.row($0) }.filter { $0.state == .alive }
        let living = rows.map(\.member.id).sorted()
        messageAges.keep(members, now: now.boot)
        let registry: ShardEntry = log.state.placement[Shard.registry]
        if registry.replicas.count(where: { $0 == me || living.contains($0) }) < registry.replicasNeeded {
            registryWatch.noteNoQuorum(now: now.boot)
        }
        for question in linkWatch.ask(living, of: members, now: now.boot) {
            let padding = [UInt8](repeating: 0, count: question.isLarge ? Self.largeBytes : 0)
            peers.replicate(
                .linkAsked(number: question.number, padding: padding), to: question.node, isAfterStored: false)
        }
        guard linkWatch.judge(lacksReplicas: lacksReplicas(), now: now.boot),
            !settings.mutant.injectsBug(.strandingHidden)
        else { return }
        let isStranded = linkWatch.isStranded
        lease.hurry()
        membership.describe({ $0.isStranded = isStranded }, now: now)
        outbox.emit(.clusterNotice(.stranded(isStranded)))
    }

    /// Responds to probes and records responses as proof of a working link. Returns true if the message needs no
    /// further handling.
    func receiveLink(_ message: ReplicationMessage, _ header: MeshHeader, now: Moment) -> Bool {
        switch message {
        case .linkAsked(let number, let padding):
            // Without a lease, this node may not know that another has taken the registry over.
            let servesRegistry: Bool = shards.isActive(Shard.registry) && lease.maySend(now: now)
            let version: ShardVersion = servesRegistry ? shards.committed(Shard.registry) : .zero
            peers.replicate(
                .linkHeard(number: number, padding: padding, registry: version), to: header.sender,
                isAfterStored: false)
            // Probe back only after a large probe, which a new run sends first. Doing so after small ones would keep
            // both nodes probing each other on a slow link.
            if !padding.isEmpty { probeIfOutdated(header, now: now) }
            return true
        case .linkHeard(let number, let padding, let version):
            linkWatch.answered(number, isLarge: !padding.isEmpty, by: header.sender, now: now.boot)
            if log.isPresent(header.sender) { messageAges.answered(number, header: header, now: now.boot) }
            if number <= now.boot.milliseconds {
                receiveRegistry(at: version, header, askedAt: BootTime(milliseconds: Int64(number)))
            }
            return true
        case .copied, .promised, .rowsTaken: linkWatch.noteReceived(header.sender)
        case .partition, .copies, .promise, .rows, .rowsWanted, .digests: break
        }
        probeIfOutdated(header, now: now)
        return false
    }

    private func receiveRegistry(at version: ShardVersion, _ header: MeshHeader, askedAt: BootTime) {
        let entry: ShardEntry = log.state.placement[Shard.registry]
        if header.sender == entry.owner, version.epoch >= entry.epoch {
            registryWatch.receive(version, askedAt: askedAt)
        }
    }

    /// Whether failing links leave a shard of which this node is a replica with too few reachable replicas to commit.
    /// Dead nodes alone do not count, since another owner would do no better.
    private func lacksReplicas() -> Bool {
        let failing = linkWatch.failing
        guard !failing.isEmpty else { return false }
        let dead = Set(log.state.present.map(\.member.id).filter { !lives($0) })
        return log.state.placement.entries.contains { entry in
            guard entry.replicas.contains(me), entry.replicas.contains(where: failing.contains) else { return false }
            return entry.replicas.count { !failing.contains($0) && !dead.contains($0) } < entry.replicasNeeded
        }
    }

    private func lives(_ node: NodeID) -> Bool {
        guard node != me, let state = membership.row(node)?.state else { return node == me }
        return state == .alive || state == .suspect
    }

    /// Probes the sender at once if its forwarded requests would be refused as outdated, as when it has just come back.
    /// Its response proves that later requests are recent.
    private func probeIfOutdated(_ header: MeshHeader, now: Moment) {
        guard log.isPresent(header.sender), messageAges.claimProbe(header, now: now.boot) else { return }
        let probe = ReplicationMessage.linkAsked(number: UInt64(clamping: now.boot.milliseconds), padding: [])
        peers.replicate(probe, to: header.sender, isAfterStored: false)
    }
}
