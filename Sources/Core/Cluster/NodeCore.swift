package import Activities
import Codes
import Consensus
package import Coordination
import CoreTypes
package import Delivery
import Membership
import Randomness
import Replication
package import Wire

/// The core of a node: it joins membership, consensus, placement, replication and the keys that the node owns. It is
/// pure (time comes in, effects go out) and runs on the core thread.
///
/// One turn is any number of `handle` calls and one `endTurn`, which closes the turn's batch: all its rows become
/// durable together. `takeEffects` says what is to be done. At startup, call `restore` for every stored row and then
/// `finishRestore`. Docs/Internals/Cluster.md says how the parts work together.
package final class NodeCore {
    /// The settings at startup. `owner.settings` also has the apps that were added since.
    package let settings: NodeCoreSettings
    /// The node's name, zone, weight and addresses.
    package let description: NodeDescription
    /// The part that serves the shards this node owns.
    package let owner: OwnerCore
    /// The node's stored identity; nil until `finishRestore`.
    package internal(set) var identity: NodeIdentity?
    /// The cluster's identity, shard seed and first voters; nil until the node belongs to a cluster.
    package internal(set) var charter: Charter?
    /// What the log has built so far: members, placement, channels.
    package internal(set) var state = ClusterState()
    /// Counts since the start.
    package internal(set) var counters = NodeCounters()
    /// A summary of the contents of all shards taken over since the start.
    package internal(set) var adopted = RecoverySummary()

    var membership: Membership?
    var consensus: Consensus?
    var speakers = LogSpeakers(names: [], now: 0)
    var shards: ShardSet?
    var lease: LeaseClient?
    var clock: NodeClock
    /// When this run began, in milliseconds since boot, if it began from a backup.
    var restoredAt: Int64?
    var coordinator: Coordinator?
    var coordinatesTerm: UInt64?
    var channels: ChannelDesk
    var earlyEvents = EarlyEvents()
    var disk: Disk
    /// Whether the data directory is the newest that the cluster has seen of this node.
    var directory = DirectoryCheck()
    /// The batch that marks the directory with this run's generation.
    var keptBatch: UInt64 = 0
    /// When the directory is marked next, in milliseconds since boot, and the mark that is on its way to disk.
    var markAt = Int64.max
    var marked: (batch: UInt64, mark: UInt32)?
    /// The run has ended and ignores all input: its directory is an old copy, or a later run superseded it.
    var isOver = false
    /// A coordinator with newer software sent a snapshot or an entry that this version cannot decode.
    package internal(set) var isLeftBehind = false
    var handing = Handing()
    var reachWatch: ReachWatch
    var diskWatch: DiskWatch
    var linkWatch = LinkWatch()
    var messageAges = MessageAges(startedAt: 0)
    /// When a coordinator that cannot serve looks next whether another voter should lead.
    var resignAt = Int64.min
    /// What the stored rows have said so far; nil once `finishRestore` was called.
    var loading: (shards: LoadedShards, log: StoredLog, faults: [Fault])? = (LoadedShards(), StoredLog(), [])
    /// Why this program must not start with the data directory.
    var obstacle: Fault?
    var random: SplitMix64
    /// Random bytes for the cluster's ID and shard seed, in case this node bootstraps it.
    var seedBytes: [UInt8] = []

    /// Control messages of this node to itself.
    var loopback: [ControlMessage] = []
    /// Shards whose take-over is done, not yet given to the owner.
    var activated = ShardQueue()
    var registryRows: RegistryRows?
    var audienceRows: [UInt16: AudienceRows] = [:]
    /// Shards given to the owner since the last notice of that, and how long the slowest took.
    var takingOver: (shards: Int, milliseconds: Int64) = (0, 0)
    /// Shards that are being taken over, and from whom.
    var taken: [UInt16: NodeID] = [:]
    /// When shards were given to this node, for the notice.
    var placedAt: [UInt16: Int64] = [:]
    /// Which clusters the nodes that were heard of belong to.
    var clusterOf: [NodeID: NodeID] = [:]
    /// The cluster has removed this node for good, which it learns from others: its own log may end before that.
    package internal(set) var isRemoved = false
    /// When this node's recovered log was replaced by that of another recovered node, in milliseconds since boot.
    package internal(set) var gaveWayAt: Int64?
    var announcedLease = SendingLease(untilBootMilliseconds: .min)
    var hadLease = false
    /// The promised epoch of each shard at startup. Until the log is applied, peers' epochs are checked against these.
    var promisedBefore: [UInt64] = []
    /// The highest generation above its own by which peers have addressed this node; 0 if none.
    var laterRun: UInt64 = 0
    /// The batch that stores `laterRun`.
    var laterRunBatch: UInt64 = 0
    /// Why and when a peer last refused to accept this node.
    var refusal: (reason: RefusalReason, detail: String, bootMilliseconds: Int64)?
    var knownCoordinator: NodeID?

    /// What the caller has not taken yet.
    var effects: [NodeEffect] = []
    /// A reused buffer for the owner's effects.
    var ownerEffects: [OwnerEffect] = []

    /// Makes an empty core. `restore` is allowed until `finishRestore`, which must be called before anything else.
    package init(settings: NodeCoreSettings, description: NodeDescription, random: UInt64) {
        self.settings = settings
        self.description = description
        self.random = SplitMix64(seed: random)
        owner = OwnerCore(settings: settings.core, admission: settings.admission)
        channels = ChannelDesk(settings: settings.core)
        clock = NodeClock(isCareless: settings.mutant == .clockStepIgnored)
        disk = Disk(
            retryMilliseconds: settings.core.storeRetryMilliseconds, hangMilliseconds: settings.hangMilliseconds,
            isCareless: settings.mutant == .retryLacksRows)
        reachWatch = ReachWatch(lost: settings.cutOffMilliseconds, found: settings.foundMilliseconds)
        diskWatch = DiskWatch(sick: settings.sickMilliseconds, well: settings.foundMilliseconds)
    }

    /// Whether released records still wait for the sending threads. No more are released while this is true.
    package var lanesAreFull: Bool {
        get { owner.lanesAreFull }
        set { owner.lanesAreFull = newValue }
    }

    /// Sets the callers' rights. Until the first call, everything is allowed.
    package func use(_ rights: any CallerRights, now: Moment) { owner.use(rights, now: now) }

    // MARK: Turns

    /// Takes one input.
    package func handle(_ input: NodeInput, now: Moment) {
        guard identity != nil, !isOver else { return }
        let now = look(at: now)
        switch input {
        case .request(let request): self.request(request, now: now)
        case .channel(let request): channel(request, now: now)
        case .control(let message, let header): control(message, header, now: now)
        case .replication(let message, let header): replication(message, header, now: now)
        case .stored(let batch): stored(upTo: batch, now: now)
        case .storeFailed(let batch, let cause): storeFailed(batch, cause, now: now)
        case .report(let reports): tellOwner(.report(reports), now: now)
        case .acceptLoss(let origin, let shards): acceptLoss(of: shards, for: origin, now: now)
        case .remove(let origin, let name, let acceptsLoss):
            remove(named: name, acceptsLoss: acceptsLoss, for: origin, now: now)
        case .drain(let isFinal): beginDrain(isFinal: isFinal, now: now)
        case .reach(let reach): reachWatch.take(reach, now: now.bootMilliseconds)
        case .tick: break
        }
        settle(now: now)
    }

    /// Ends a turn: advances everything that waits for time, releases what is due, sends the copies that are due
    /// and closes its batch. Call it after the inputs of every turn, and when `nextDeadline` passes.
    package func endTurn(now: Moment) {
        guard identity != nil, !isOver else { return }
        let now = look(at: now)
        disk.retry(now: now.bootMilliseconds)
        watchDisk(now: now)
        advance(now: now)
        settle(now: now)
        watchLease(now: now)
        adoptActivated(now: now)
        answerOverdue(now: now)
        serve(now: now)
        settle(now: now)
        shards?.endTurn(batch: disk.openBatch, now: now.bootMilliseconds)
        settle(now: now)
        disk.close(into: &effects)
        alignBatches()
    }

    /// Appends what is to be done, in order, and forgets it.
    package func takeEffects(into taken: inout [NodeEffect]) {
        guard !taken.isEmpty else { return swap(&taken, &effects) }
        taken += effects
        effects.removeAll(keepingCapacity: true)
    }

    /// Gives `OwnerCore` and `Disk` the same open batch number, so that changes name the batch that stores their rows.
    func alignBatches() {
        let batch = max(disk.openBatch, owner.batchNumber)
        disk.open(batch: batch)
        owner.raiseBatchNumber(to: batch)
    }

    /// When a turn is due even if nothing happens, in milliseconds since boot.
    package var nextDeadline: Int64? {
        var next = Int64.max
        forEachDeadline { _, deadline in next = min(next, deadline ?? .max) }
        return next == .max ? nil : next
    }

    /// The parts whose deadlines have passed. A part that stays among them turn after turn keeps the thread spinning.
    package func overdueParts(now: Moment) -> [String] {
        var parts: [String] = []
        forEachDeadline { part, deadline in if deadline ?? .max <= now.bootMilliseconds { parts.append("\(part)") } }
        return parts
    }

    private func forEachDeadline(_ consider: (StaticString, Int64?) -> Void) {
        guard !isOver else { return }
        guard activated.isEmpty || !mayAdopt, !isReadingRegistry, nextAudience == nil else {
            return consider("adoption", .min)
        }
        consider("owner", owner.nextDeadline)
        consider("coordinator", coordinator?.nextDeadline)
        consider("channels", channels.nextDeadline)
        consider("early events", earlyEvents.nextDeadline)
        consider("disk", disk.nextDeadline)
        consider("disk watch", diskWatch.nextDeadline)
        consider("hand-over", handing.nextDeadline)
        consider("reach watch", reachWatch.nextDeadline)
        let isOnDisk = disk.durableBatch > 0
        if isOnDisk {
            consider("membership", membership?.nextDeadline)
            consider("directory", directory.nextDeadline)
        }
        guard takesPart else { return }
        consider("consensus", consensus?.nextDeadline)
        consider("shards", shards?.nextDeadline)
        if isOnDisk { consider("mark", markAt) }
        if mayAskForLease { consider("lease", lease?.nextDeadline) }
        if isOnDisk, charter != nil { consider("link watch", linkWatch.nextDeadline) }
    }

    /// Lets the owner release what is due, and gives its changes of this turn to the shards' tables.
    private func serve(now: Moment) {
        owner.maySend = maySend(now: now)
        owner.knowsDevices = owner.owns(Shard.registry) || isValid(Shard.registry)
        owner.devicesKnownUntil = registryHeardUntil(now: now)
        owner.endTurn(now: now)
        translateOwner(now: now)
        watchHanding(now: now)
    }

    // MARK: Inputs of this node's own callers

    func request(_ request: OwnerInput, now: Moment) {
        guard !activated.isEmpty, let (origin, first, second) = owner.subject(of: request) else {
            return serve(request, now: now)
        }
        let shards = second.map { [first, $0] } ?? [first]
        guard shards.contains(where: activated.holdsUp) else { return serve(request, now: now) }
        guard !activated.isFull else { return refuseMoved(origin, now: now) }
        activated.hold(request, for: shards)
    }

    func refuseMoved(_ origin: UInt64, now: Moment) {
        owner.refuseMoved(origin)
        translateOwner(now: now)
    }

    func serve(_ request: OwnerInput, now: Moment) {
        if !waitsForChannel(request, now: now) { tellOwner(request, now: now) }
    }

    /// Gives the owner an input and carries out what it wants.
    func tellOwner(_ input: OwnerInput, now: Moment) {
        owner.handle(input, now: now)
        translateOwner(now: now)
    }

    // MARK: The disk

    private func stored(upTo batch: UInt64, now: Moment) {
        let wasInTrouble = disk.isInTrouble
        guard disk.stored(upTo: batch, now: now.bootMilliseconds, into: &effects) else { return }
        if wasInTrouble, !disk.isInTrouble {
            diskWatch.recover(now: now.bootMilliseconds)
            consensus?.mayStand = true
            tellOwner(.storeRecovered, now: now)
        }
        shards?.stored(upTo: disk.durableBatch, now: now.bootMilliseconds)
        if let mark = disk.takeMark() {
            consensus?.saved(mark: mark, now: now.bootMilliseconds)
        }
    }

    private func storeFailed(_ batch: UInt64, _ cause: DiskState, now: Moment) {
        guard disk.failed(batch, now: now.bootMilliseconds) else { return }
        noteTrouble(cause, batch, since: now.bootMilliseconds, now: now)
    }

    /// Checks for hanging writes and announces changes of the disk's state. The coordinator decides whether to move
    /// shards.
    private func watchDisk(now: Moment) {
        if disk.look(now: now.bootMilliseconds) {
            let since = now.bootMilliseconds - disk.waited
            noteTrouble(.hanging, disk.durableBatch + 1, since: since, now: now)
        }
        guard diskWatch.advance(now: now.bootMilliseconds), settings.mutant != .sickDiskHidden else { return }
        let state = diskWatch.state
        lease?.hurry()
        membership?.describe({ $0.disk = state }, now: now)
        effects.append(.clusterNotice(.disk(state)))
    }

    private func noteTrouble(_ cause: DiskState, _ batch: UInt64, since: Int64, now: Moment) {
        diskWatch.fail(cause, since: since, now: now.bootMilliseconds)
        // The node must not stand for election, because it could not store its own vote.
        consensus?.mayStand = false
        tellOwner(.storeFailed(batch: batch), now: now)
    }

    /// Whether the node is alive but cannot serve its shards, which should then move to other nodes if possible.
    var isHindered: Bool { reachWatch.isCutOff || diskWatch.state != .well || linkWatch.isStranded }
}

/// Counts of the cluster's part since the start, for metrics.
package struct NodeCounters: Hashable, Sendable {
    /// Control messages that named another cluster, another node or an old generation.
    package var misaddressed: UInt64 = 0
    /// Messages with an implausibly high term, index, epoch or generation.
    package var leaps: UInt64 = 0
    /// Consensus messages and directory reports that were ignored because the sender may not lead the log.
    package var unheard: UInt64 = 0
    /// Messages for nodes that are not known.
    package var unaddressable: UInt64 = 0
    /// Shards taken over from other nodes.
    package var takeOvers: UInt64 = 0
    /// Unsettled events with an alert that were taken over after their release, and so ring no more.
    package var alertsCutShort: UInt64 = 0
    /// Shards let go.
    package var letGo: UInt64 = 0
    /// How often this machine's wall clock was set.
    package var clockSteps: UInt64 = 0
    /// Replication messages that were dropped because the disk was congested or the node was not taking part, as during
    /// its directory check.
    package var notTaken: UInt64 = 0
    /// Corrupt stored rows that were skipped at the start.
    package var spoiltRows: UInt64 = 0
    /// Log entries that could not be read.
    package var unreadableEntries: UInt64 = 0

    /// All zero.
    package init() {}
}
