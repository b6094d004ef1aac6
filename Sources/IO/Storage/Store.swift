package import Codes
import Loops

/// A durable map from (kind, key) to a value, in which the latest write wins. It does not interpret the contents.
///
/// Call `open`, `load` once, `start`, and then `submit` from any thread until `stop`. One thread, "store", does all the
/// writing. It commits all queued batches in one transaction (group commit).
///
/// Invariants:
/// - Batches are written and reported in the order in which they were submitted.
/// - A batch is stored whole or not at all, and is reported as durable only after it has been synced.
/// - The stored batches have no gap: after a batch is refused or fails, no later one is written until one with
///   `isRetry` arrives.
package final class Store: Sendable {
    private let file: Lock<StoreFile?>
    private let settings: StoreSettings
    private let mailbox: Mailbox<StoreBatch>
    private let thread: LoopThread
    private let metrics = Lock(StoreStatistics())
    private let directory: String
    private let phase = Lock(Phase.opened)
    /// Whether `submit` has refused a batch, and so refuses all others until it accepts one with `isRetry`.
    private let isBehind = Lock(false)
    private let wantsRewrite = Lock<Bool>(false)
    private let wantedSetAsideStep = Lock<SetAsideDatabases.Step?>(nil)
    /// Whether the directory had a pending deletion of its set-aside databases when it was opened.
    package let hadMarkedSetAsideDatabases: Bool
    private let wantedLayout = Lock<Int>(0)

    /// The interval between checks of the free space and of whether the database file is still in place.
    private static let pollMilliseconds: Int32 = 3_000

    private enum Phase {
        case opened, running, stopping, stopped
    }

    private init(_ file: StoreFile, _ settings: StoreSettings, directory: String) {
        self.directory = directory
        hadMarkedSetAsideDatabases = SetAsideDatabases.areMarked(in: directory)
        let wakeup = Wakeup()
        self.file = Lock(file)
        self.settings = settings
        mailbox = Mailbox(capacity: settings.waitingBatchesMax, wakeup: wakeup)
        thread = LoopThread(name: "store", wakeup: wakeup)
        let bytes = file.batches.bytes
        metrics.withLock { $0.batchBytes = bytes }
    }

    /// Opens and locks the directory. It creates the directory (mode 0700) and `node.sqlite` if they are missing, and
    /// upgrades the format version of an older file that is still supported.
    ///
    /// `name` is the node that the directory must belong to; a directory without a name gets it. Nil skips the check.
    ///
    /// Throws `storageOfAnother`, `storageLocked` with the process that holds the lock, `storageNewer`,
    /// `storageTooOld`, `storageForeign`, `storageCorrupt`, `storageShort`, `storageUnusable`, or a disk error.
    package static func open(
        directory: String, settings: StoreSettings = StoreSettings(), name: String? = nil
    ) throws(Fault) -> Store {
        Store(try StoreFile(directory: directory, settings: settings, name: name), settings, directory: directory)
    }

    /// Renames the database to `node.old.sqlite`, replacing any earlier one, so that the next `open` starts empty. No
    /// process may have the directory open.
    package static func putAside(directory: String) throws(Fault) {
        CommitNote.remove(directory)
        // A pending deletion was decided for the earlier one. This database may be the only copy of a former cluster.
        try SetAsideDatabases.unmark(in: directory)
        // Move the write-ahead log first. If it were left behind, SQLite would apply it to the next database.
        for suffix in ["-wal", "-shm", ""] {
            let aside: String = "\(directory)/\(SetAsideDatabases.outdatedName)\(suffix)"
            try DirectoryLock.move(directory + "/node.sqlite" + suffix, to: aside)
        }
    }

    /// Calls `body` (kind, key, value) with every key's latest value, in no particular order and on the caller's
    /// thread. Call it only between `open` and `start`.
    ///
    /// Throws `storageCorrupt` if a key is corrupt, or a value of one of the settings' `vitalKinds`.
    package func load(_ body: (UInt8, [UInt8], [UInt8]) -> Void) throws(Fault) {
        // The file is read on a second thread, because that takes almost as long as `body` takes to restore the rows.
        try ReadAhead.run(name: "load") { [self] (hand: (RawWrite) -> Void) throws(Fault) in
            let file = file.withLock { $0 }
            precondition(file != nil, "load after start")
            try file?.batches.load(vitalKinds: settings.vitalKinds) { entry in
                hand(RawWrite(kind: entry.kind, key: Array(entry.key), value: entry.value.map { Array($0) }))
            }
        } use: { row in
            body(row.kind, row.key, row.value ?? [])
        }
    }

    /// Counts what `load` would return, which reads the whole file. Call it only between `open` and `start`.
    package func census() throws(Fault) -> StoreCensus {
        let file = file.withLock { $0 }
        guard let file else { preconditionFailure("census after start") }
        return try file.batches.census()
    }

    /// Starts the writer thread.
    ///
    /// `onCommit` is called on that thread, in order, and covers the batches after those of the previous call up to
    /// number `upTo`. If `failure` is nil, they are all durable; otherwise none is known to be. `onCommit` must not
    /// block or call `stop`.
    package func start(onCommit: @escaping @Sendable (_ upTo: UInt64, _ failure: Fault?) -> Void) {
        let opened = phase.withLock { phase in
            defer { phase = .running }
            return phase == .opened
        }
        precondition(opened, "started twice")
        thread.start { [self] in
            guard let file = takeFile() else { return }
            var writer = StoreWriter(file: file, settings: settings, metrics: metrics, onCommit: onCommit)
            run(&writer)
        }
    }

    private func takeFile() -> StoreFile? {
        file.withLock { file in
            defer { file = nil }
            return file
        }
    }

    /// Queues a batch for the writer. Returns false, and stores nothing of it, if the queue is full or the store is
    /// stopping. After a refusal, all batches are refused until one with `isRetry` is accepted.
    package func submit(_ batch: StoreBatch) -> Bool {
        let isTaken = isBehind.withLock { isBehind in
            if !isBehind || batch.isRetry { isBehind = !mailbox.post(batch) }
            return !isBehind
        }
        if isTaken { return true }
        metrics.withLock { $0.refusedBatches += 1 }
        return false
    }

    /// Requests a background rewrite of the file, after which it contains no byte of the data deleted or replaced so
    /// far.
    package func rewrite() { wantsRewrite.withLock { $0 = true } }

    /// Records in the background that the databases which were set aside are to be deleted, for the next `open`.
    package func markSetAsideDatabases() { wantedSetAsideStep.withLock { $0 = $0 ?? .mark } }

    /// Requests that the databases which were set aside are deleted in the background.
    package func removeSetAsideDatabases() { wantedSetAsideStep.withLock { $0 = .remove } }

    /// Asks the writer to raise the file's format version to `layout` before it writes later batches. `layout` must not
    /// exceed `StoreSettings.newestLayout`.
    package func raiseLayout(to layout: Int) {
        wantedLayout.withLock { $0 = layout }
        thread.wakeup.signal()
    }

    /// Commits and reports the queued batches, closes the file and unlocks the directory. Call it from any thread but
    /// the store's. A second call does nothing.
    package func stop() {
        mailbox.close()
        let before = phase.withLock { phase in
            let before = phase
            phase = before == .running ? .stopping : .stopped
            return before
        }
        switch before {
        case .opened:
            _ = takeFile()
        case .running:
            thread.wakeup.signal()
            thread.join()
            phase.withLock { $0 = .stopped }
        case .stopping, .stopped:
            break
        }
    }

    /// Returns the store's current metrics. Any thread may call it.
    package func statistics() -> StoreStatistics { metrics.withLock { $0 } }

    private func run(_ writer: inout StoreWriter) {
        let poller = Poller()
        poller.add(thread.wakeup.descriptor, tag: 0)
        var batches: [StoreBatch] = []
        var pollAt: Int64 = 0
        while true {
            if Clock.bootMilliseconds() >= pollAt {
                pollAt = Clock.bootMilliseconds() + Int64(Self.pollMilliseconds)
                writer.checkFile()
                checkFreeSpace(&writer)
                if wantsRewrite.withLock({ exchange(&$0, with: false) }) { writer.wantsRewrite = true }
                tendSetAsideDatabases(&writer)
            }
            let longest: Int32 = min(writer.continueRewrite(), Self.pollMilliseconds)
            // `phase` is read before `take`. The mailbox closes before the phase changes, so the final `take` gets
            // every batch.
            let stopping = phase.withLock { $0 != .running }
            mailbox.take(into: &batches)
            writer.raiseLayout(to: wantedLayout.withLock { $0 })
            if !batches.isEmpty {
                writer.commit(batches)
            } else if stopping {
                tendSetAsideDatabases(&writer)
                return writer.finish()
            } else {
                let rest = writer.doMaintenance()
                poller.wait(milliseconds: rest < 0 ? longest : min(rest, longest)) { _ in }
                thread.wakeup.clear()
            }
        }
    }

    private func tendSetAsideDatabases(_ writer: inout StoreWriter) {
        let step: SetAsideDatabases.Step? = wantedSetAsideStep.withLock { exchange(&$0, with: nil) }
        writer.tendSetAsideDatabases(in: directory, requested: step)
    }

    private func checkFreeSpace(_ writer: inout StoreWriter) {
        guard let room = FreeSpace.measure(directory) else { return }
        metrics.withLock { ($0.freeBytes, $0.volumeBytes) = room }
        writer.freeBytes = room.free
    }
}
