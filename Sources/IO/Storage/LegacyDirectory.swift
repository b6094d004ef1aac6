internal import CLinux
package import Codes

/// A locked data directory of Carillon 0.1, whose database can be read and then replaced atomically.
package final class LegacyDirectory {
    /// The file name under which the 0.1 database is kept after a migration.
    package static let keptName: String = "node.0.1.sqlite"

    package let path: String
    private let lock: DirectoryLock
    private var file: String { path + "/node.sqlite" }
    private var staging: String { path + "/migration.tmp" }

    /// Whether the directory's database is from 0.1. Changes nothing.
    package static func exists(at path: String) -> Bool {
        let file = crl_open(path + "/node.sqlite", O_RDONLY | O_CLOEXEC, 0)
        guard file >= 0 else { return false }
        defer { close(file) }
        // SQLite has `user_version` at byte 60 and `application_id` at byte 68.
        var words: [Int32] = [0, 0, 0]
        guard pread(file, &words, 12, 60) == 12 else { return false }
        if words[2] != 0 { return words[2].bigEndian == DatabaseSchema.applicationID && words[0].bigEndian == 1 }
        // A 0.1 database has those values only in its write-ahead log until its first checkpoint. It is then recognized
        // by having a log but neither `node.count` nor `node.name`, which 0.1 never wrote.
        let found: [Bool] = ["sqlite-wal", "count", "name"].map { access("\(path)/node.\($0)", F_OK) == 0 }
        return found == [true, false, false]
    }

    /// Whether a migration has put a new database beside the old one.
    package static func isReplaced(at path: String) -> Bool {
        !exists(at: path) && ["node.sqlite", keptName].allSatisfy { access("\(path)/\($0)", F_OK) == 0 }
    }

    /// Why the directory cannot be locked, for example because 0.1 is still running. Nil if it can be.
    package static func obstacle(at path: String) -> Fault? {
        do throws(Fault) { _ = try DirectoryLock(directory: path) } catch { return error }
        return nil
    }

    /// Opens and locks each of `paths` that holds a 0.1 database. Paths that lead to the same directory count once.
    package static func all(at paths: [String]) throws(Fault) -> [LegacyDirectory] {
        var seen: Set<[UInt]> = []
        var status = stat()
        let distinct = paths.filter { stat($0, &status) == 0 && seen.insert([status.st_dev, status.st_ino]).inserted }
        return try distinct.filter(exists).map(LegacyDirectory.init)
    }

    /// Takes the lock, and folds the write-ahead log into the database so that one file has everything.
    private init(_ path: String) throws(Fault) {
        self.path = path
        lock = try DirectoryLock(directory: path)
        try open().checkpoint(truncate: true)
    }

    /// Calls `body` with the kind, key and value of every stored write, oldest first. A nil value deletes its key.
    package func read(_ body: (UInt8, [UInt8], [UInt8]?) -> Void) throws(Fault) {
        let database = try open()
        for table in ["latest", "journal ORDER BY seq"] {
            let rows = try database.prepare("SELECT kind, key, value FROM " + table)
            while try rows.step() { body(UInt8(clamping: rows.integer(0)), rows.bytes(1) ?? [], rows.bytes(2)) }
        }
    }

    /// Lets `fill` create and close a store in an empty directory, then swaps that in with one rename. After a crash
    /// or a failure, the directory has either the old database or the whole new one.
    package func replace(_ fill: (String) throws(Fault) -> Void) throws(Fault) {
        removeStaging()
        defer { removeStaging() }
        try fill(staging)
        guard access(staging + "/node.sqlite-wal", F_OK) != 0 else {
            throw Fault(.storageIO, "the new database was not closed cleanly; check the free disk space", at: staging)
        }
        // The new file gets the old one's owner, because root may migrate for a service that runs as another user.
        var old = stat()
        if geteuid() == 0, stat(file, &old) == 0, chown(staging + "/node.sqlite", old.st_uid, old.st_gid) != 0 {
            throw Store.diskFault(staging)
        }
        let kept = path + "/" + Self.keptName
        unlink(kept)
        CommitNote.remove(path)
        try sync(after: link(file, kept))
        try sync(after: rename(staging + "/node.sqlite", file))
    }

    /// Renames the 0.1 database to `keptName` without migrating it, so that the node starts empty.
    package func retire() throws(Fault) {
        CommitNote.remove(path)
        try sync(after: rename(file, path + "/" + Self.keptName))
    }

    private func open() throws(Fault) -> Database {
        let database = try Database(path: file)
        try database.execute("PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL")
        guard try database.integer("PRAGMA user_version") == 1,
            try database.integer("PRAGMA application_id") == DatabaseSchema.applicationID
        else { throw Fault(.storageForeign, "not a database of Carillon 0.1", at: file) }
        return database
    }

    private func sync(after result: Int32) throws(Fault) {
        guard result == 0 else { throw Store.diskFault(file) }
        let directory = crl_open(path, O_RDONLY | O_CLOEXEC, 0)
        guard directory >= 0 else { return }
        fsync(directory)
        close(directory)
    }

    private func removeStaging() {
        for name in ["sqlite", "sqlite-wal", "sqlite-journal", "count", "lock"] { unlink("\(staging)/node.\(name)") }
        rmdir(staging)
    }
}
