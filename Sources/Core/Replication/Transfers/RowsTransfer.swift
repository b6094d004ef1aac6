import CarillonPrimitives
import Wire

/// An outgoing transfer of a shard's rows, which is cut into chunks as the peer acknowledges them.
///
/// A short one shares the peer's credit, and begins again after a timeout. After `longTransferChunks` it is *long*: it
/// has a window of its own, so that it holds up no other shard, and resends its chunks instead of beginning again.
final class RowsTransfer {
    /// How many timeouts in a row a long transfer survives.
    private static let resendsMax: Int = 30
    /// A peer that responds to probes but not to resent chunks has dropped the transfer.
    private static let ignoredMax: Int = 3

    let job: RowsJob
    let to: ShardVersion
    /// Whether an earlier transfer of several chunks ended at the same version. A late acknowledgment of one of its
    /// chunks, which the peer held only in memory, would look like the acknowledgment of this transfer's last chunk.
    var hasLookalike: Bool = false
    private(set) var chunkCount: UInt32 = 0
    /// When the peer last acknowledged a chunk, or chunks were resent.
    private(set) var waitsSince: BootTime

    private let shard: HeldShard
    private let base: ShardVersion
    private let purge: ShardVersion
    private let snapshot: TableSnapshot
    private let settings: ShardSettings
    private var underWay = FIFO<(chunk: RowsPiece, credit: Int)>()
    private var resends: Int = 0
    private var ignored: Int = 0

    init(_ job: RowsJob, of shard: HeldShard, settings: ShardSettings, now: BootTime) {
        self.job = job
        self.shard = shard
        self.settings = settings
        waitsSince = now
        to = shard.table.watermark
        base = shard.table.base
        purge = shard.table.purge
        snapshot = shard.table.snapshot(after: job.isWhole ? nil : job.from)
    }

    var isSent: Bool { chunkCount > 0 && snapshot.isRead }
    var isAcknowledged: Bool { isSent && underWay.isEmpty }
    var isLong: Bool { Int(chunkCount) - underWay.count >= settings.longTransferChunks }
    var hasRoom: Bool { underWay.count < settings.chunksInFlightPerPeer }
    var creditInUse: Int { underWay.all.reduce(0) { $0 + $1.credit } }

    /// Returns the next chunk, and the bytes that it counts against the peer's credit.
    func cut() -> (chunk: RowsPiece, credit: Int) {
        let slice: (rows: [ShardRow], byteCount: Int) = snapshot.read(
            from: shard.table.rows, bytesMax: settings.chunkBytes, positionsMax: settings.rowsScannedPerChunk)
        let chunk = RowsPiece(
            shard: job.shard, epoch: job.epoch, from: job.from, to: to, base: base, isWhole: job.isWhole,
            piece: chunkCount, isLast: snapshot.isRead, purge: purge, rows: slice.rows)
        // A chunk that found few rows counts as full, or one turn could scan the whole table.
        let bytes: Int = chunk.isLast ? slice.byteCount : max(slice.byteCount, settings.chunkBytes)
        let credit: Int = isLong ? 0 : bytes + 64
        chunkCount += 1
        underWay.append((chunk, credit))
        return (chunk, credit)
    }

    /// Returns the credit that becomes free.
    func acknowledge(upTo chunk: UInt32, now: BootTime) -> Int {
        waitsSince = now
        resends = 0
        ignored = 0
        let before: Int = creditInUse
        while let next = underWay.first, next.chunk.piece <= chunk { underWay.removeFirst() }
        return before - creditInUse
    }

    /// The chunks to resend after a timeout; nil if the transfer has failed.
    func retry(peerRespondedAt: BootTime, now: BootTime) -> [RowsPiece]? {
        if resends > 0, peerRespondedAt >= waitsSince { ignored += 1 }
        guard isLong, resends < Self.resendsMax, ignored < Self.ignoredMax else { return nil }
        waitsSince = now
        resends += 1
        return underWay.all.map(\.chunk)
    }
}
