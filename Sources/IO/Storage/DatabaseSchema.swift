internal import CLinux
import Codes

/// The database tables, and the checks that decide whether this program can open a file.
///
/// `PRAGMA user_version` holds the layout (`StoreSettings.layout`), which is the format version of everything in the
/// data directory.
enum DatabaseSchema {
    /// Marks the file as ours: "CRL1".
    static let applicationID: Int64 = 0x4352_4C31

    /// `gaps` counts the batch numbers that sweeps have removed.
    private static let tables = """
        CREATE TABLE batches (number INTEGER PRIMARY KEY, entries BLOB NOT NULL);
        CREATE TABLE swept (up_to INTEGER NOT NULL, bytes INTEGER NOT NULL);
        INSERT INTO swept VALUES (0, 0);
        CREATE TABLE gaps AS SELECT 0 AS count;
        PRAGMA application_id = \(applicationID);
        """

    /// Throws if the header of a Carillon database has an unsupported layout. Call it before anything else touches the
    /// directory: taking the lock writes a file, and SQLite checkpoints even a database that it has only read.
    static func checkHeader(of path: String, _ settings: StoreSettings) throws(Fault) {
        let file = crl_open(path, O_RDONLY | O_CLOEXEC, 0)
        guard file >= 0 else { return }
        defer { close(file) }
        // SQLite has `user_version` at byte 60 and `application_id` at byte 68.
        var words: [Int32] = [0, 0, 0]
        guard pread(file, &words, 12, 60) == 12, Int32(bigEndian: words[2]) == applicationID else { return }
        try check(Int64(Int32(bigEndian: words[0])), settings, at: path)
    }

    /// Returns the file's format version (`user_version`), or nil for an empty database. Throws for another program's
    /// file, and for a version that `settings` does not support.
    static func layout(of database: Database, _ settings: StoreSettings) throws(Fault) -> Int64? {
        let found = try database.integer("PRAGMA user_version")
        let owner = try database.integer("PRAGMA application_id")
        let tables = try database.integer("SELECT count(*) FROM sqlite_master")
        if owner == 0 && found == 0 && tables == 0 { return nil }
        guard owner == applicationID else {
            throw Fault(.storageForeign, "application_id \(owner) with \(tables) tables", at: database.path)
        }
        try check(found, settings, at: database.path)
        return found
    }

    private static func check(_ found: Int64, _ settings: StoreSettings, at path: String) throws(Fault) {
        let newest: Int = max(settings.layout, settings.newestLayout)
        guard found <= newest, found >= 0 else {
            throw Fault(.storageNewer, "format version \(found); the newest supported is \(newest)", at: path)
        }
        guard found >= settings.oldestLayout else {
            let note: String = found > 1 ? ", and data of a development build cannot be migrated" : ""
            let detail: String = "format version \(found); the oldest supported is \(settings.oldestLayout)\(note)"
            throw Fault(.storageTooOld, detail, at: path)
        }
    }

    /// Creates the tables in an empty file, and raises an older file's format version to `settings.layout`, in one
    /// transaction. Throws without writing if the file is another program's or has an unsupported version.
    static func prepare(_ database: Database, _ settings: StoreSettings) throws(Fault) {
        let found = try layout(of: database, settings)
        guard found ?? 0 < Int64(settings.layout) else { return }
        try database.transaction { () throws(Fault) in
            if found == nil { try database.execute(tables) } else { try addGapsTableIfMissing(to: database) }
            try database.execute("PRAGMA user_version = \(settings.layout)")
        }
        // A checkpoint puts the new version into the file's header, which `checkHeader` reads. If checkpoints keep
        // failing, the store's housekeeping reports it.
        try? database.checkpoint(truncate: true)
    }
}
