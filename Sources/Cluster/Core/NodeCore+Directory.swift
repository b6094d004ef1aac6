import Delivery
import Wire

/// Whether this node may go on with what it has on disk.
extension NodeCore {
    /// Whether the node takes part: its data directory is the newest that anybody knows of it, and it understands what
    /// the cluster is.
    var takesPart: Bool { isConfirmed && !isOver && !isLeftBehind }
    private var isConfirmed: Bool { directory.isDone }

    /// The node knows its cluster, from its directory or by the word of others. A directory of an earlier run is asked
    /// about in both cases: a copy that was made before the node had joined bears its ID, too.
    mutating func beginDirectoryCheck(among voters: VoterSet, now: Int64) {
        if let record, record.kept.generation != record.generation {
            directory = DirectoryCheck(
                kept: record.kept, isRestored: settings.isRestored, voters: voters, me: record.id, now: now)
        }
        if directory.isDone { keepDirectory(now: now) }
    }

    /// Asks about the directory until that is known, and marks it every minute afterwards.
    mutating func watchDirectory(now: Moment, into effects: inout [NodeEffect]) {
        guard disk.durableBatch > 0 else { return }
        let boot = now.bootMilliseconds
        guard directory.isDone else {
            if directory.mayAsk(now: boot) { askAboutDirectory(into: &effects) }
            if directory.isDone { keepDirectory(now: boot) }
            return
        }
        if let marked, disk.durableBatch >= marked.batch {
            self.marked = nil
            membership?.describe({ $0.mark = marked.mark }, now: now)
        }
        guard boot >= markAt else { return }
        markAt = boot + settings.markMilliseconds
        record?.mark()
        writeRecord()
        if let mark = record?.kept.counter { marked = (disk.openBatch, mark) }
    }

    private mutating func askAboutDirectory(into effects: inout [NodeEffect]) {
        for row in members where row.member.id != record?.id && row.state == .alive {
            // The other node may have gone on with an old directory, and asks nobody any more.
            tellDirectory(of: row.member.id, into: &effects)
            send(.coordination(.directoryAsked), to: row.member.id, into: &effects)
        }
    }

    /// From now on the directory is this run's. No lease is asked for before that is durable: the log must not know a
    /// run that the directory does not.
    mutating func keepDirectory(now: Int64) {
        record?.keep()
        writeRecord()
        keptBatch = disk.openBatch
        markAt = now + settings.markMilliseconds
    }

    /// From now on, and after every restart, this directory counts as an old copy. Only a recovery undoes that.
    mutating func distrustDirectory() {
        directory.distrust()
        guard record?.kept.generation != 0 else { return }
        record?.distrust()
        writeRecord()
    }

    mutating func writeRecord() {
        if let record { disk.write([record.write]) }
    }

    /// Another node starts and wants to know what the log here says of its directory.
    mutating func answerDirectory(_ node: NodeID, now: Moment, into effects: inout [NodeEffect]) {
        guard witnessesOfOldDirectory(now: now).contains(node) else { return tellDirectory(of: node, into: &effects) }
        send(.coordination(.directoryKnown(Incarnation(generation: 0), .diverged)), to: node, into: &effects)
    }

    private mutating func tellDirectory(of node: NodeID, into effects: inout [NodeEffect]) {
        let mark = max(appliedMark(of: node), laterMark(of: node))
        send(.coordination(.directoryKnown(mark, standing)), to: node, into: &effects)
    }

    private var standing: DirectoryStanding {
        settings.isRestored ? .restored : isConfirmed ? .confirmed : .unconfirmed
    }

    private func appliedMark(of node: NodeID) -> Incarnation {
        state.members[node]?.mark ?? Incarnation(generation: 0)
    }

    /// Of the entries of the log that are not known to be committed: no node says a mark before it is durable there.
    private func laterMark(of node: NodeID) -> Incarnation {
        var newest = Incarnation(generation: 0)
        guard let consensus else { return newest }
        var index = consensus.applied + 1
        while let entry = consensus.log.entry(at: index) {
            index += 1
            guard entry.kind == .command else { continue }
            for command in ClusterCommand.decode(entry.payload) ?? [] {
                switch command {
                case .admit(let member) where member.id == node, .describe(let member) where member.id == node:
                    newest = max(newest, member.directoryMark)
                case .generation(node, let generation): newest = max(newest, Incarnation(generation: generation))
                default: break
                }
            }
        }
        return newest
    }

    /// What another node's log says. An old directory is of no use: with it this node would vote twice, break promises
    /// and count as a copy of what it does not have. It ends here, and begins anew with an empty one.
    mutating func hearOfDirectory(
        _ known: Incarnation, _ standing: DirectoryStanding, from node: NodeID, now: Moment,
        into effects: inout [NodeEffect]
    ) {
        guard !directory.isDone else {
            let run = generation
            guard member(node) != nil else { return }
            return directory.hearLate(known, standing, from: node, generation: run, now: now.bootMilliseconds)
        }
        guard knowsDirectories(node, now: now.bootMilliseconds) else { return counters.unheard += 1 }
        // The others forget with their next start why this node waits, and must not get its rows mixed into theirs.
        guard standing != .diverged else { return distrustDirectory() }
        let isOld = directory.hear(known, standing, from: node)
        if isOld, settings.mutant == .oldDirectoryTrusted { directory = DirectoryCheck() }
        if directory.isDone { return keepDirectory(now: now.bootMilliseconds) }
        guard isOld else { return }
        membership?.leave(now: now, into: &membershipEffects)
        settle(now: now, into: &effects)
        isOver = true
        effects.append(.directoryIsOld)
    }
}
