internal import CLinux
public import Codes

extension Store {
    /// What would keep `open` from taking the directory: another process, no right to write, another node's name, or a
    /// database that is foreign, newer or damaged. Nothing is made that is not there.
    public static func obstacle(
        directory: String, settings: StoreSettings = StoreSettings(), name: String? = nil
    ) -> Fault? {
        guard access(directory, F_OK) != 0 else {
            guard access(directory, W_OK | X_OK) == 0 else { return unwritable(directory) }
            do throws(Fault) {
                if let name { try DirectoryName.check(directory, for: name) }
                let lock = try DirectoryLock(directory: directory)
                try readThrough(directory, settings)
                withExtendedLifetime(lock) {}
                return nil
            } catch { return error }
        }
        let parent = existing(directory)
        return access(parent, W_OK | X_OK) == 0 ? nil : unwritable(parent)
    }

    private static func readThrough(_ directory: String, _ settings: StoreSettings) throws(Fault) {
        let path = directory + "/node.sqlite"
        func checkNote(_ newest: Int64) throws(Fault) {
            if !settings.acceptsLoss { try CommitNote.check(directory, newest: newest) }
        }
        guard access(path, F_OK) == 0 else { return try checkNote(0) }
        let database = try Database(path: path)
        try database.execute("PRAGMA locking_mode = EXCLUSIVE")
        _ = try Schema.layout(of: database, known: settings.layout)
        guard try Schema.has("batches", database) else {
            try checkNote(0)
            let needed = 2 * Int64(StoreFile.pageBytes) * (try database.integer("PRAGMA page_count"))
            guard let (free, _) = FreeSpace.look(path), free < needed else { return }
            throw Fault(.storageFull, "the first start converts the file, which needs \(needed >> 20) MiB", at: path)
        }
        let batches = try BatchLog(database, sliceBytes: settings.sliceBytes)
        try checkNote(batches.newest)
        try batches.load(vitalKinds: settings.vitalKinds) { _ in }
    }

    /// What keeps the disk of a directory from taking a small database: tried with a file that is removed again. Also
    /// beside a process that has the directory.
    public static func diskTrouble(directory: String) -> Fault? {
        let path = existing(directory) + "/node.check.\(getpid())"
        let file = crl_open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard file >= 0 else { return diskFault(path) }
        defer {
            close(file)
            unlink(path)
        }
        let zeros = [UInt8](repeating: 0, count: roomNeeded)
        // The disk may have room for a part of it: only the next write says that there is no more.
        var left = zeros.count
        while left > 0 {
            let count = write(file, zeros, left)
            guard count > 0 else { return diskFault(path) }
            left -= count
        }
        return fsync(file) == 0 ? nil : diskFault(path)
    }

    /// A database with a few names, and what a commit needs beside it.
    private static let roomNeeded = 1 << 20

    private static func diskFault(_ path: String) -> Fault {
        let isFull = crl_errno() == ENOSPC || crl_errno() == EDQUOT
        return Fault(isFull ? .storageFull : .storageIO, DirectoryLock.reason(), at: path)
    }

    /// The directory, or the nearest above it that is there: those between would be made.
    private static func existing(_ directory: String) -> String {
        var path = directory
        while access(path, F_OK) != 0 {
            guard let slash = path.lastIndex(of: "/") else { return "." }
            path = slash == path.startIndex ? "/" : String(path[..<slash])
        }
        return path
    }

    private static func unwritable(_ path: String) -> Fault {
        Fault(.storageUnusable, "cannot write there: \(DirectoryLock.reason())", at: path)
    }
}
