internal import CLinux
package import Codes

/// Changes files so that a power cut leaves either the old or the new state, and the new one once a call has returned.
/// That takes an `fsync` of a file before it gets its name, and one of its directory afterwards.
package struct DurableFiles: Sendable {
    private let code: Code

    /// Failures are thrown with `code`.
    package init(failingWith code: Code) { self.code = code }

    /// Writes a new file, and throws if `path` exists.
    package func create(_ bytes: [UInt8], at path: String, mode: UInt32) throws(Fault) {
        // Two commands may try to create the same file at once.
        let draft: String = "\(path).\(getpid()).part"
        defer { unlink(draft) }
        try write(bytes, toDraft: draft, of: path, mode: mode)
        if link(draft, path) != 0 {
            // Only link() refuses a name that is taken, but some network file systems have no hard links.
            guard crl_errno() != EEXIST else { throw failure(at: path) }
            guard access(path, F_OK) != 0 else { throw Fault(code, String(cString: strerror(EEXIST)), at: path) }
            guard rename(draft, path) == 0 else { throw failure(at: path) }
        }
        unlink(draft)
        try syncDirectory(of: path)
    }

    /// Writes a file in place of any that has this path.
    package func replace(_ bytes: [UInt8], at path: String, mode: UInt32) throws(Fault) {
        let draft: String = path + ".part"
        defer { unlink(draft) }
        try write(bytes, toDraft: draft, of: path, mode: mode)
        try move(draft, to: path)
    }

    /// Renames a file within its directory.
    package func move(_ path: String, to newPath: String) throws(Fault) {
        guard rename(path, newPath) == 0 else { throw failure(at: newPath) }
        try syncDirectory(of: newPath)
    }

    /// Deletes a file if it exists.
    package func remove(_ path: String) throws(Fault) {
        if unlink(path) == 0 { return try syncDirectory(of: path) }
        guard crl_errno() == ENOENT else { throw failure(at: path) }
    }

    /// Creates a directory and its parents. Those that exist keep their permissions.
    package func makeDirectory(_ directory: String, mode: UInt32) throws(Fault) {
        var path: String = directory.hasPrefix("/") ? "/" : ""
        for part in directory.split(separator: "/") {
            path += path.isEmpty || path == "/" ? String(part) : "/\(part)"
            if mkdir(path, mode) == 0 {
                try syncDirectory(of: path)
            } else if crl_errno() != EEXIST {
                let refusal: Fault = failure(at: path)
                guard access(path, F_OK) == 0 else { throw refusal }
            }
        }
    }

    private func write(_ bytes: [UInt8], toDraft draft: String, of path: String, mode: UInt32) throws(Fault) {
        // A draft that a crash has left behind may have wider permissions.
        unlink(draft)
        let file: Int32 = crl_open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
        guard file >= 0 else { throw failure(at: crl_errno() == EEXIST ? draft : path) }
        defer { close(file) }
        var offset: Int = 0
        while offset < bytes.count {
            let count: Int = bytes[offset...].withUnsafeBytes { CLinux.write(file, $0.baseAddress, $0.count) }
            guard count > 0 else { throw failure(at: path) }
            offset += count
        }
        guard fsync(file) == 0 else { throw failure(at: path) }
    }

    /// A directory that may not be read, or whose file system cannot sync it, is no reason to refuse the change.
    private func syncDirectory(of path: String) throws(Fault) {
        let name: String = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
        let directory: Int32 = crl_open(name, O_RDONLY | O_CLOEXEC, 0)
        guard directory >= 0 else {
            if crl_errno() == EACCES { return }
            throw failure(at: name)
        }
        defer { close(directory) }
        if fsync(directory) != 0, [EIO, ENOSPC, EDQUOT].contains(crl_errno()) { throw failure(at: name) }
    }

    private func failure(at path: String) -> Fault { Fault(code, String(cString: strerror(crl_errno())), at: path) }
}
