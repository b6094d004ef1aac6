import CarillonPrimitives
import Wire

/// An outgoing transfer of a shard's rows, which is cut into pieces as the peer acknowledges them.
///
/// A short one shares the peer's credit, and begins again after a timeout. After `longTransferPieces` it is *long*: it
/// has a window of its own, so that it holds up no other shard, and resends its pieces instead of beginning again.
final class RowsTransfer {
    /// How many timeouts in a row a long transfer survives.
    private static let resendsMax: Int = 30
    /// A peer that responds to probes but not to resent pieces has dropped the transfer.
    private static let ignoredMax: Int = 3

    let job: RowsJob
    let to: ShardVersion
    /// Whether an earlier transfer of several pieces ended at the same version. A late acknowledgement of one of its
    /// pieces, which the peer held only in memory, would look like the acknowledgement of this transfer's last piece.
    var hasLookalike: Bool = false
    private(set) var pieceCount: UInt32 = 0
    /// When the peer last acknowledged a piece, or pieces were resent.
    private(set) var waitsSince: Int64

    private let shard: HeldShard
    private let base: ShardVersion
    private let purge: ShardVersion
    private let snapshot: TableSnapshot
    private let settings: ShardSettings
    private var underWay = FIFO<(piece: RowsPiece, credit: Int)>()
    private var resends: Int = 0
    private var ignored: Int = 0

    init(_ job: RowsJob, of shard: HeldShard, _ settings: ShardSettings, now: Int64) {
        (self.job, self.shard, self.settings, waitsSince) = (job, shard, settings, now)
        (to, base, purge) = (shard.table.watermark, shard.table.base, shard.table.purge)
        snapshot = shard.table.snapshot(after: job.isWhole ? nil : job.from)
    }

    var isSent: Bool { pieceCount > 0 && snapshot.isRead }
    var isAcknowledged: Bool { isSent && underWay.isEmpty }
    var isLong: Bool { Int(pieceCount) - underWay.count >= settings.longTransferPieces }
    var hasRoom: Bool { underWay.count < settings.piecesInFlightPerPeer }
    var creditInUse: Int { underWay.all.reduce(0) { $0 + $1.credit } }

    /// Returns the next piece, and the bytes that it counts against the peer's credit.
    func cut() -> (piece: RowsPiece, credit: Int) {
        let slice: (rows: [ShardRow], byteCount: Int) = snapshot.read(
            from: shard.table.rows, bytesMax: settings.pieceBytes, positionsMax: settings.rowsScannedPerPiece)
        let piece = RowsPiece(
            shard: job.shard, epoch: job.epoch, from: job.from, to: to, base: base, isWhole: job.isWhole,
            piece: pieceCount, isLast: snapshot.isRead, purge: purge, rows: slice.rows)
        // A piece that found few rows counts as full, or one turn could scan the whole table.
        let bytes: Int = piece.isLast ? slice.byteCount : max(slice.byteCount, settings.pieceBytes)
        let credit: Int = isLong ? 0 : bytes + 64
        pieceCount += 1
        underWay.append((piece, credit))
        return (piece, credit)
    }

    /// Returns the credit that becomes free.
    func acknowledge(upTo piece: UInt32, now: Int64) -> Int {
        (waitsSince, resends, ignored) = (now, 0, 0)
        let before: Int = creditInUse
        while let next = underWay.first, next.piece.piece <= piece { underWay.removeFirst() }
        return before - creditInUse
    }

    /// The pieces to resend after a timeout; nil if the transfer has failed.
    func retry(peerRespondedAt: Int64, now: Int64) -> [RowsPiece]? {
        if resends > 0, peerRespondedAt >= waitsSince { ignored += 1 }
        guard isLong, resends < Self.resendsMax, ignored < Self.ignoredMax else { return nil }
        (waitsSince, resends) = (now, resends + 1)
        return underWay.all.map(\.piece)
    }
}
