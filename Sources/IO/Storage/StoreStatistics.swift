public import Codes

/// What the store has done since it was opened.
public struct StoreStatistics: Sendable, Hashable {
    /// Housekeeping that fails.
    public struct Problem: Sendable, Hashable {
        /// What fails.
        public var chore: Chore
        /// The latest error.
        public var fault: Fault
        /// Since when, in milliseconds since boot.
        public var since: Int64
    }

    /// Transactions that were kept.
    public var commits: UInt64 = 0
    /// Transactions that failed, each reported to `onCommit`.
    public var failedCommits: UInt64 = 0
    /// Rows of the transactions that were kept.
    public var rows: UInt64 = 0
    /// Batches refused because too many were waiting, or because they followed such a batch.
    public var refusedBatches: UInt64 = 0
    /// Duration of the last commit, from the first row to the durable end, in microseconds.
    public var lastCommitMicroseconds: Int64 = 0
    /// Longest of those.
    public var worstCommitMicroseconds: Int64 = 0
    /// Shortest of the last three: what the disk takes when nothing is in the way.
    public var usualCommitMicroseconds: Int64 = 0
    /// Size of all stored batches, replaced entries among them.
    public var batchBytes: Int = 0
    /// Sweeps that have ended.
    public var sweeps: UInt64 = 0
    /// Slices of sweeps and checkpoints that failed; they are tried again after the next commit, or half a minute.
    public var failedHousekeepings: UInt64 = 0
    /// Set while housekeeping keeps failing, which lets the files grow.
    public var housekeepingProblem: Problem?
    /// Times that the write-ahead log was written back.
    public var checkpoints: UInt64 = 0
    /// Free bytes on the volume as of some seconds ago; 0 if unknown.
    public var freeBytes: Int64 = 0
    /// Size of the volume, in bytes.
    public var volumeBytes: Int64 = 0
    /// Whether the database is where the next start will look for it; some seconds old.
    public var isInPlace = true
    /// Pages in the write-ahead log after the last commit or checkpoint.
    public var logPages: Int = 0
    /// The same in bytes.
    public var logBytes: Int { logPages * StoreFile.pageBytes }
}
