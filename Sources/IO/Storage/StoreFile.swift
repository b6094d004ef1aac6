internal import CLinux
import Codes

/// The open and locked database of a data directory.
///
/// Threads: one at a time. It passes from the thread that opens it to the one that loads it, and then to the writer.
final class StoreFile {
    private let directory: String
    private var settings: StoreSettings
    private var database: Database
    private var freshCopy: FreshCopy?
    /// The checks that detect whether the database file or its write-ahead log was removed, replaced or truncated.
    private var pathChecks: (database: FilePathCheck, log: FilePathCheck)
    private let note: CommitNote
    private let lock: DirectoryLock
    private var isMarkedOpen: Bool = false
    private(set) var batches: BatchLog
    static let pageBytes = 8192
    /// SQLite's smallest page. A file that another tool has rewritten need not have `pageBytes`.
    private static let pageBytesMin = 512

    /// Pages in the write-ahead log.
    var logPages: Int { database.logPages }

    init(directory: String, settings: StoreSettings, name: String? = nil) throws(Fault) {
        let path = directory + "/node.sqlite"
        try DatabaseSchema.checkHeader(of: path, settings)
        try DirectoryLock.makeDirectory(directory)
        lock = try DirectoryLock(directory: directory)
        if let name { try DirectoryName.claim(directory, for: name) }
        self.directory = directory
        self.settings = settings
        unlink(FreshCopy.path(in: directory))
        let loss = LossCheck(directory: directory, settings: settings)
        try loss.checkFiles()
        // For a new database, create the `CommitNote` first, so that no crash leaves a write-ahead log without one.
        let early = (try? FilePathCheck(path)) == nil ? try CommitNote(directory: directory, newest: 0) : nil
        try DirectoryLock.makePrivateFile(path)
        let database = try Database(path: path)
        self.database = database
        try Self.configure(database, settings)
        let batches = try BatchLog(database, sliceBytes: settings.sliceBytes)
        try loss.check(database, newest: batches.newest)
        self.batches = batches
        self.settings.layout = Int(try database.integer("PRAGMA user_version"))
        pathChecks = (try FilePathCheck(path), try FilePathCheck(path + "-wal"))
        if let early { note = early } else { note = try CommitNote(directory: directory, newest: batches.newest) }
    }

    private static func configure(_ database: Database, _ settings: StoreSettings) throws(Fault) {
        // An 8 KiB page holds about ten rows, and needs half the system calls and copies of the default 4 KiB.
        try database.execute("PRAGMA page_size = \(Self.pageBytes); PRAGMA cache_size = \(-settings.cacheKibibytes)")
        // WAL with FULL: a commit has been synced when it returns. Exclusive: no shared-memory file, no other reader.
        try database.execute("PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL")
        try database.execute("PRAGMA journal_size_limit = \(settings.keptLogBytes)")
        if let pages = settings.databasePagesMax { try database.execute("PRAGMA max_page_count = \(pages)") }
        // Some builds of SQLite fill every page that is freed with zeros, which would write each batch twice.
        try database.execute("PRAGMA secure_delete = FAST")
        try DatabaseSchema.prepare(database, settings)
    }

    /// Raises the format version of the file, and of later rewrites of it, to `layout`. A lower value does nothing.
    func raiseLayout(to layout: Int) throws(Fault) {
        guard layout > settings.layout else { return }
        try checkPaths()
        var raised: StoreSettings = settings
        raised.layout = layout
        try DatabaseSchema.prepare(database, raised)
        settings = raised
    }

    var isRewriting: Bool { freshCopy != nil }

    /// Copies the next few batches into a `FreshCopy`, creating it if need be, and replaces the database file with it
    /// once it is complete. After a failure, the next call starts a new copy.
    func rewriteSlice() throws(Fault) {
        if freshCopy == nil { freshCopy = try FreshCopy(of: batches, directory: directory, settings: settings) }
        guard let copy = freshCopy.take() else { return }
        defer { withExtendedLifetime(copy) {} }
        guard try copy.step() else { return freshCopy = copy }
        try markClosed()
        // The write-ahead log must be gone for good before the rename, or SQLite could apply it to the new file.
        try database.execute("PRAGMA journal_mode = MEMORY; PRAGMA locking_mode = NORMAL; PRAGMA user_version")
        let path: String = database.path
        try syncDirectory()
        let failure: Fault? = rename(FreshCopy.path(in: directory), path) == 0 ? nil : Store.diskFault(path)
        // If reopening fails, `checkPaths` finds the write-ahead log missing, and so refuses all further commits.
        try syncDirectory()
        let reopened = try Database(path: path)
        try Self.configure(reopened, settings)
        batches = try BatchLog(reopened, sliceBytes: settings.sliceBytes)
        database = reopened
        pathChecks = (try FilePathCheck(path), try FilePathCheck(path + "-wal"))
        if let failure { throw failure }
    }

    /// Deletes the unfinished `FreshCopy`, if there is one, to free its disk space.
    func abandonRewrite() { freshCopy = nil }

    private func syncDirectory() throws(Fault) {
        let descriptor: Int32 = crl_open(directory, O_RDONLY | O_CLOEXEC, 0)
        guard descriptor >= 0 else { throw Store.diskFault(directory) }
        defer { close(descriptor) }
        guard fsync(descriptor) == 0 else { throw Store.diskFault(directory) }
    }

    /// Records a clean shutdown. Call it after the last commit.
    func markClosed() throws(Fault) {
        try checkPaths()
        try OpenMarker.clear(in: database)
        isMarkedOpen = false
    }

    /// Whether the database and its write-ahead log are still at their paths, and the log was not truncated.
    var isInPlace: Bool { (try? checkPaths()) != nil }

    /// Throws if the database or its write-ahead log was removed or replaced, or if the log was truncated.
    ///
    /// On a full disk, an operator may mistake the write-ahead log for a text log and empty it. A commit or sweep would
    /// hide that by restoring the file's length, so this check precedes each of them.
    func checkPaths() throws(Fault) {
        try pathChecks.database.check()
        try pathChecks.log.check(bytesMin: logPages * Self.pageBytesMin)
    }

    /// Appends rows in one durable transaction; nothing is kept when it throws.
    func commit(_ batches: [StoreBatch]) throws(Fault) {
        try checkPaths()
        if !isMarkedOpen {
            try OpenMarker.set(in: database)
            isMarkedOpen = true
        }
        try self.batches.commit(batches)
        note.write(self.batches.newest)
    }

    /// Copies the write-ahead log into the database file. `truncate` also frees the log's disk space.
    func checkpoint(truncate: Bool) throws(Fault) {
        try database.checkpoint(truncate: truncate)
    }
}
