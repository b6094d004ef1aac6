import Wire

/// Whether the data directory is the newest that the cluster has seen of this node. A copy that was made earlier lacks
/// what the node has acknowledged, promised and voted since, and looks whole.
///
/// Each run marks its directory every minute and says so, and the coordinator's log keeps the marks. A node that starts
/// asks the others what their logs say and takes no part before it knows.
///
/// Old copies that are started alone believe each other. A node that knows better and comes later is a *witness*: its
/// log and theirs have gone different ways, so it waits and keeps its data, and an operator is told.
struct DirectoryCheck: Sendable {
    private static let askMilliseconds: Int64 = 200
    /// How long a node that needs nobody to coordinate waits for somebody's word.
    private static let aloneMilliseconds: Int64 = 3_000
    /// A witness that has said nothing for so long was stopped.
    private static let witnessMilliseconds: Int64 = 3_000

    private var kept: Incarnation
    private let isRestored: Bool
    /// Words of nodes that do not know of themselves either, after which the directory counts as the newest: with this
    /// node they are a majority of the voters.
    private let wordsNeeded: Int
    private var giveUpAt: Int64
    private var words: Set<NodeID> = []
    /// When each witness spoke last, in milliseconds since boot.
    private var witnessedAt: [NodeID: Int64] = [:]
    private var askAt = Int64.min
    /// The directory is the newest, or nobody can know.
    private(set) var isDone: Bool

    /// Nothing to ask: the directory is new.
    init() {
        kept = Incarnation(generation: 0)
        isRestored = false
        wordsNeeded = 0
        giveUpAt = .min
        isDone = true
    }

    /// `kept` is what the directory says of itself; `isRestored`: an operator has said that it comes from a backup, as
    /// those of all others do.
    init(kept: Incarnation, isRestored: Bool, voters: VoterSet, me: NodeID, now: Int64) {
        self.kept = kept
        self.isRestored = isRestored
        let decidesAlone = voters.voters == [me]
        wordsNeeded = max(1, voters.voters.count / 2)
        giveUpAt = decidesAlone ? now + Self.aloneMilliseconds : .max
        isDone = decidesAlone && voters.learners.isEmpty
    }

    /// When `mayAsk` is to be called, in milliseconds since boot; nil: not at all.
    var nextDeadline: Int64? { isDone ? nil : min(askAt, giveUpAt) }

    /// Whether it is time to ask everybody who lives; ends the wait when nobody can be expected to answer.
    mutating func mayAsk(now: Int64) -> Bool {
        guard !isDone else { return false }
        guard now < giveUpAt else {
            isDone = true
            return false
        }
        guard now >= askAt else { return false }
        askAt = now + Self.askMilliseconds
        return true
    }

    /// Another process has gone on with the directory that this one is a copy of, or the cluster with another
    /// history: it must not take part with what it has.
    mutating func distrust() {
        kept = Incarnation(generation: 0)
        giveUpAt = .max
    }

    /// Somebody is there who was not: he may know.
    mutating func hurry() { askAt = .min }

    /// Takes the word of another node's log. True when it knows a newer directory of this node: this one is old.
    mutating func hear(_ known: Incarnation, _ standing: DirectoryStanding, from node: NodeID) -> Bool {
        guard !isDone else { return false }
        // A distrusted directory gives way to a cluster that runs, whatever its log says, and not to others that wait.
        if kept.generation == 0, !isRestored { return standing != .unconfirmed }
        // Backups that were made one after the other know more of each other than each of itself.
        if known > kept, !(isRestored && standing == .restored) { return true }
        words.insert(node)
        isDone = standing != .unconfirmed || words.count >= wordsNeeded
        return false
    }

    /// Takes the word of a node that starts when this one has gone on already, as run `generation`.
    mutating func hearLate(
        _ known: Incarnation, _ standing: DirectoryStanding, from node: NodeID, generation: UInt64, now: Int64
    ) {
        guard standing == .unconfirmed, known > kept, known.generation < generation else { return }
        witnessedAt = witnessedAt.filter { now - $0.value < Self.witnessMilliseconds }
        witnessedAt[node] = now
    }

    /// The witnesses that run.
    func witnesses(now: Int64) -> [NodeID] {
        witnessedAt.filter { now - $0.value < Self.witnessMilliseconds }.keys.sorted()
    }
}
