/// The queue limit, housekeeping thresholds and supported format versions of a `Store`.
package struct StoreSettings: Sendable, Hashable {
    /// The most batches that may be queued in memory for the writer. Beyond it, `submit` returns false.
    package var waitingBatchesMax: Int
    /// The total size of the stored batches up to which no sweep removes their replaced entries, unless the volume is
    /// nearly full. Above it, a sweep begins when the size has doubled since the last one.
    package var sweepBytesMin: Int
    /// How many bytes one step of a sweep reads, and the size at which a stored batch is closed. A commit may have to
    /// wait for one step, about 5 ms per MiB.
    package var sliceBytes: Int
    /// The milliseconds without a commit after which the writer counts as idle and does non-urgent housekeeping.
    package var idleMilliseconds: Int
    /// The pages in the write-ahead log at which a checkpoint runs once the writer is idle, or after 256 commits.
    package var checkpointPagesWhenIdle: Int
    /// The pages in the write-ahead log above which a checkpoint follows a commit, even if the writer is busy.
    ///
    /// That pauses the writer for a few milliseconds, after the commit was reported. A short log is soon overwritten,
    /// which is cheaper than growing the file.
    package var checkpointPagesMax: Int
    /// The size of SQLite's page cache, in KiB.
    package var cacheKibibytes: Int
    /// The most pages, of 8 KiB each, that the database file may have. If nil, only the disk limits it.
    package var databasePagesMax: Int?
    /// The format version of the stored rows, which only grows. A file with a lower version is raised to this one. A
    /// file with a version above both this and `newestLayout` is refused without being touched.
    package var layout: Int
    /// The highest format version that the caller can read, if that is above `layout`. Only `Store.raiseLayout`
    /// upgrades a file beyond `layout`.
    package var newestLayout: Int = 1
    /// The lowest format version that the caller can read. A file with a lower one is refused without being touched.
    package var oldestLayout = 1
    /// The kinds for which a corrupt value makes `load` fail. Other values are returned unchecked: they have their own
    /// checksums, and the caller handles their loss.
    package var vitalKinds: [UInt8] = []
    /// Whether to open the database even if it has lost its last commits. It is set for `carillon node --restored` and
    /// `carillon cluster recover`.
    package var acceptsLoss = false

    /// Creates settings. Traps unless every number is positive.
    package init(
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

    /// The total batch size above which a sweep is due, given the bytes that the last sweep kept and the free space.
    ///
    /// A sweep needs room for the write-ahead log, so it begins early on a nearly full volume. Commits during a sweep
    /// add up to a quarter to the size, so the threshold stays above that; otherwise sweeps would never pause.
    func sweepThreshold(sweptBytes: Int, freeBytes: Int64?) -> Int {
        guard let freeBytes, freeBytes < 16 * usualLogBytes else { return max(sweepBytesMin, 2 * sweptBytes) }
        return min(max(sweepBytesMin / 4, 2 * sweptBytes), sweptBytes + max(usualLogBytes, sweptBytes / 3))
    }
}
