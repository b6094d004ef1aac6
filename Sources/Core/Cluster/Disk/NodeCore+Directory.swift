import Activities
import Consensus
import Coordination
import CoreTypes
import Delivery
import Membership
import Wire

/// Runs the `DirectoryCheck`, which keeps a node from running on an old copy of its data directory.
extension NodeCore {
    /// Whether the node takes part in the cluster: its data directory is confirmed, its run is not over, and it can
    /// decode the cluster state and agrees with it.
    var takesPart: Bool { isConfirmed && !isOver && !isLeftBehind && !isContradicted }
    /// Whether a coordinator lacks entries that this node holds as committed. The others have then gone on from old
    /// copies of their directories. This node's rows must not be mixed with theirs, and may be the only good ones, so
    /// it stays out for the rest of its run and an operator chooses.
    package var isContradicted: Bool { consensus?.isContradicted == true }
    /// Whether the node is kept out because its directory belongs to another history, or to another process.
    package var isKeptWaiting: Bool { isContradicted || !isConfirmed && identity?.kept.generation == 0 }
    /// Whether callers should be sent to this node. The answer does not depend on whether peers are up, so that their
    /// failure does not take this node out of service too.
    package var isReadyForCallers: Bool { !isRemoved && !isKeptWaiting && !isLeftBehind }
    private var isConfirmed: Bool { directory.isDone }

    /// Starts the check once the charter is known, from disk or from a peer. A directory of an earlier run is checked
    /// in both cases, because a copy made before the node joined has the same node ID.
    func beginDirectoryCheck(among voters: VoterSet, now: Int64) {
        if let identity, identity.kept.generation != identity.generation {
            directory = DirectoryCheck(
                kept: identity.kept, isRestored: settings.isRestored, voters: voters, me: identity.id, now: now)
        }
        if directory.isDone { keepDirectory(now: now) }
    }

    /// Asks peers about the directory until the check is done, and then marks the directory every minute.
    func watchDirectory(now: Moment) {
        guard disk.durableBatch > 0 else { return }
        let boot = now.bootMilliseconds
        guard directory.isDone else {
            if directory.beginRound(now: boot) { askAboutDirectory() }
            if directory.isDone { keepDirectory(now: boot) }
            return
        }
        if let marked, disk.durableBatch >= marked.batch {
            self.marked = nil
            membership?.describe({ $0.mark = marked.mark }, now: now)
        }
        guard boot >= markAt else { return }
        // While a voter is away, an old copy of this directory and that voter's would make a majority that lacks
        // acknowledged states. So the directory is marked when it goes, and then often.
        let isVoterAway = voters.contains { member($0)?.state != .alive }
        markAt = boot + (isVoterAway ? min(settings.markMilliseconds, 5_000) : settings.markMilliseconds)
        identity?.mark()
        writeIdentity()
        if let mark = identity?.kept.counter { marked = (disk.openBatch, mark) }
    }

    private func askAboutDirectory() {
        for row in members where row.member.id != identity?.id && row.state == .alive {
            // Send the peer its own mark unasked: it may be running on an old directory and have stopped asking.
            tellDirectory(of: row.member.id)
            send(.coordination(.directoryAsked), to: row.member.id)
        }
    }

    /// Marks the directory with this run's generation. No lease is requested until that is durable; otherwise the log
    /// could record a newer run than the directory does.
    func keepDirectory(now: Int64) {
        identity?.keep()
        writeIdentity()
        keptBatch = disk.openBatch
        markAt = now + settings.markMilliseconds
    }

    /// From now on, and after every restart, this directory counts as an old copy. Only a recovery undoes that.
    func distrustDirectory() {
        directory.distrust()
        guard identity?.kept.generation != 0 else { return }
        identity?.distrust()
        writeIdentity()
    }

    func writeIdentity() {
        if let identity { disk.write([identity.write(generation: max(identity.generation, laterRun))]) }
    }

    /// Answers a starting node with its mark from the local log, or with `diverged` if it is a witness.
    func answerDirectory(_ node: NodeID, now: Moment) {
        guard witnessesOfOldDirectory(now: now).contains(node) else { return tellDirectory(of: node) }
        send(.coordination(.directoryKnown(Incarnation(generation: 0), .diverged)), to: node)
    }

    private func tellDirectory(of node: NodeID) {
        let mark = max(appliedMark(of: node), laterMark(of: node))
        send(.coordination(.directoryKnown(mark, standing)), to: node)
    }

    private var standing: DirectoryStanding {
        settings.isRestored ? .restored : isConfirmed ? .confirmed : .unconfirmed
    }

    private func appliedMark(of node: NodeID) -> Incarnation {
        state.members[node]?.mark ?? Incarnation(generation: 0)
    }

    /// A node's newest mark in the entries that are not applied yet. Uncommitted entries count too, because a node
    /// announces a mark only once it is durable in its directory.
    private func laterMark(of node: NodeID) -> Incarnation {
        var newest = Incarnation(generation: 0)
        guard let consensus else { return newest }
        var index = consensus.applied + 1
        while let entry = consensus.log.entry(at: index) {
            index += 1
            guard entry.kind == .command else { continue }
            for command in ClusterCommand.decode(entry.payload) ?? [] {
                switch command {
                case .enrol(let member) where member.id == node, .describe(let member) where member.id == node:
                    newest = max(newest, member.directoryMark)
                case .generation(node, let generation): newest = max(newest, Incarnation(generation: generation))
                default: break
                }
            }
        }
        return newest
    }

    /// Handles a peer's report of this node's mark. With an old directory the node could vote twice, break promises and
    /// count as a replica of rows that it lacks, so the run ends and the node restarts with an empty directory.
    func hearOfDirectory(_ known: Incarnation, _ standing: DirectoryStanding, from node: NodeID, now: Moment) {
        guard !directory.isDone else {
            let run = generation
            guard member(node) != nil else { return }
            return directory.hearLate(known, standing, from: node, generation: run, now: now.bootMilliseconds)
        }
        guard knowsDirectories(node, now: now.bootMilliseconds) else { return counters.unheard += 1 }
        // Store the distrust: the peers forget the divergence when they restart, and this node's rows must never be
        // merged with theirs.
        if standing == .diverged { distrustDirectory() }
        let living = voters.filter { $0 != identity?.id && member($0)?.state == .alive }
        let mayDecide = directory.collect(standing, from: node, living: living, now: now.bootMilliseconds)
        guard mayDecide || directory.isOutdated(by: known, standing) else { return }
        let isOld = directory.hear(known, standing, from: node)
        if isOld, settings.mutant == .oldDirectoryTrusted { directory = DirectoryCheck() }
        if directory.isDone {
            if settings.isRestored { spareWhatIsNewer(than: living + [node]) }
            return keepDirectory(now: now.bootMilliseconds)
        }
        guard isOld else { return }
        membership?.leave(now: now)
        settle(now: now)
        isOver = true
        effects.append(.directoryIsOld)
    }

    /// Records that were accepted while these peers were running come from no backup, so they are still sent. That
    /// limits the harm of a `--restored` that was left in a unit file. A generation is the time at which its run began.
    private func spareWhatIsNewer(than peers: [NodeID]) {
        guard let latest = peers.compactMap({ member($0)?.member.incarnation.generation }).max() else { return }
        owner.retiresBefore = min(owner.retiresBefore, Int64(clamping: latest))
    }
}
