import Codes

/// The database tables, and their migration from earlier versions.
///
/// `PRAGMA user_version` holds the row layout (`StoreSettings.layout`). Older versions check it too, and refuse a file
/// with a higher layout than their own.
enum Schema {
    /// Marks the file as ours: "CRL1".
    static let applicationID: Int64 = 0x4352_4C31

    private static let tables = """
        CREATE TABLE batches (number INTEGER PRIMARY KEY, entries BLOB NOT NULL);
        CREATE TABLE swept (up_to INTEGER NOT NULL, bytes INTEGER NOT NULL);
        INSERT INTO swept VALUES (0, 0);
        PRAGMA application_id = \(applicationID);
        """

    /// The layout of the file. Refuses a file of another program, and one with a layout above `known`.
    static func layout(of database: Database, known: Int) throws(Fault) -> Int64 {
        let found = try database.integer("PRAGMA user_version")
        let owner = try database.integer("PRAGMA application_id")
        let tables = try database.integer("SELECT count(*) FROM sqlite_master")
        guard owner == applicationID || owner == 0 && found == 0 && tables == 0 else {
            throw Fault(.storageForeign, "application_id \(owner) with \(tables) tables", at: database.path)
        }
        guard found <= known, found >= 0 else {
            throw Fault(.storageNewer, "version \(found); this program knows \(known)", at: database.path)
        }
        return found
    }

    static func has(_ table: String, _ database: Database) throws(Fault) -> Bool {
        try database.integer("SELECT count(*) FROM sqlite_master WHERE name = '\(table)'") > 0
    }

    /// Brings the file to the layout of the settings, in one transaction; writes nothing when it refuses the file.
    static func migrate(_ database: Database, to settings: StoreSettings) throws(Fault) {
        guard try layout(of: database, known: settings.layout) < settings.layout else { return }
        try database.transaction { () throws(Fault) in
            if try !has("batches", database) { try database.execute(tables) }
            if try has("journal", database) {
                try copyRows(database, into: BatchLog(database, sliceBytes: settings.sliceBytes))
                try database.execute("DROP TABLE latest; DROP TABLE journal")
            }
            try database.execute("PRAGMA user_version = \(settings.layout)")
        }
        // After a conversion the write-ahead log is as large as the store. Housekeeping reports a lasting failure.
        try? database.checkpoint(truncate: true)
    }

    /// Layouts 1 and 2 had a row for each key, and a journal of newer ones.
    private static func copyRows(_ database: Database, into log: BatchLog) throws(Fault) {
        for source in ["latest", "journal ORDER BY seq"] {
            let rows = try database.prepare("SELECT kind, key, value FROM \(source)")
            while try rows.step() {
                let kind = UInt8(truncatingIfNeeded: rows.integer(0))
                try log.append(StoreWrite(kind: kind, key: rows.bytes(1) ?? [], value: rows.bytes(2)))
            }
        }
        try log.closeBatch()
    }
}
