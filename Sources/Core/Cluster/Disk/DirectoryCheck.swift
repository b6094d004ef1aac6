import CarillonPrimitives
import Wire

/// Checks that the data directory is the newest that the cluster has seen of this node. An older copy looks intact but
/// lacks the node's later acknowledgments, promises and votes.
///
/// Each run writes a new mark to its directory every minute and announces it, and the coordinator's log keeps the
/// marks. A starting node asks its peers for the mark in their logs, and takes no part until the check is done.
///
/// If only nodes with old copies are started, they confirm each other. A node that starts later and knows a newer mark
/// is a *witness*: its log has diverged from theirs, so it waits and keeps its data, and an operator is told.
struct DirectoryCheck: Sendable {
    private static let askMilliseconds: Int64 = 200
    /// How long a sole voter waits for a peer to report on its data directory before it accepts the directory
    /// unchecked.
    private static let aloneMilliseconds: Int64 = 3_000
    /// How long a witness, a peer that knows this directory to be an old copy, is still listed after its last message.
    private static let witnessMilliseconds: Int64 = 3_000
    /// The longest wait for the other live voters after the first response. They may have to reconnect first.
    private static let othersMilliseconds: Int64 = 1_500

    private var kept: Incarnation
    private let isRestored: Bool
    /// How many responses confirm the directory when they come from nodes that are unconfirmed themselves: enough to
    /// make a majority of the voters together with this node.
    private let wordsNeeded: Int
    private var giveUpAt: BootTime
    /// When each witness (a peer that knows this directory to be old) was last heard from.
    private var witnessedAt: [NodeID: BootTime] = [:]
    /// Each peer's `DirectoryStatus` in its latest response.
    private var responses: [NodeID: DirectoryStatus] = [:]
    private var firstResponseAt: BootTime?
    private var askAt = BootTime.distantPast
    /// Whether the data directory is accepted: it is new, peers have confirmed it, or this node is the sole voter and
    /// no peer has reported in time.
    private(set) var isDone: Bool

    /// Makes a finished check, for a new directory.
    init() {
        kept = Incarnation(generation: 0)
        isRestored = false
        wordsNeeded = 0
        giveUpAt = .distantPast
        isDone = true
    }

    /// `kept` is the mark stored in the directory. `isRestored` means that an operator has declared all nodes'
    /// directories to be restored from backups.
    init(kept: Incarnation, isRestored: Bool, voters: VoterSet, me: NodeID, now: BootTime) {
        self.kept = kept
        self.isRestored = isRestored
        let decidesAlone = voters.voters == [me]
        wordsNeeded = max(1, voters.voters.count / 2)
        giveUpAt = decidesAlone ? now + Self.aloneMilliseconds : .distantFuture
        isDone = decidesAlone && voters.learners.isEmpty
    }

    /// When `beginRound` is due; nil once the check is done.
    var nextDeadline: BootTime? { isDone ? nil : min(askAt, giveUpAt) }

    /// Begins a round of asking the live members if one is due, and returns whether it did. It also ends the check when
    /// a sole voter's wait is over.
    mutating func beginRound(now: BootTime) -> Bool {
        guard !isDone else { return false }
        guard now < giveUpAt else {
            isDone = true
            return false
        }
        guard now >= askAt else { return false }
        askAt = now + Self.askMilliseconds
        return true
    }

    /// Treats the directory as outdated: another process has continued with the original of this copy, or the cluster's
    /// history has diverged from it. The node must not take part with this data.
    mutating func distrust() {
        kept = Incarnation(generation: 0)
        giveUpAt = .distantFuture
    }

    /// Makes the next request due at once, because a member has become reachable.
    mutating func hurry() { askAt = .distantPast }

    /// Records a peer's response, and returns whether the check may now decide. That needs responses from all `living`
    /// voters, or `othersMilliseconds` to have passed, and none may be `diverged`. The wait is needed because only a
    /// peer that itself runs on an old copy can report the divergence.
    mutating func collect(_ directoryStatus: DirectoryStatus, from node: NodeID, living: [NodeID], now: BootTime)
        -> Bool
    {
        responses[node] = directoryStatus
        let first = firstResponseAt ?? now
        firstResponseAt = first
        guard !responses.values.contains(.diverged) else { return false }
        return living.allSatisfy { responses[$0] != nil } || now - first >= Self.othersMilliseconds
    }

    /// Whether `known`, the mark that a peer's log has for this node, proves that this directory is an old copy,
    /// whatever other peers may report.
    func isOutdated(by known: Incarnation, _ directoryStatus: DirectoryStatus) -> Bool {
        // Backups are taken at different times, so a peer that was also started with `--restored` may know a newer mark
        // than this node's backup has.
        known > kept && (isRestored ? directoryStatus != .restored : kept.generation != 0)
    }

    /// Handles `known`, the newest mark (write counter) of this data directory in a peer's Raft log, and sets `isDone`
    /// once enough peers confirm the directory. Returns true if the directory is an old copy and must be discarded.
    mutating func receive(_ known: Incarnation, _ directoryStatus: DirectoryStatus, from node: NodeID) -> Bool {
        guard !isDone else { return false }
        // A distrusted directory is discarded, whatever the mark, as soon as a peer belongs to a running cluster. Peers
        // that are still unconfirmed themselves are not enough.
        if kept.generation == 0, !isRestored { return directoryStatus != .unconfirmed }
        if isOutdated(by: known, directoryStatus) { return true }
        responses[node] = directoryStatus
        isDone = responses.values.contains { $0 != .unconfirmed } || responses.count >= wordsNeeded
        return false
    }

    /// Handles a peer's report of this data directory's mark (`known`) that arrives after this run (`generation`) has
    /// finished the check. If the peer is still starting and knows a newer mark from an earlier run, it is recorded as
    /// a witness that this copy is old.
    mutating func receiveLate(
        _ known: Incarnation, directoryStatus: DirectoryStatus, from node: NodeID, generation: UInt64, now: BootTime
    ) {
        guard directoryStatus == .unconfirmed, known > kept, known.generation < generation else { return }
        witnessedAt = witnessedAt.filter { now - $0.value < Self.witnessMilliseconds }
        witnessedAt[node] = now
    }

    /// The peers that have shown within `witnessMilliseconds` that this node runs on an old copy of its directory.
    func witnesses(now: BootTime) -> [NodeID] {
        witnessedAt.filter { now - $0.value < Self.witnessMilliseconds }.keys.sorted()
    }
}
