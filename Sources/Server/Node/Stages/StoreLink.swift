internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonCoreTypes
import CarillonPrimitives
internal import CarillonStorage
internal import CarillonTelemetry
internal import CarillonTransfer
internal import Codes
internal import Loops
internal import Wire

/// The Replicate stage's link to the disk: passes the core's rows to the store, and reports back when they are durable.
/// Each turn is one batch, and the store writes all waiting batches in one transaction (group commit).
///
/// Invariants:
/// - The core learns every result through `takeCommits`, even for a batch that the store refuses immediately.
/// - Every transaction advances `reportedBatch`, but only a successful one advances `durableBatch`. A failure is
///   reported for the first batch after `reportedBatch`, because none of the transaction's batches was written.
final class StoreLink {
    private let store: Store
    private let commits: Mailbox<Commit>
    private let log: Logger
    private var rewrites: RewriteSchedule
    private var level: FeatureLevel = .oldest
    private var commitBatch: [Commit] = []
    private var lastBatch: UInt64 = 0
    private var durableBatch: UInt64 = 0
    /// The number of the newest write batch that the store has reported on, as durable or as failed.
    private var reportedBatch: UInt64 = 0
    /// Batches that were rejected because the store's queue was full.
    private(set) var queueFullCount: UInt64 = 0

    init(store: Store, commits: Mailbox<Commit>, log: Logger, settings: StorageSettings) {
        rewrites = RewriteSchedule(
            intervalMilliseconds: Int64(settings.eraseIntervalMilliseconds),
            tombstoneKeepMilliseconds: Int64(settings.tombstoneKeepMilliseconds))
        self.store = store
        self.commits = commits
        self.log = log
    }

    /// Whether every submitted batch is durable, and the last turn received no result from the store.
    var isIdle: Bool { commitBatch.isEmpty && durableBatch >= lastBatch }

    func statistics() -> StoreStatistics { store.statistics() }

    func followErasures(revision: Int, now: Moment) {
        guard rewrites.takeDue(revision: revision, now: now.boot) else { return }
        log.info("rewriting the database to remove erased data", stage: .replicate)
        store.rewrite()
    }

    /// Raises the database's format version to match the cluster's `FeatureLevel` (which new features are in use), so
    /// that an older release refuses to open the database.
    func follow(_ level: FeatureLevel) {
        guard level > self.level else { return }
        self.level = level
        store.raiseLayout(to: StoredLayout.number(at: level))
    }

    /// Hands a turn's rows to the store. If the store's queue is full, the whole batch fails and its events are
    /// refused.
    func write(_ batch: UInt64, _ writes: [StoreWrite], isRetry: Bool) {
        let rows = writes.map { RawWrite($0) }
        lastBatch = batch
        if !store.submit(StoreBatch(number: batch, writes: rows, isRetry: isRetry)) {
            queueFullCount += 1
            commits.post(.refused(batch: batch))
        }
    }

    /// Tells the core what became durable, in the order of the commits.
    func takeCommits(_ handle: (NodeInput) -> Void) {
        commits.take(into: &commitBatch)
        for commit in commitBatch {
            switch commit {
            case .transaction(let upTo, nil):
                durableBatch = upTo
                reportedBatch = upTo
                handle(.stored(batch: upTo))
            case .transaction(let upTo, .some(let failure)):
                let first = reportedBatch + 1
                reportedBatch = upTo
                log.error(
                    "disk write failed", stage: .replicate,
                    ["batch": .count(first), "code": .string(failure.code.id), "error": .text(failure)])
                handle(.storeFailed(batch: first, DiskState(failure.code)))
            case .refused(let batch):
                handle(.storeFailed(batch: batch, .hanging))
            }
        }
    }
}

extension RawWrite {
    /// Converts a write of the core for the store, which knows a row's kind only as a byte.
    init(_ write: StoreWrite) { self.init(kind: write.kind.rawValue, key: write.key, value: write.value) }
}

extension DiskState {
    /// The disk state that the error code of a failed write implies.
    init(_ code: Code) {
        switch code {
        case .storageFull: self = .full
        case .storageUnusable: self = .readOnly
        default: self = .failing
        }
    }

    /// The advice to log for this state.
    var advice: String {
        let what =
            switch self {
            case .well: "no action needed"
            case .full: "free space on the data volume"
            case .readOnly: "remount the data volume read-write"
            case .failing: "check the disk and the kernel log"
            case .hanging: "check the disk or its storage network"
            }
        return "moving shards to other nodes if possible; \(what), and the node recovers automatically"
    }
}

/// The store's result for submitted batches.
enum Commit: Sendable {
    /// The result of one transaction, which covers all batches up to `upTo` that were not reported before. They are all
    /// durable if `failure` is nil, and otherwise none is known to be.
    case transaction(upTo: UInt64, failure: Fault?)
    /// The store's queue was full: nothing of this batch will be written.
    case refused(batch: UInt64)
}
