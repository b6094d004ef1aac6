import Codes

/// A flag in the main database file which says that commits may exist only in the write-ahead log.
///
/// It is set before a run's first commit and cleared at a clean shutdown, so it reveals a crash even when the log and
/// the `CommitNote` are both gone. It is stored as an SQL view, which needs no page and which Carillon 0.2 ignores.
enum OpenMarker {
    static func isSet(in database: Database) throws(Fault) -> Bool {
        try database.integer("SELECT count(*) FROM sqlite_master WHERE name = 'open_marker'") > 0
    }

    static func set(in database: Database) throws(Fault) {
        try database.execute("CREATE VIEW IF NOT EXISTS open_marker AS SELECT 1")
        try database.checkpoint(truncate: false)
    }

    static func clear(in database: Database) throws(Fault) {
        // The main file must hold every commit before it loses the marker.
        try database.checkpoint(truncate: false)
        try database.execute("DROP VIEW IF EXISTS open_marker")
    }
}
