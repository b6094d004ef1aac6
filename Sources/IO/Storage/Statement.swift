internal import CSQLite
import Codes

/// One prepared statement of one connection.
final class Statement {
    private let statement: OpaquePointer
    private let database: Database

    init(_ statement: OpaquePointer, of database: Database) {
        self.statement = statement
        self.database = database
    }

    deinit { sqlite3_finalize(statement) }

    /// Goes to the next row; false when there is none.
    func step() throws(Fault) -> Bool {
        let result = sqlite3_step(statement)
        try database.check(result)
        return result == SQLITE_ROW
    }

    /// Runs a statement that returns no rows, and resets it for reuse.
    func run() throws(Fault) {
        let result = sqlite3_step(statement)
        sqlite3_reset(statement)
        try database.check(result)
    }

    /// Resets the statement for reuse after `step`.
    func reset() { sqlite3_reset(statement) }

    /// Binds an integer; parameters count from 1.
    func bind(_ index: Int32, _ value: Int64) throws(Fault) {
        try database.check(sqlite3_bind_int64(statement, index, value))
    }

    /// Binds bytes that the caller keeps alive until `run` returns; nil binds NULL.
    func bind(_ index: Int32, _ bytes: UnsafeRawBufferPointer?) throws(Fault) {
        guard let bytes else { return try database.check(sqlite3_bind_null(statement, index)) }
        // A null pointer would bind NULL, but an empty value must differ from a missing one.
        guard bytes.count > 0 else { return try database.check(sqlite3_bind_zeroblob(statement, index, 0)) }
        try database.check(
            sqlite3_bind_blob64(statement, index, bytes.baseAddress, UInt64(bytes.count), crl_sqlite_static))
    }

    /// A column of the current row; columns count from 0.
    func integer(_ column: Int32) -> Int64 { sqlite3_column_int64(statement, column) }

    /// A column of the current row; nil for NULL.
    func bytes(_ column: Int32) -> [UInt8]? {
        guard sqlite3_column_type(statement, column) != SQLITE_NULL else { return nil }
        return Array(view(column))
    }

    /// A column's bytes without a copy, valid until the next `step` or `reset`.
    func view(_ column: Int32) -> UnsafeRawBufferPointer {
        let start = sqlite3_column_blob(statement, column)
        let count = start == nil ? 0 : Int(sqlite3_column_bytes(statement, column))
        return UnsafeRawBufferPointer(start: start, count: count)
    }
}
