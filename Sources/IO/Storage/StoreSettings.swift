/// How the store trades memory, disk and pauses.
public struct StoreSettings: Sendable, Hashable {
    /// Most batches that wait for the writer; beyond it `submit` says no. Memory: that many batches.
    public var waitingBatchesMax: Int
    /// The total batch size below which no sweep runs while the volume has room; without room, a quarter of it.
    /// Above it, a sweep begins when the size has doubled since the last sweep.
    public var sweepBytesMin: Int
    /// Bytes that one step of a sweep reads: a commit may have to wait for it, some 5 ms for each MiB.
    public var sliceBytes: Int
    /// Milliseconds without a commit after which the writer is idle, and does what can wait.
    public var idleMilliseconds: Int
    /// Pages in the write-ahead log from which it is written back when the writer is idle, or after 256 commits.
    public var checkpointPagesWhenIdle: Int
    /// Pages in the write-ahead log from which it is written back after a commit, idle or not: a pause of some
    /// milliseconds, after the commit was reported. A short log is soon overwritten, which is cheaper than growing.
    public var checkpointPagesMax: Int
    /// Memory for pages of the file, in KiB.
    public var cacheKibibytes: Int
    /// Most pages (8 KiB) of the database file; nil: as many as the disk takes.
    public var databasePagesMax: Int?
    /// The version of the row format, which only grows. The store does not interpret rows: it refuses a file with a
    /// version above this and `newestLayout` without touching it, and raises a lower version to this one.
    public var layout: Int
    /// The highest version that the caller reads, if that is above `layout`. `Store.raiseLayout` leads there.
    public var newestLayout: Int = 1
    /// The lowest version that the caller reads. A file with a lower one is refused without being touched.
    public var oldestLayout = 1
    /// The kinds for which a corrupt value makes `load` fail. Other values are returned unchecked: they have their own
    /// checksums, and the caller handles their loss.
    public var vitalKinds: [UInt8] = []
    /// Opens the database even if it has lost its last commits. An operator must ask for this.
    public var acceptsLoss = false

    /// Makes settings; all of them must be positive.
    public init(
        waitingBatchesMax: Int = 65_536, sweepBytesMin: Int = 32 << 20, sliceBytes: Int = 512 << 10,
        idleMilliseconds: Int = 250, checkpointPagesWhenIdle: Int = 250, checkpointPagesMax: Int = 600,
        cacheKibibytes: Int = 2_048, databasePagesMax: Int? = nil, layout: Int = 1
    ) {
        let sizes = [
            waitingBatchesMax, sweepBytesMin, sliceBytes, idleMilliseconds, checkpointPagesWhenIdle,
            checkpointPagesMax, cacheKibibytes, databasePagesMax ?? 1, layout,
        ]
        precondition(sizes.allSatisfy { $0 > 0 }, "store settings must be positive: \(sizes)")
        self.waitingBatchesMax = waitingBatchesMax
        self.sweepBytesMin = sweepBytesMin
        self.sliceBytes = sliceBytes
        self.idleMilliseconds = idleMilliseconds
        self.checkpointPagesWhenIdle = checkpointPagesWhenIdle
        self.checkpointPagesMax = checkpointPagesMax
        self.cacheKibibytes = cacheKibibytes
        self.databasePagesMax = databasePagesMax
        self.layout = layout
    }

    /// The size that the write-ahead log usually reaches, in bytes.
    var usualLogBytes: Int { max(checkpointPagesMax * StoreFile.pageBytes, sliceBytes) }

    /// The size to which a larger write-ahead log is cut back, in bytes. Ordinary commits stay far below it, because
    /// they are faster when they need not grow the file.
    var keptLogBytes: Int { 8 * usualLogBytes }

    /// The size of all batches above which a sweep is due. A sweep needs room for the write-ahead log, so on a volume
    /// that is nearly full it begins early. It still waits for more growth than the quarter that comes in during a
    /// sweep, because otherwise sweeps would never pause.
    func sweepThreshold(sweptBytes: Int, freeBytes: Int64?) -> Int {
        guard let freeBytes, freeBytes < 16 * usualLogBytes else { return max(sweepBytesMin, 2 * sweptBytes) }
        return min(max(sweepBytesMin / 4, 2 * sweptBytes), sweptBytes + max(usualLogBytes, sweptBytes / 3))
    }
}
