internal import CLinux
import Codes
internal import Loops

/// An exclusive lock on a data directory. The kernel releases it when the process ends, however it ends.
final class DirectoryLock: Sendable {
    private let descriptor: Int32

    /// Takes the lock, or throws a fault that names the process that holds it.
    init(directory: String) throws(Fault) {
        let path = directory + "/node.lock"
        let opened = crl_open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard opened >= 0 else {
            throw Fault(.storageUnusable, "cannot open the lock file: \(Self.reason())", at: path)
        }
        guard flock(opened, LOCK_EX | LOCK_NB) == 0 else {
            let held = crl_errno() == EWOULDBLOCK
            let holder = Self.holder(opened)
            let why = Self.reason()
            close(opened)
            guard held else { throw Fault(.storageUnusable, "cannot lock: \(why)", at: path) }
            throw Fault(.storageLocked, "the directory is in use by process \(holder)", at: directory)
        }
        descriptor = opened
        writeHolder()
    }

    deinit { close(descriptor) }

    /// Writes the process ID into the lock file. It serves only error messages; `flock` does the locking.
    private func writeHolder() {
        let text = Array("\(getpid())\n".utf8)
        guard ftruncate(descriptor, 0) == 0 else { return }
        _ = pwrite(descriptor, text, text.count, 0)
    }

    private static func holder(_ descriptor: Int32) -> String {
        var text = [UInt8](repeating: 0, count: 20)
        let count = pread(descriptor, &text, text.count, 0)
        let digits = text.prefix(max(0, count)).prefix { (0x30...0x39).contains($0) }
        return digits.isEmpty ? "(unknown)" : String(decoding: digits, as: UTF8.self)
    }

    /// The text of `errno`.
    static func reason() -> String { String(cString: strerror(crl_errno())) }

    /// Creates an empty file with mode 0600 unless it exists. SQLite would create a world-readable one, and it gives
    /// its auxiliary files the mode of this one.
    static func makePrivateFile(_ path: String) throws(Fault) {
        let opened = crl_open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        guard opened >= 0 else { throw Fault(.storageUnusable, "cannot open: \(reason())", at: path) }
        close(opened)
    }

    /// Renames a file if it exists. Any file at `other` is removed.
    static func move(_ path: String, to other: String) throws(Fault) {
        unlink(other)
        guard link(path, other) == 0 || crl_errno() == ENOENT else {
            throw Fault(.storageUnusable, "cannot rename: \(reason())", at: path)
        }
        unlink(path)
    }

    /// Makes the directory and those above it, readable by the owner only. One that is there is left as it is.
    static func makeDirectory(_ path: String) throws(Fault) {
        do throws(Fault) {
            try DurableFiles(failingWith: .storageUnusable).makeDirectory(path, mode: 0o700)
        } catch {
            throw Fault(.storageUnusable, "cannot create the directory: \(error.detail)", at: error.place)
        }
    }
}
