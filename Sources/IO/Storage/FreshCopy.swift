internal import CLinux
import Codes

/// A new database file that gets only the live entries of the one in use, a slice at a time.
///
/// SQLite leaves deleted bytes in free pages and in the unused parts of other pages, so no sweep in place can promise
/// that they are gone. The copy has no journal: until it is complete, a crash simply discards it.
final class FreshCopy {
    private let database: Database
    private let source: BatchLog
    private let target: BatchLog
    /// The sweep that copies the live entries of `source`. Nil once it has covered all batches that existed at `init`.
    private var sweep: BatchLog.Sweep?
    /// The number of the newest batch that `sweep` covers or that was copied since. Later ones are copied unchanged.
    private var copiedUpTo: Int64

    static func path(in directory: String) -> String { directory + "/node.new.sqlite" }

    /// Creates an empty database file to copy `source` into, or throws if the disk has no room for the copy. `source`
    /// must not be swept while this object exists.
    init(of source: BatchLog, directory: String, settings: StoreSettings) throws(Fault) {
        let path: String = Self.path(in: directory)
        if let room = FreeSpace.measure(directory), room.free < source.bytes + settings.keptLogBytes {
            throw Fault(.storageFull, "no room for a second copy of the database", at: directory)
        }
        unlink(path)
        try DirectoryLock.makePrivateFile(path)
        let database = try Database(path: path)
        try database.execute("PRAGMA page_size = \(StoreFile.pageBytes); PRAGMA journal_mode = OFF")
        try database.execute("PRAGMA synchronous = FULL")
        try DatabaseSchema.prepare(database, settings)
        target = try BatchLog(database, sliceBytes: settings.sliceBytes)
        self.database = database
        self.source = source
        copiedUpTo = source.newest
        sweep = BatchLog.Sweep(newest: source.newest, next: source.newest, dropsRemovals: true)
    }

    deinit { unlink(database.path) }

    /// Copies about `StoreSettings.sliceBytes` more of the source. Returns true if the copy is now complete and
    /// durable.
    func step() throws(Fault) -> Bool {
        if var walk = sweep.take() {
            if try source.copySlice(&walk, to: target) { sweep = walk }
            return false
        }
        try database.transaction { () throws(Fault) in copiedUpTo = try source.copy(after: copiedUpTo, to: target) }
        guard copiedUpTo == source.newest else { return false }
        try database.execute("UPDATE gaps SET count = \(copiedUpTo) - (SELECT count(*) FROM batches)")
        return true
    }
}
