internal import CLinux
package import Codes

/// Checks a data directory and its disk without starting the store.
extension Store {
    /// Returns why `open` would fail, if it would: another process holds the directory, it is not writable or belongs
    /// to another node, or the database is foreign, too old, too new or damaged. Creates neither directory
    /// nor database.
    package static func obstacle(
        directory: String, settings: StoreSettings = StoreSettings(), name: String? = nil
    ) -> Fault? {
        obstacle(directory: directory, settings: settings, name: name, census: nil)
    }

    /// The same, but first passes the database's contents to `census`, before reading them all needs much memory.
    package static func obstacle(
        directory: String, settings: StoreSettings, name: String?, census: ((StoreCensus) -> Void)?
    ) -> Fault? {
        guard access(directory, F_OK) != 0 else {
            guard access(directory, W_OK | X_OK) == 0 else { return unwritable(directory) }
            do throws(Fault) {
                try DatabaseSchema.checkHeader(of: directory + "/node.sqlite", settings)
                if let name { try DirectoryName.check(directory, for: name) }
                let lock = try DirectoryLock(directory: directory)
                try readThrough(directory, settings, census: census)
                withExtendedLifetime(lock) {}
                return nil
            } catch { return error }
        }
        let parent = existing(directory)
        return access(parent, W_OK | X_OK) == 0 ? nil : unwritable(parent)
    }

    private static func readThrough(
        _ directory: String, _ settings: StoreSettings, census: ((StoreCensus) -> Void)?
    ) throws(Fault) {
        let path = directory + "/node.sqlite"
        let loss = LossCheck(directory: directory, settings: settings)
        try loss.checkFiles()
        guard access(path, F_OK) == 0 else { return }
        let database = try Database(path: path)
        try database.execute("PRAGMA locking_mode = EXCLUSIVE")
        guard try DatabaseSchema.layout(of: database, settings) != nil else {
            return try loss.check(database, newest: 0)
        }
        let batches = try BatchLog(database, sliceBytes: settings.sliceBytes)
        try loss.check(database, newest: batches.newest)
        if let census { census(try batches.census()) }
        try batches.load(vitalKinds: settings.vitalKinds) { _ in }
    }

    /// Tests with a temporary file whether the disk can hold a small database, and returns the fault if not. This is
    /// safe while another process holds the directory.
    package static func diskProblem(directory: String) -> Fault? {
        let path = existing(directory) + "/node.check.\(getpid())"
        let file = crl_open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard file >= 0 else { return diskFault(path) }
        defer {
            close(file)
            unlink(path)
        }
        let zeros = [UInt8](repeating: 0, count: roomNeeded)
        // A nearly full disk causes a short write; only the following write reports the error.
        var left = zeros.count
        while left > 0 {
            let count = write(file, zeros, left)
            guard count > 0 else { return diskFault(path) }
            left -= count
        }
        return fsync(file) == 0 ? nil : diskFault(path)
    }

    /// The bytes that `diskProblem` writes as a test: enough for a small database and one commit.
    private static let roomNeeded = 1 << 20

    static func diskFault(_ path: String) -> Fault {
        let isFull = crl_errno() == ENOSPC || crl_errno() == EDQUOT
        return Fault(isFull ? .storageFull : .storageIO, DirectoryLock.reason(), at: path)
    }

    /// The directory if it exists, or else its nearest existing ancestor.
    private static func existing(_ directory: String) -> String {
        var path = directory
        while access(path, F_OK) != 0 {
            guard let slash = path.lastIndex(of: "/") else { return "." }
            path = slash == path.startIndex ? "/" : String(path[..<slash])
        }
        return path
    }

    private static func unwritable(_ path: String) -> Fault {
        Fault(.storageUnusable, "the directory is not writable: \(DirectoryLock.reason())", at: path)
    }
}
