import CarillonPrimitives
import Wire

/// The state of replication between this node and one peer, for all shards.
///
/// Changes travel as *sections*, one for each change of a shard, in a stream of numbered `copies` messages. A receiver
/// accepts only the next message of its stream or the first of a newer one, and acknowledges cumulatively. `messages`
/// and `sentSections` hold what is unacknowledged in the current stream, oldest first, and `bytesUnderWay` is the total
/// size of `messages`. Nothing is retransmitted: after a loss, a new stream begins and the affected shards catch up
/// from the peer's watermarks.
final class ShardPeer {
    /// A change of one shard that was sent to the peer and is not acknowledged yet.
    struct SentSection: Sendable {
        var stream: UInt64
        var shard: UInt16
        var epoch: UInt64
        var count: UInt64
    }

    /// A `copies` message that the peer has not acknowledged.
    struct Message: Sendable {
        var stream: UInt64
        var byteCount: Int
        var sentAt: BootTime
    }

    /// Once this many `sections` are queued, they are sent without waiting until they are due.
    private static let sectionsMax = 256

    let node: NodeID
    /// The peer's generation; 0 until it is known.
    var generation: UInt64 = 0

    // Outgoing changes. The upper 32 bits of `stream` identify the stream and grow when it restarts, as after a loss.
    // The lower 32 bits count its messages from 1.

    var stream: UInt64
    var sentSections = FIFO<SentSection>()
    var messages = FIFO<Message>()
    var bytesUnderWay = 0
    var probedAt: BootTime = .zero
    /// When the peer last acknowledged a `copies` message.
    var respondedAt: BootTime = .distantPast
    private var usualWait: Int64 = 0
    /// Whether the peer refused a shard's change in the current stream of messages. It repeats the refusal until it
    /// catches up or a new stream begins.
    var isRefused = false
    /// The shards' changes that have not been sent to the peer yet, and when they must be.
    private(set) var sections: [ReplicationSection] = []
    private(set) var sectionsDue = BootTime.distantFuture

    // Incoming changes.

    var received: UInt64 = 0
    var isAcknowledgmentDue = false
    var lostStream: UInt64?
    /// The newest refused version of each shard that has not caught up since. Every acknowledgment lists these shards:
    /// acknowledgments are cumulative, so if the first refusal were lost, a later one would confirm the section.
    var refused: [UInt16: ShardVersion] = [:]

    // Outgoing requests of a new owner: `PromiseRequest`s and `RowsRequest`s.

    var toAsk: [UInt16] = []
    var mayBeUnknown = false
    var askAt: BootTime = .zero
    var askDelay: Int64 = 0
    var wanted: [RowsRequest] = []

    // Outgoing transfers of rows.

    var jobs = FIFO<RowsJob>()
    var transfers: [RowsTransfer] = []
    var rowBytesUnderWay = 0

    init(node: NodeID, stream: UInt64) {
        self.node = node
        self.stream = stream
    }

    /// Whether `stream` belongs to a later stream than `other`, judging by their upper 32 bits. The comparison wraps
    /// around, so that a forged high number cannot exhaust the range.
    static func isNewer(_ stream: UInt64, than other: UInt64) -> Bool {
        Int32(truncatingIfNeeded: (stream >> 32) &- (other >> 32)) > 0
    }

    /// Whether the count of messages, the low half of `stream`, is about to carry into the stream's number. The peer
    /// would take that for a new stream, and could miss a gap.
    var isStreamWornOut: Bool { stream & 0xffff_ffff > 0xff00_0000 }

    /// Starts a new stream. No message of the old one may be outstanding.
    func beginStream() {
        stream = (stream >> 32 + 1) << 32
        isRefused = false
    }

    /// The expected time until the peer acknowledges, in eighths of a millisecond. It is the recent average, or the age
    /// of the oldest unacknowledged message if that is greater.
    func expectedWait(now: BootTime) -> Int64 { max(usualWait, 8 * (now - (messages.first?.sentAt ?? now))) }

    /// Adds an acknowledgment's latency to the moving average.
    func noteWait(milliseconds: Int64) { usualWait += (8 * milliseconds - usualWait) / 4 }

    /// Queues one shard's change to be sent by the time `due`. All queued changes leave together, to keep their order.
    func add(_ section: ReplicationSection, due: BootTime) {
        sections.append(section)
        sectionsDue = sections.count < Self.sectionsMax ? min(sectionsDue, due) : .distantPast
    }

    func hurrySections() {
        if !sections.isEmpty { sectionsDue = .distantPast }
    }

    func takeSections() -> [ReplicationSection] {
        defer {
            sections = []
            sectionsDue = .distantFuture
        }
        return sections
    }

    /// Whether the queued changes (`sections`) must be sent now: they are due, or a request or a transfer would
    /// overtake them.
    func mustSendSections(now: BootTime) -> Bool {
        now >= sectionsDue || !toAsk.isEmpty || !wanted.isEmpty || !jobs.isEmpty || !transfers.isEmpty
    }

    /// The device registry goes first, because the peer needs it to start the cards of all other shards.
    func queue(_ job: RowsJob) {
        let overtaken: FIFO<RowsJob> = job.shard == Shard.registry ? exchange(&jobs, with: FIFO()) : FIFO()
        for next in [job] + overtaken.all { jobs.append(next) }
    }

    /// Abandons the transfer of a shard, if there is one.
    func removeTransfer(of shard: UInt16) {
        guard let found = transfers.firstIndex(where: { $0.job.shard == shard }) else { return }
        rowBytesUnderWay -= transfers.remove(at: found).creditInUse
    }

    /// Records that a change of a shard was refused, to be reported in the next acknowledgment.
    func refuse(_ shard: UInt16, _ version: ShardVersion) {
        isAcknowledgmentDue = true
        refused[shard] = max(version, refused[shard] ?? .zero)
    }

    /// Stops reporting a shard as refused, if its table, now complete up to `version`, includes the refused change.
    func makeUp(_ shard: UInt16, upTo version: ShardVersion) {
        guard let newest = refused[shard], newest <= version else { return }
        refused[shard] = nil
    }

    /// Resets the state after the peer restarted: its new run knows nothing of the earlier streams.
    func restart(generation: UInt64) {
        self.generation = generation
        beginStream()
        sentSections = FIFO()
        messages = FIFO()
        bytesUnderWay = 0
        probedAt = .zero
        _ = takeSections()
        received = 0
        isAcknowledgmentDue = false
        lostStream = nil
        refused = [:]
        toAsk = []
        mayBeUnknown = false
        askAt = .zero
        askDelay = 0
        wanted = []
        jobs = FIFO()
        transfers = []
        rowBytesUnderWay = 0
    }
}

/// A queued transfer of a shard's rows to a peer.
struct RowsJob: Sendable {
    var shard: UInt16
    var epoch: UInt64
    var from: ShardVersion
    var isWhole: Bool
    /// True if a new owner asked for the rows; false if they go to a member of a shard that this node owns.
    var isForOwner: Bool
    /// Identifies a job for a member of an owned shard. The job is skipped once `ShardMember.job` has another value.
    var serial: UInt64 = 0
}

/// An incoming transfer of a shard's rows.
struct RowsArrival {
    var peer: ShardPeer
    var epoch: UInt64
    var from: ShardVersion
    var to: ShardVersion
    var isWhole: Bool
    var nextChunk: UInt32 = 0
    /// Compares a transfer of the whole shard with the local table, so that only the rows that differ are staged. Nil
    /// if the transfer is partial, or the table was emptied for it.
    var comparison: TableComparison?
    /// Rows that are held back until the last chunk arrives, so that a valid table stays valid meanwhile.
    var staged = FIFO<[ShardRow]>()
    var byteCount = 0

    func includes(_ chunk: RowsPiece, from sender: ShardPeer) -> Bool {
        peer === sender && epoch == chunk.epoch && from == chunk.from && to == chunk.to && isWhole == chunk.isWhole
    }
}
