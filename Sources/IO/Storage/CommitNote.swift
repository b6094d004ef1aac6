internal import CLinux
import Codes

/// The number of the newest durable batch, in a file beside the database.
///
/// SQLite cannot tell a corrupt or missing write-ahead log from one truncated by a crash, and silently continues with
/// what is left. The note is written after each commit without a sync. It may lag behind the database, and is ahead
/// only if the database has lost commits that were reported as durable.
final class CommitNote {
    private let file: Int32

    /// Opens the file `node.count`. If it is missing or corrupt, `newest` is written to it and synced.
    init(directory: String, newest: Int64) throws(Fault) {
        let path = Self.path(directory)
        let opened = crl_open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        guard opened >= 0 else { throw Fault(.storageUnusable, "cannot open: \(DirectoryLock.reason())", at: path) }
        file = opened
        guard Self.read(directory) == nil else { return }
        guard write(newest), fsync(file) == 0 else { throw Store.diskFault(path) }
        // Like SQLite, tolerate file systems that cannot sync a directory.
        let parent = crl_open(directory, O_RDONLY | O_CLOEXEC, 0)
        guard parent >= 0 else { return }
        fsync(parent)
        close(parent)
    }

    deinit { close(file) }

    /// Records `number` as the newest durable batch, and returns whether that worked. A failure is harmless, because
    /// the file may lag behind the database.
    @discardableResult
    func write(_ number: Int64) -> Bool {
        withUnsafeBytes(of: (number.littleEndian, ~number.littleEndian)) {
            pwrite(file, $0.baseAddress, $0.count, 0) == $0.count
        }
    }

    /// The recorded batch number, or nil if the note is missing or corrupt.
    static func read(_ directory: String) -> Int64? {
        let file = crl_open(path(directory), O_RDONLY | O_CLOEXEC, 0)
        guard file >= 0 else { return nil }
        defer { close(file) }
        var words: [Int64] = [0, 0]
        guard pread(file, &words, 16, 0) == 16, words[0] == ~words[1] else { return nil }
        return Int64(littleEndian: words[0])
    }

    /// Deletes the file `node.count`, so that an empty database in `directory` is not mistaken for lost commits.
    static func remove(_ directory: String) { unlink(path(directory)) }

    private static func path(_ directory: String) -> String { directory + "/node.count" }
}
