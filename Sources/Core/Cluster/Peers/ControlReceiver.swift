import CarillonConsensus
import CarillonCoreTypes
import CarillonMembership
import CarillonPrimitives
import Wire

/// Validates messages on the control plane and dispatches them to the parts of the core.
final class ControlReceiver {
    private let settings: NodeCoreSettings
    private let me: NodeID
    private let generation: UInt64
    private let membership: Membership
    private let log: ClusterLog
    private let outbox: Outbox
    private let trust: PeerTrust
    private let lease: LeaseKeeper
    private let directory: DataDirectory
    private let duplicates: DuplicateNodeDetector
    private let coordination: CoordinationReceiver
    private let loop: EffectLoop
    private let bootstrap: Bootstrap
    private let outlines: OutlineExchange
    private let removal: Removal
    private let formerVolumes: FormerVolumes

    init(
        _ settings: NodeCoreSettings, _ me: NodeID, _ generation: UInt64, _ membership: Membership, _ log: ClusterLog,
        _ outbox: Outbox, _ trust: PeerTrust, _ lease: LeaseKeeper, _ directory: DataDirectory,
        _ duplicates: DuplicateNodeDetector,
        _ coordination: CoordinationReceiver, _ loop: EffectLoop, _ bootstrap: Bootstrap, _ outlines: OutlineExchange,
        _ removal: Removal, _ formerVolumes: FormerVolumes
    ) {
        self.settings = settings
        self.me = me
        self.generation = generation
        self.membership = membership
        self.log = log
        self.outbox = outbox
        self.trust = trust
        self.lease = lease
        self.directory = directory
        self.duplicates = duplicates
        self.coordination = coordination
        self.loop = loop
        self.bootstrap = bootstrap
        self.outlines = outlines
        self.removal = removal
        self.formerVolumes = formerVolumes
    }

    func receive(_ message: ControlMessage, _ header: MeshHeader, now: Moment) {
        guard header.sender != me else { return }
        guard header.target == .none || header.target == me else { return outbox.counters.misaddressed += 1 }
        guard header.generation <= Incarnation.generationMax else { return outbox.counters.leaps += 1 }
        if header.target == me, header.targetGeneration != 0, header.targetGeneration != generation {
            outbox.counters.misaddressed += 1
            duplicates.noteLaterRun(header.targetGeneration, now: now)
            membership.wronglyAddressed(message, header)
            return
        }
        bootstrap.noteCluster(of: header)
        coordination.noteHeard(header, now: now)
        // Last, because the message may introduce its sender, or bring the outline.
        defer {
            if header.cluster == log.bootstrapConfig?.cluster, !trust.isOutdated(header) {
                outlines.compare(header, now: now.boot)
            }
        }
        if case .membership(let message) = message { return receive(membership: message, header, now: now) }
        if case .coordination(.bootstrapConfig(let bootstrapConfig)) = message, log.bootstrapConfig == nil {
            guard bootstrapConfig.name == settings.clusterName, bootstrapConfig.cluster == header.cluster else {
                return
            }
            bootstrap.adopt(bootstrapConfig, now: now)
            return outbox.emit(.clusterNotice(.joined(cluster: bootstrapConfig.cluster)))
        }
        guard let bootstrapConfig = log.bootstrapConfig, header.cluster == bootstrapConfig.cluster,
            !trust.isOutdated(header)
        else {
            return outbox.counters.misaddressed += 1
        }
        switch message {
        case .membership: break
        case .consensus where !directory.takesPart: break
        case .consensus(let message):
            guard log.consensus?.isPlausible(message, wallMilliseconds: now.wall) != false else {
                return outbox.counters.leaps += 1
            }
            guard trust.accepts(message, from: header.sender, now: now.boot) else {
                return outbox.counters.unheard += 1
            }
            log.consensus?.handle(message, from: header.sender, now: now.boot)
        case .coordination(.outline(let outline, let wantsReply)):
            outlines.receive(outline, wantsReply: wantsReply, header)
        case .coordination(.directoryAsked): directory.respondToDirectoryQuery(header.sender, now: now)
        // A peer that still knows this identity is behind, or on a former volume too. Its word must neither confirm the
        // directory nor discard it.
        case .coordination(.directoryKnown) where removal.isRemoved: break
        case .coordination(.directoryKnown(let mark, let directoryStatus)):
            guard directory.receiveDirectoryStatus(mark, directoryStatus, from: header.sender, now: now) == .outdated
            else { return }
            setDirectoryAside(now: now)
        case .coordination(let message): coordination.receive(message, header, now: now)
        }
    }

    private func receive(membership message: MembershipMessage, _ header: MeshHeader, now: Moment) {
        guard isBelieved(message, header, now: now) else { return outbox.counters.unheard += 1 }
        guard !formerVolumes.intercept(message, header, now: now) else { return }
        if case .refused(let reason, _) = message, reason.isReplacement {
            guard header.target == me, log.bootstrapConfig != nil else { return outbox.counters.misaddressed += 1 }
            if removal.receiveReplacement(reason, now: now.boot) { setDirectoryAside(now: now) }
            return
        }
        membership.handle(message, header, now: lease.clock.uncorrected(now))
        bootstrap.greet(header, now: now)
    }

    private func setDirectoryAside(now: Moment) {
        membership.leave(now: now)
        loop.settle(now: now)
        directory.endRun(.directoryIsOld)
    }

    /// Whether to trust a membership message. Some refusals can take a node out of service or cost it its data
    /// directory, so they are accepted only from trusted peers.
    private func isBelieved(_ message: MembershipMessage, _ header: MeshHeader, now: Moment) -> Bool {
        guard case .refused(let reason, _) = message, let bootstrapConfig = log.bootstrapConfig else { return true }
        guard reason == .removed || reason.isReplacement || reason == .running && !directory.isConfirmed else {
            return true
        }
        return header.cluster == bootstrapConfig.cluster
            && trust.knowsDirectories(header.sender, now: now.boot)
    }
}
