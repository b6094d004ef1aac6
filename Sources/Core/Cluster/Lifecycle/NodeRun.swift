import CarillonMembership
import CarillonOwner
import CarillonPrimitives
import CarillonRandomness
import CarillonReplication
import Wire

/// Builds and starts the parts of one run of a node. Each part refers only to parts that are built before it.
final class NodeRun {
    let inputs: InputDispatcher
    let turns: TurnScheduler
    let router: RequestRouter

    // The parts that `NodeCore` reads to report the node's status.
    let membership: Membership
    let shards: ShardSet
    let trust: PeerTrust
    let removal: Removal
    let lease: LeaseKeeper
    let directory: DataDirectory
    let duplicates: DuplicateNodeDetector
    let links: LinkProber
    let health: DegradationMonitor
    let channels: ChannelService
    let leadership: Leadership
    let handoff: Handoff
    let loader: ShardLoadQueue
    let failover: Failover
    let outlines: OutlineExchange
    let formerVolumes: FormerVolumes

    init(
        settings: NodeCoreSettings, description: NodeDescription, identity: NodeIdentity, store: StoreLoader,
        owner: OwnerCore, log: ClusterLog, outbox: Outbox, seed: UInt64, randomBytes: [UInt8], now: Moment
    ) {
        let me = identity.id
        let generation = identity.generation
        var random = SplitMix64(seed: seed)
        shards = ShardSet(settings: settings.shards, me: me, generation: generation, loaded: store.takeShards())
        outbox.write([identity.write] + shards.finishRestore())
        membership = Membership(
            settings: settings.membership, clusterName: settings.clusterName, me: description.member(identity),
            seeds: settings.seeds, random: random.next())
        let peers = PeerSender(me, membership, log, outbox)
        trust = PeerTrust(membership, log)
        removal = Removal(outbox)
        let backup = BackupRestore(owner, isRestored: settings.isRestored, now: now.boot)
        lease = LeaseKeeper(
            settings, me, membership, log, outbox, peers, removal, backup, random: random.next(), now: now)
        directory = DataDirectory(settings, membership, log, outbox, peers, trust, backup, identity: identity)
        duplicates = DuplicateNodeDetector(membership, log, outbox, directory, lease)
        links = LinkProber(settings, me, membership, shards, log, outbox, peers, lease, now: now.boot)
        let transport = PartitionTransport(me, owner, membership, log, peers)
        let bridge = OwnerBridge(settings, owner, shards, log, outbox, peers, transport)
        health = DegradationMonitor(settings, membership, shards, log, outbox, lease, links, bridge)
        channels = ChannelService(settings, me, owner, log, outbox, bridge)
        outlines = OutlineExchange(settings.outline, me, membership, log, peers)
        leadership = Leadership(me, membership, shards, log, outbox, peers, lease, health, channels, outlines)
        formerVolumes = FormerVolumes(membership, log, outbox, leadership)
        handoff = Handoff(settings, me, owner, membership, shards, log, lease, health, bridge, peers)
        loader = ShardLoadQueue(settings, owner, shards, log)
        router = RequestRouter(
            me, owner, membership, shards, log, trust, removal, lease, leadership, handoff, loader, health)
        let intake = RequestIntake(owner, removal, bridge, channels, loader, router)
        let releases: CleanReleases = handoff.cleanReleases
        failover = Failover(
            settings, owner, membership, shards, log, outbox, peers, lease, bridge, loader, intake, releases)
        let applier = LogApplier(
            me, owner, membership, shards, log, outbox, peers, lease, links, channels, leadership, handoff, failover)
        let gossip = MembershipEffects(me, membership, shards, outbox, removal, directory, duplicates, links)
        let replicas = ReplicationEffects(owner, shards, log, outbox, peers, directory, bridge, loader, failover)
        let coordination = CoordinationReceiver(
            settings, owner, membership, shards, log, outbox, trust, lease, bridge, channels, leadership, handoff)
        let loop = EffectLoop(
            me, generation, membership, shards, log, peers, leadership, applier, gossip, replicas, coordination)
        let drain = Drain(
            settings, me, owner, membership, log, outbox, removal, lease, bridge, leadership, handoff, loop)
        let bootstrap = Bootstrap(
            settings, description, me, owner, membership, log, outbox, peers, trust, directory, leadership,
            random: random)
        let control = ControlReceiver(
            settings, me, generation, membership, log, outbox, trust, lease, directory, duplicates, coordination, loop,
            bootstrap, outlines, removal, formerVolumes)
        let replication = ReplicationReceiver(me, generation, shards, log, outbox, trust, directory, links, transport)
        inputs = InputDispatcher(
            owner, lease, bridge, health, channels, leadership, intake, loop, drain, control, replication, releases)
        let timers = NodeTimers(
            membership, shards, log, outbox, trust, lease, directory, links, health, channels, leadership, handoff,
            loop, bootstrap)
        turns = TurnScheduler(
            owner, shards, outbox, peers, lease, links, bridge, health, channels, handoff, failover, applier, loop,
            drain, timers)
        start(from: store, bridge, bootstrap, loop, randomBytes: randomBytes, now: now)
    }

    private func start(
        from store: StoreLoader, _ bridge: OwnerBridge, _ bootstrap: Bootstrap, _ loop: EffectLoop,
        randomBytes: [UInt8], now: Moment
    ) {
        // The registry's owner sends only changes, so the stored replica is loaded first.
        loader.observeRegistry()
        bridge.alignBatches()
        bootstrap.start(bootstrapConfig: store.bootstrapConfig, stored: store.log, randomBytes: randomBytes, now: now)
        loop.settle(now: now)
    }
}
