import CarillonCoreTypes
import CarillonDelivery
import CarillonMembership
import CarillonPrimitives
import Wire

/// Owns the node's stored identity. It runs the `DirectoryCheck`, which keeps a node from running on an old copy of its
/// data directory. It then regularly advances the directory's *mark*, the counter by which old copies are recognised.
final class DataDirectory {
    private let settings: NodeCoreSettings
    private let membership: Membership
    private let log: ClusterLog
    private let outbox: Outbox
    private let peers: PeerSender
    private let trust: PeerTrust
    private let backup: BackupRestore

    private(set) var identity: NodeIdentity
    /// The check of whether the data directory is the newest that the cluster has seen of this node.
    private var check = DirectoryCheck()
    /// The number of the write batch in which `keepDirectory` records that this run has accepted the data directory.
    private var keptBatch: UInt64 = 0
    /// When the directory's mark is next advanced; `.distantFuture` until the check is done.
    private(set) var markAt: BootTime = .distantFuture
    /// The new counter of the directory's mark, and the batch that stores it. Peers are told once that is durable.
    private var marked: (batch: UInt64, mark: UInt32)?
    /// The highest generation (run number) that peers have addressed to this node, if above this run's; otherwise 0.
    private(set) var laterRun: UInt64 = 0
    /// The run has ended and ignores all input: its directory is an old copy, or a later run superseded it.
    private(set) var isOver: Bool = false

    init(
        _ settings: NodeCoreSettings, _ membership: Membership, _ log: ClusterLog, _ outbox: Outbox,
        _ peers: PeerSender, _ trust: PeerTrust, _ backup: BackupRestore, identity: NodeIdentity
    ) {
        self.settings = settings
        self.membership = membership
        self.log = log
        self.outbox = outbox
        self.peers = peers
        self.trust = trust
        self.backup = backup
        self.identity = identity
    }

    private var me: NodeID { identity.id }
    var nextCheckDeadline: BootTime? { check.nextDeadline }

    var isConfirmed: Bool { check.isDone }

    /// Whether the node takes part in the cluster: its data directory is confirmed, its run is not over, and it can
    /// decode the cluster state and agrees with it.
    var takesPart: Bool { isConfirmed && !isOver && !log.isLeftBehind && !log.isContradicted }

    /// Whether the node is kept out of the cluster because its data has diverged from the cluster's, or its directory
    /// is a copy of one that another process is using.
    var isKeptWaiting: Bool { log.isContradicted || !isConfirmed && identity.kept.generation == 0 }

    /// Whether the node may ask for a lease: it has joined a cluster, and the write by which this run accepted its data
    /// directory (`keepDirectory`) is durable.
    var mayAskForLease: Bool { log.bootstrapConfig != nil && outbox.disk.durableBatch >= keptBatch }

    /// The peers that know a newer mark for this node than its data directory has. They stay out of the cluster,
    /// because this node is running on an old copy.
    func witnessesOfOldDirectory(now: Moment) -> [NodeID] { check.witnesses(now: now.boot) }

    /// Ends the run with the effect that tells the shell how to restart.
    func endRun(_ effect: NodeEffect) {
        isOver = true
        outbox.emit(effect)
    }

    /// Stores `generation` on disk in place of this run's own, so that the next run starts above it.
    func store(laterRun generation: UInt64) {
        laterRun = generation
        writeIdentity()
    }

    func peerChanged(to state: MemberState, now: BootTime) {
        // Advance the mark at once when a member goes away, to expose copies from before then. See `watchDirectory`.
        if state == .dead || state == .left, check.isDone, markAt != .distantFuture { markAt = now }
        if state == .alive { check.hurry() }
    }

    /// Starts the `DirectoryCheck` once the bootstrap configuration is known, from disk or from a peer. A directory of
    /// an earlier run is checked in both cases, because a copy made before the node joined has the same node ID.
    func beginDirectoryCheck(among voters: VoterSet, now: BootTime) {
        if identity.kept.generation != identity.generation {
            check = DirectoryCheck(
                kept: identity.kept, isRestored: settings.isRestored, voters: voters, me: me, now: now)
        }
        if check.isDone { keepDirectory(now: now) }
    }

    /// Asks peers about the directory until the check is done, and from then on advances its mark whenever that is due.
    func watchDirectory(now: Moment) {
        guard outbox.disk.durableBatch > 0 else { return }
        let boot = now.boot
        guard check.isDone else {
            if check.beginRound(now: boot) { askAboutDirectory() }
            if check.isDone { keepDirectory(now: boot) }
            return
        }
        if let marked, outbox.disk.durableBatch >= marked.batch {
            self.marked = nil
            membership.describe({ $0.mark = marked.mark }, now: now)
        }
        guard boot >= markAt else { return }
        // While a voter is away, an old copy of this directory and that voter's would form a majority that lacks
        // acknowledged changes. So the directory is marked when a voter goes away, and frequently until it returns.
        let isVoterAway = log.voters.contains { membership.row($0)?.state != .alive }
        markAt = boot + (isVoterAway ? min(settings.markMilliseconds, 5_000) : settings.markMilliseconds)
        identity.mark()
        writeIdentity()
        marked = (outbox.disk.openBatch, identity.kept.counter)
    }

    /// Records that this data directory is an old copy, also on disk for later runs.
    func distrustDirectory() {
        check.distrust()
        guard identity.kept.generation != 0 else { return }
        identity.distrust()
        writeIdentity()
    }

    /// Tells the starting peer `node` the newest mark of that peer's data directory in the local Raft log. If the peer
    /// has shown this node's own directory to be an old copy, it is sent `diverged` instead.
    func respondToDirectoryQuery(_ node: NodeID, now: Moment) {
        guard witnessesOfOldDirectory(now: now).contains(node) else { return tellDirectory(of: node) }
        peers.send(.coordination(.directoryKnown(Incarnation(generation: 0), .diverged)), to: node)
    }

    /// Handles a peer's report of the mark (`known`) that its log has for this node's data directory. Returns
    /// `outdated` if the directory is an old copy, and the run must then end and restart empty. With an old directory
    /// the node could vote twice, accept changes from a replaced owner and count as a replica of rows that it lacks.
    func receiveDirectoryStatus(
        _ known: Incarnation, _ directoryStatus: DirectoryStatus, from node: NodeID, now: Moment
    ) -> Verdict {
        guard !check.isDone else {
            let run = identity.generation
            guard membership.row(node) != nil else { return .carryOn }
            check.receiveLate(known, directoryStatus: directoryStatus, from: node, generation: run, now: now.boot)
            return .carryOn
        }
        guard trust.knowsDirectories(node, now: now.boot) else {
            outbox.counters.unheard += 1
            return .carryOn
        }
        // Store the distrust: the peers forget the divergence when they restart, and this node's rows must never be
        // merged with theirs.
        if directoryStatus == .diverged { distrustDirectory() }
        let living = log.voters.filter { $0 != me && membership.row($0)?.state == .alive }
        let mayDecide = check.collect(directoryStatus, from: node, living: living, now: now.boot)
        guard mayDecide || check.isOutdated(by: known, directoryStatus) else { return .carryOn }
        let isOld = check.receive(known, directoryStatus, from: node)
        if isOld, settings.mutant.injectsBug(.oldDirectoryTrusted) { check = DirectoryCheck() }
        if check.isDone {
            backup.spareWhatIsNewer(than: (living + [node]).compactMap { membership.row($0)?.member })
            keepDirectory(now: now.boot)
            return .carryOn
        }
        return isOld ? .outdated : .carryOn
    }

    /// Whether this run may continue after a peer's report on its data directory, or the directory is an old copy.
    enum Verdict { case carryOn, outdated }

    private func askAboutDirectory() {
        for row in membership.rows where row.member.id != me && row.state == .alive {
            // Send the peer its own mark unasked: it may be running on an old directory and have stopped asking.
            tellDirectory(of: row.member.id)
            peers.send(.coordination(.directoryAsked), to: row.member.id)
        }
    }

    /// Marks the directory with this run's generation. No lease is requested until that is durable; otherwise the log
    /// could record a newer run than the directory does.
    private func keepDirectory(now: BootTime) {
        identity.keep()
        writeIdentity()
        keptBatch = outbox.disk.openBatch
        markAt = now + settings.markMilliseconds
    }

    private func tellDirectory(of node: NodeID) {
        let mark = max(log.appliedMark(of: node), log.laterMark(of: node))
        peers.send(.coordination(.directoryKnown(mark, directoryStatus)), to: node)
    }

    private var directoryStatus: DirectoryStatus {
        settings.isRestored ? .restored : isConfirmed ? .confirmed : .unconfirmed
    }

    private func writeIdentity() {
        outbox.write([identity.write(generation: max(identity.generation, laterRun))])
    }
}
