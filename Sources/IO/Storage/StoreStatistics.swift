package import Codes

/// What the store has done since it was opened.
package struct StoreStatistics: Sendable, Hashable {
    /// A kind of housekeeping that keeps failing.
    package struct Problem: Sendable, Hashable {
        /// The chore that fails.
        package var chore: Chore
        /// The latest error.
        package var fault: Fault
        /// When it began to fail, in milliseconds since boot.
        package var since: Int64
    }

    /// Transactions that were committed.
    package var commits: UInt64 = 0
    /// Transactions that failed, each reported to `onCommit`.
    package var failedCommits: UInt64 = 0
    /// Rows in the committed transactions.
    package var rows: UInt64 = 0
    /// Batches refused because too many were waiting, or because they followed such a batch.
    package var refusedBatches: UInt64 = 0
    /// Duration of the last commit, from the first row to the durable end, in microseconds.
    package var lastCommitMicroseconds: Int64 = 0
    /// Duration of the slowest commit, in microseconds.
    package var worstCommitMicroseconds: Int64 = 0
    /// Duration of the fastest of the last three commits, which estimates the disk's latency without contention.
    package var usualCommitMicroseconds: Int64 = 0
    /// The total size of the stored batches, including entries that were replaced but not yet swept.
    package var batchBytes: Int = 0
    /// The number of completed sweeps, which remove replaced entries from the stored batches.
    package var sweeps: UInt64 = 0
    /// Sweep slices, checkpoints and rewrites that failed. They are retried within about half a minute.
    package var failedHousekeepings: UInt64 = 0
    /// The sweep, checkpoint or rewrite that keeps failing, which lets the files grow. Nil if none is failing.
    package var housekeepingProblem: Problem?
    /// Databases that had been set aside, and were deleted after an erasure.
    package var removedDatabases: Int = 0
    /// Checkpoints of the write-ahead log.
    package var checkpoints: UInt64 = 0
    /// Free bytes on the volume as of some seconds ago; 0 if unknown.
    package var freeBytes: Int64 = 0
    /// Size of the volume, in bytes.
    package var volumeBytes: Int64 = 0
    /// Whether the database files were still at their paths, and not truncated, at the last check some seconds ago.
    package var isInPlace = true
    /// Pages in the write-ahead log after the last commit or checkpoint.
    package var logPages: Int = 0
    /// The size of the write-ahead log in bytes, computed from `logPages`.
    package var logBytes: Int { logPages * StoreFile.pageBytes }
}
