internal import CLinux
import Codes

/// Checks that an open file is still at its path. The kernel keeps accepting writes to a file that was deleted or whose
/// volume was unmounted, and they are all lost when the process ends.
struct FilePathCheck {
    private struct Identity: Equatable {
        let device: UInt64
        let number: UInt64
    }

    private let path: String
    private let identity: Identity?
    /// Whether a check ever found the file too short. It stays set, because a later write may restore a truncated
    /// file's length but not its contents.
    private var wasCutShort = false

    /// Records which file is at `path` now.
    init(_ path: String) throws(Fault) {
        self.path = path
        identity = Self.identify(path)?.identity
        try check()
    }

    /// Throws if the file is gone or was replaced, or if this or an earlier check found it shorter than `bytesMin`.
    mutating func check(bytesMin: Int = 0) throws(Fault) {
        guard let found = Self.identify(path) else {
            throw Fault(.storageIO, "the file was removed or its volume was unmounted; restart the node", at: path)
        }
        guard found.identity == identity else {
            throw Fault(.storageIO, "the file was replaced while in use; restart the node", at: path)
        }
        if found.size < bytesMin { wasCutShort = true }
        guard !wasCutShort else {
            throw Fault(.storageIO, "the file was truncated and commits were lost; restart the node", at: path)
        }
    }

    /// Reads the file's identity and size without requesting its timestamps. Once those have been requested, Linux 6.13
    /// and later give the file's next write a finer timestamp, and flushing the changed inode makes a commit take 50 %
    /// longer.
    private static func identify(_ path: String) -> (identity: Identity, size: UInt64)? {
        var device: UInt64 = 0
        var number: UInt64 = 0
        var size: UInt64 = 0
        guard crl_file_identity(path, &device, &number, &size) == 0 else { return nil }
        return (Identity(device: device, number: number), size)
    }
}
