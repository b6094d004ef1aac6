import Codes
import Loops

/// The work of the store's thread: commits, and housekeeping when it is idle or when that cannot wait.
///
/// Invariants:
/// - While `lost` is set, no batch is written. Each is reported with that fault until a retry batch arrives.
/// - A commit is reported before the sweep or checkpoint that it triggers.
/// - No regular sweep runs during a rewrite, because a `FreshCopy` needs the existing batches to stay unchanged.
struct StoreWriter {
    private let file: StoreFile
    private let settings: StoreSettings
    private let metrics: Lock<StoreStatistics>
    private let onCommit: @Sendable (UInt64, Fault?) -> Void
    /// Whether housekeeping is backing off after a failure, so that a full disk is not hammered. That lasts until the
    /// next commit, or for `restMilliseconds`.
    private var resting = false
    /// When housekeeping last failed, in milliseconds since boot.
    private var failedAt: Int64 = 0
    private static let restMilliseconds: Int64 = 30_000
    private var chores = Chores()
    private var failedSetAsideStep: SetAsideDatabases.Step?
    /// Why the last transaction failed. Nil if it succeeded, or once a batch with `isRetry` has arrived.
    private var lost: Fault?
    /// When the last commit ended, in milliseconds since boot.
    private var committedAt: Int64 = 0
    /// How long the last two commits took, in microseconds.
    private var earlierCommits: (Int64, Int64) = (0, 0)
    /// The bytes that the current sweep or rewrite must still process to keep up with commits; see `keepUp`.
    private var sweepBacklogBytes = 0
    /// No sweep runs before this time, in milliseconds since boot. It is set after a failure, because a new sweep would
    /// reread all newer batches and hit the same corrupt one.
    private var sweepsRestUntil = Int64.min
    /// Free bytes on the volume as of some seconds ago; nil if unknown.
    var freeBytes: Int64?
    /// The most sweep steps, of `StoreSettings.sliceBytes` each, that `makeRoom` runs after a commit has failed on a
    /// full disk.
    private static let slicesForRoom = 64
    /// Commits since a checkpoint was last tried.
    private var commitsInLog = 0
    private static let commitsPerCheckpoint = 256
    /// Whether a rewrite of the file was requested and has yet to begin. `rewriteAt` is when a rewrite's next slice is
    /// due, in milliseconds since boot.
    var wantsRewrite: Bool = false
    private var rewriteAt: Int64 = 0
    private static let rewritePauseMilliseconds: Int64 = 15

    init(
        file: StoreFile, settings: StoreSettings, metrics: Lock<StoreStatistics>,
        onCommit: @escaping @Sendable (UInt64, Fault?) -> Void
    ) {
        self.file = file
        self.settings = settings
        self.metrics = metrics
        self.onCommit = onCommit
    }

    /// Checks whether the file was removed or replaced. Commits check this too, but an idle store makes none.
    func checkFile() {
        let isInPlace = file.isInPlace
        metrics.withLock { $0.isInPlace = isInPlace }
    }

    /// Raises the file's format version to `layout`. A failure is ignored, because the caller repeats this call every
    /// turn, and commits report a disk that accepts no writes.
    func raiseLayout(to layout: Int) {
        if lost == nil { try? file.raiseLayout(to: layout) }
    }

    /// Commits the batches in one transaction, reports the result, and does urgent housekeeping. After a failure all
    /// batches are refused until a retry arrives, because they must not be stored without the lost batch.
    mutating func commit(_ batches: [StoreBatch]) {
        guard let lost else { return commitWhole(batches) }
        let retry = batches.firstIndex { $0.isRetry } ?? batches.count
        if retry > 0 { onCommit(batches[retry - 1].number, lost) }
        guard retry < batches.count else { return }
        self.lost = nil
        commitWhole(Array(batches[retry...]))
    }

    private mutating func commitWhole(_ batches: [StoreBatch]) {
        let start = Clock.monotonicNanoseconds()
        let rows = batches.reduce(0) { $0 + $1.writes.count }
        let bytesBefore = file.batches.bytes
        let failure = attempt { () throws(Fault) in try file.commit(batches) }
        let microseconds = (Clock.monotonicNanoseconds() - start) / 1000
        let usual = min(microseconds, earlierCommits.0, earlierCommits.1)
        if failure == nil { earlierCommits = (microseconds, earlierCommits.0) }
        metrics.withLock { metrics in
            if failure == nil {
                metrics.usualCommitMicroseconds = usual
                metrics.commits += 1
                metrics.rows += UInt64(rows)
                metrics.lastCommitMicroseconds = microseconds
                metrics.worstCommitMicroseconds = max(metrics.worstCommitMicroseconds, microseconds)
            } else {
                metrics.failedCommits += 1
            }
            recordSizes(&metrics)
        }
        lost = failure
        onCommit(batches[batches.count - 1].number, failure)
        resting = false
        if failure == nil { keepUp(with: file.batches.bytes - bytesBefore) }
        if failure?.code == .storageFull { makeRoom() }
        commitsInLog += 1
        if isCheckpointDue { checkpoint(truncate: false) }
        committedAt = Clock.bootMilliseconds()
    }

    /// Whether to checkpoint after this commit: the write-ahead log exceeds `checkpointPagesMax`, or has reached
    /// `checkpointPagesWhenIdle` after many commits. The early checkpoint costs little per commit, and a sync takes 50
    /// % longer while the log's file grows.
    private var isCheckpointDue: Bool {
        file.logPages > settings.checkpointPagesMax
            || commitsInLog >= Self.commitsPerCheckpoint && file.logPages >= settings.checkpointPagesWhenIdle
    }

    private var isSweepDue: Bool {
        guard !file.isRewriting, Clock.bootMilliseconds() >= sweepsRestUntil else { return false }
        return file.batches.isSweeping || chores.isFailing(.sweeping)
            || file.batches.bytes > settings.sweepThreshold(sweptBytes: file.batches.sweptBytes, freeBytes: freeBytes)
    }

    /// Advances a due sweep or a running rewrite by four times the `bytes` just committed, so that it finishes at any
    /// write rate.
    private mutating func keepUp(with bytes: Int) {
        sweepBacklogBytes = isSweepDue || file.isRewriting ? sweepBacklogBytes + 4 * bytes : 0
        while sweepBacklogBytes >= settings.sliceBytes, isSweepDue || file.isRewriting, !resting {
            sweepBacklogBytes -= settings.sliceBytes
            if file.isRewriting { rewrite() } else { sweep() }
        }
    }

    /// Copies the next slice of a requested rewrite if it is due, even if the writer is busy. Returns the milliseconds
    /// until the next slice, or `.max` if there is no rewrite.
    mutating func continueRewrite() -> Int32 {
        guard wantsRewrite || file.isRewriting else { return .max }
        if rewriteAt <= Clock.bootMilliseconds() { rewrite() }
        return Int32(clamping: max(0, rewriteAt - Clock.bootMilliseconds()))
    }

    /// Marks or deletes the databases that were set aside, if that is requested or has failed the last time.
    mutating func tendSetAsideDatabases(in directory: String, requested: SetAsideDatabases.Step?) {
        guard requested != nil || failedSetAsideStep != nil && !resting else { return }
        let step: SetAsideDatabases.Step = max(requested ?? .mark, failedSetAsideStep ?? .mark)
        do throws(Fault) {
            // A deletion that fails must outlast a restart too. On a full disk, only the deletion can succeed.
            if step == .mark {
                try SetAsideDatabases.mark(in: directory)
            } else {
                try? SetAsideDatabases.mark(in: directory)
                let count: Int = try SetAsideDatabases.remove(from: directory)
                metrics.withLock { $0.removedDatabases += count }
            }
            failedSetAsideStep = nil
            recordChore(.removingSetAside, nil)
        } catch {
            failedSetAsideStep = step
            recordChore(.removingSetAside, error)
        }
    }

    private mutating func rewrite() {
        if !file.isRewriting { wantsRewrite = false }
        let failure = attempt { [file] () throws(Fault) in try file.rewriteSlice() }
        if failure != nil { wantsRewrite = true }
        rewriteAt = Clock.bootMilliseconds() + (failure == nil ? Self.rewritePauseMilliseconds : Self.restMilliseconds)
        if !file.isRewriting { recordChore(.rewriting, failure) }
        metrics.withLock { recordSizes(&$0) }
    }

    /// Tries to free space after a full-disk error: a checkpoint makes the write-ahead log reusable, and a sweep
    /// removes replaced entries. The log cannot grow on a full disk, so every slice is followed by a checkpoint.
    private mutating func makeRoom() {
        wantsRewrite = wantsRewrite || file.isRewriting
        file.abandonRewrite()
        checkpoint(truncate: false)
        resting = false
        for _ in 0..<Self.slicesForRoom where !resting && file.batches.hasUnswept {
            sweep()
            if file.logPages > 0 { checkpoint(truncate: false) }
        }
    }

    /// Does one step of idle housekeeping if it is due. Returns the milliseconds until the next step, or -1 if there is
    /// nothing to do before the next commit.
    mutating func doMaintenance() -> Int32 {
        if resting {
            let left = failedAt + Self.restMilliseconds - Clock.bootMilliseconds()
            guard left <= 0 else { return Int32(clamping: left) }
            resting = false
        }
        guard isUntidy else { return -1 }
        let rest = committedAt + Int64(settings.idleMilliseconds) - Clock.bootMilliseconds()
        guard rest <= 0 else { return Int32(clamping: rest) }
        tidy()
        return 0
    }

    private var isUntidy: Bool {
        isSweepDue || file.logPages >= settings.checkpointPagesWhenIdle || chores.isFailing(.writingBack)
    }

    private mutating func tidy() {
        let isLogLong = file.logPages >= settings.checkpointPagesWhenIdle
        if !isLogLong, isSweepDue { sweep() } else { checkpoint(truncate: false) }
    }

    /// Records a clean shutdown and empties the write-ahead log.
    mutating func finish() {
        resting = false
        // If this fails, the next start treats the shutdown as a crash, which is safe.
        try? file.markClosed()
        checkpoint(truncate: true)
    }

    private mutating func sweep() {
        let batches = file.batches
        let failure = attempt { [file] () throws(Fault) in
            try file.checkPaths()
            try batches.sweepSlice()
        }
        // Only a completed sweep clears a failure: a restarted sweep may pass its first slices and fail again.
        if !batches.isSweeping || failure != nil { recordChore(.sweeping, failure) }
        if failure != nil { sweepsRestUntil = Clock.bootMilliseconds() + Self.restMilliseconds }
        let hasEnded = failure == nil && !batches.isSweeping
        metrics.withLock { metrics in
            metrics.sweeps += hasEnded ? 1 : 0
            recordSizes(&metrics)
        }
    }

    private mutating func checkpoint(truncate: Bool) {
        commitsInLog = 0
        let file = file
        let failure = attempt { () throws(Fault) in try file.checkpoint(truncate: truncate) }
        recordChore(.writingBack, failure)
        metrics.withLock { metrics in
            metrics.checkpoints += failure == nil ? 1 : 0
            recordSizes(&metrics)
        }
    }

    private mutating func recordChore(_ kind: Chore, _ failure: Fault?) {
        let wasFailing = chores.isFailing(kind)
        guard failure != nil || wasFailing else { return }
        let now = Clock.bootMilliseconds()
        chores.record(kind, failure, now: now)
        if failure != nil {
            resting = true
            failedAt = now
        }
        metrics.withLock { [problem = chores.problem] metrics in
            metrics.housekeepingProblem = problem
            if failure != nil { metrics.failedHousekeepings += 1 }
        }
    }

    private func recordSizes(_ metrics: inout StoreStatistics) {
        metrics.batchBytes = file.batches.bytes
        metrics.logPages = file.logPages
    }

    private func attempt(_ work: () throws(Fault) -> Void) -> Fault? {
        do throws(Fault) {
            try work()
            return nil
        } catch {
            return error
        }
    }
}
