internal import CLinux
internal import CSQLite
import Codes

/// One SQLite connection: it is used by one thread at a time.
final class Database {
    private let connection: OpaquePointer
    /// The storage of `logPages`, which the WAL hook updates after every commit. It lives as long as the connection.
    private let logPagesCell: UnsafeMutablePointer<Int>
    let path: String
    /// The prepared `BEGIN IMMEDIATE` and `COMMIT` statements, which every transaction reuses.
    private var begin: OpaquePointer?
    private var commit: OpaquePointer?

    /// Opens or creates the file, and throws if it cannot be used.
    init(path: String) throws(Fault) {
        var opened: OpaquePointer?
        let flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_PRIVATECACHE
        let result = sqlite3_open_v2(path, &opened, flags, nil)
        guard result == SQLITE_OK, let opened else {
            let fault = Self.fault(result, opened, path)
            sqlite3_close_v2(opened)
            throw Fault(fault.code == .storageFailed ? .storageUnusable : fault.code, fault.detail, at: path)
        }
        connection = opened
        self.path = path
        logPagesCell = .allocate(capacity: 1)
        logPagesCell.initialize(to: 0)
        sqlite3_extended_result_codes(opened, 1)
        // This hook disables SQLite's automatic checkpoint, which would delay a commit.
        sqlite3_wal_hook(opened, noteLogPages, logPagesCell)
        begin = try handle("BEGIN IMMEDIATE")
        commit = try handle("COMMIT")
    }

    /// Only `begin` and `commit` are left to finalize, because every other `Statement` keeps its database alive.
    deinit {
        sqlite3_finalize(begin)
        sqlite3_finalize(commit)
        sqlite3_close_v2(connection)
        logPagesCell.deallocate()
    }

    /// The pages in the write-ahead log that have not been checkpointed.
    var logPages: Int { logPagesCell.pointee }

    /// Runs statements and ignores any rows that they return.
    func execute(_ sql: String) throws(Fault) {
        try check(sqlite3_exec(connection, sql, nil, nil, nil))
    }

    func prepare(_ sql: String) throws(Fault) -> Statement { Statement(try handle(sql), of: self) }

    private func handle(_ sql: String) throws(Fault) -> OpaquePointer {
        var statement: OpaquePointer?
        try check(sqlite3_prepare_v3(connection, sql, -1, UInt32(SQLITE_PREPARE_PERSISTENT), &statement, nil))
        guard let statement else { throw Fault(.storageFailed, "empty statement", at: path) }
        return statement
    }

    private func run(_ statement: OpaquePointer?) throws(Fault) {
        let result = sqlite3_step(statement)
        sqlite3_reset(statement)
        try check(result)
    }

    /// The first column of the first row as an integer; 0 when there is no row.
    func integer(_ sql: String) throws(Fault) -> Int64 {
        let statement = try prepare(sql)
        return try statement.step() ? statement.integer(0) : 0
    }

    /// Whether a transaction is open; some errors end it by themselves.
    var isInTransaction: Bool { sqlite3_get_autocommit(connection) == 0 }

    /// Runs `body` in one transaction, which is rolled back if `body` or the commit throws.
    func transaction(_ body: () throws(Fault) -> Void) throws(Fault) {
        try run(begin)
        do throws(Fault) {
            try body()
            try run(commit)
        } catch {
            // A failed COMMIT may leave the transaction open, and a full disk may have ended it already.
            if isInTransaction { sqlite3_exec(connection, "ROLLBACK", nil, nil, nil) }
            throw error
        }
    }

    /// Copies the write-ahead log into the database file. `truncate` also empties the log's file.
    func checkpoint(truncate: Bool) throws(Fault) {
        var pages: Int32 = 0
        var done: Int32 = 0
        let mode = truncate ? SQLITE_CHECKPOINT_TRUNCATE : SQLITE_CHECKPOINT_PASSIVE
        try check(sqlite3_wal_checkpoint_v2(connection, nil, mode, &pages, &done))
        logPagesCell.pointee = max(0, Int(pages - done))
    }

    /// Throws unless `result` is a success.
    func check(_ result: Int32) throws(Fault) {
        guard result == SQLITE_OK || result == SQLITE_DONE || result == SQLITE_ROW else {
            throw Self.fault(result, connection, path)
        }
    }

    private static func fault(_ result: Int32, _ connection: OpaquePointer?, _ path: String) -> Fault {
        let code: Code =
            switch result & 0xFF {
            case SQLITE_FULL: .storageFull
            case SQLITE_IOERR: ioCode(connection)
            case SQLITE_CORRUPT, SQLITE_NOTADB: .storageCorrupt
            case SQLITE_CANTOPEN, SQLITE_READONLY, SQLITE_PERM: .storageUnusable
            default: .storageFailed
            }
        let text = connection.map { String(cString: sqlite3_errmsg($0)) } ?? String(cString: sqlite3_errstr(result))
        return Fault(code, "\(text) (SQLite \(result))", at: path)
    }
}

/// Classifies an I/O error by `errno`, because SQLite has a separate code only for a full disk.
private func ioCode(_ connection: OpaquePointer?) -> Code {
    switch connection.map({ sqlite3_system_errno($0) }) {
    case EROFS: .storageUnusable
    case EDQUOT, ENOSPC: .storageFull
    default: .storageIO
    }
}

private func noteLogPages(
    _ context: UnsafeMutableRawPointer?, _ connection: OpaquePointer?, _ name: UnsafePointer<CChar>?, _ pages: Int32
) -> Int32 {
    context?.assumingMemoryBound(to: Int.self).pointee = Int(pages)
    return SQLITE_OK
}
