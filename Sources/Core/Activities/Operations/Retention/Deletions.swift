import CarillonPrimitives

/// The queue of forgotten keys' rows (`PendingDeletion`) that wait to be deleted, and its rate limit. Every replica
/// repeats each deletion, so deleting a hundred thousand rows in one turn would cost every node its lease.
struct Deletions {
    /// Most rows deleted immediately in one turn, a few milliseconds' work. Larger deletions are done in pieces.
    static let rowsPerTurn = 1_000
    /// How many rows a large deletion removes at a time. Each such piece is followed by `pauseMilliseconds`.
    private static let rowsPerPiece = 500
    private static let pauseMilliseconds: Int64 = 20

    /// The deletion that is partly done, which goes before those in `queue`.
    private var open: PendingDeletion?
    private var queue = FIFO<PendingDeletion>()
    private var pieceAt = BootTime.distantPast
    private var rowsLeftInTurn = Self.rowsPerTurn

    /// When the next batch of rows is to be deleted; nil if none is waiting.
    var nextDeadline: BootTime? { queue.isEmpty && open == nil ? nil : pieceAt }

    func hasAny(of shard: UInt16) -> Bool {
        open?.shard == shard || !queue.isEmpty && queue.all.contains { $0.shard == shard }
    }

    /// Whether this turn may delete this many more rows at once. If so, they are charged to the turn.
    mutating func allowsAtOnce(_ rows: Int) -> Bool {
        guard rows <= rowsLeftInTurn else { return false }
        rowsLeftInTurn -= rows
        return true
    }

    mutating func endTurn() { rowsLeftInTurn = Self.rowsPerTurn }

    /// Begins the next batch of deletions, and schedules the one after it. Returns how many rows it may delete.
    mutating func beginPiece(now: BootTime) -> Int {
        pieceAt = now + Self.pauseMilliseconds
        return Self.rowsPerPiece
    }

    mutating func append(_ rest: PendingDeletion) { queue.append(rest) }
    mutating func takeFirst() -> PendingDeletion? { open.take() ?? queue.removeFirst() }
    /// Puts an unfinished deletion from `takeFirst` back at the front of the queue.
    mutating func putBack(_ rest: PendingDeletion) { open = rest }

    mutating func takeAll() -> [PendingDeletion] {
        var all: [PendingDeletion] = []
        while let rest = takeFirst() { all.append(rest) }
        return all
    }
}
