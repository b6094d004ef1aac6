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
    /// A later write may give the file its length back, but not its contents.
    private var wasCutShort = false

    /// Notes which file has the name now.
    init(_ path: String) throws(Fault) {
        self.path = path
        identity = Self.look(path)?.identity
        try check()
    }

    /// Fails when the name is gone, another file has it, or the file has ever had fewer bytes than it should.
    mutating func check(bytesMin: Int = 0) throws(Fault) {
        guard let found = Self.look(path) else {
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

    /// Asks for no times. Once they have been asked for, Linux 6.13 and later give the file's next write a finer time
    /// stamp, and the flush of the changed inode makes a commit take 50 % longer.
    private static func look(_ path: String) -> (identity: Identity, size: UInt64)? {
        var (device, number, size): (UInt64, UInt64, UInt64) = (0, 0, 0)
        guard crl_file_identity(path, &device, &number, &size) == 0 else { return nil }
        return (Identity(device: device, number: number), size)
    }
}
