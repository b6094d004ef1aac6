import Codes

/// The databases of early releases have no `gaps` table. They get one when their format version is raised.
extension DatabaseSchema {
    /// False for such a database while it is opened only to be checked.
    static func hasGapsTable(_ database: Database) throws(Fault) -> Bool {
        try database.integer("SELECT count(*) FROM sqlite_master WHERE name = 'gaps'") > 0
    }

    /// Takes every batch that is missing now for one that a sweep has removed.
    static func addGapsTableIfMissing(to database: Database) throws(Fault) {
        try database.execute(
            """
            CREATE TABLE IF NOT EXISTS gaps AS
            SELECT max((SELECT up_to FROM swept), coalesce(max(number), 0)) - count(*) AS count FROM batches
            """)
    }
}
