internal import CLinux
import Codes

/// The number of the newest durable batch, in a file beside the database.
///
/// SQLite cannot tell a corrupt or missing write-ahead log from one truncated by a crash, and silently continues with
/// what is left. The note is written after each commit and never synced. It may lag behind the database, and is ahead
/// only if the database has lost commits that were reported as durable.
final class CommitNote {
    private let file: Int32

    init(directory: String) throws(Fault) {
        let path = Self.path(directory)
        let opened = crl_open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        guard opened >= 0 else { throw Fault(.storageUnusable, "cannot open: \(DirectoryLock.reason())", at: path) }
        file = opened
    }

    deinit { close(file) }

    /// A write that fails leaves an older note, which is still true.
    func write(_ number: Int64) {
        _ = withUnsafeBytes(of: (number.littleEndian, ~number.littleEndian)) {
            pwrite(file, $0.baseAddress, $0.count, 0)
        }
    }

    /// Throws if the note records a later batch than `newest`. A missing or corrupt note is ignored.
    static func check(_ directory: String, newest: Int64) throws(Fault) {
        let file = crl_open(path(directory), O_RDONLY | O_CLOEXEC, 0)
        guard file >= 0 else { return }
        defer { close(file) }
        var words: [Int64] = [0, 0]
        guard pread(file, &words, 16, 0) == 16, words[0] == ~words[1] else { return }
        let noted = Int64(littleEndian: words[0])
        guard noted > newest else { return }
        throw Fault(.storageShort, "it ends with batch \(newest), and \(noted) were written", at: directory)
    }

    /// Removes the note, so that the directory can start with an empty database.
    static func remove(_ directory: String) { unlink(path(directory)) }

    private static func path(_ directory: String) -> String { directory + "/node.count" }
}
