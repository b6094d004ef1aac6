internal import CLinux
import Codes

/// Checks that an open file is still at its path. The kernel keeps accepting writes to a file that was deleted or whose
/// volume was unmounted, and they are all lost when the process ends.
struct FilePlace {
    private struct Identity: Equatable {
        let device: UInt64
        let number: UInt64
    }

    private let path: String
    private let identity: Identity?

    /// Notes which file has the name now.
    init(_ path: String) throws(Fault) {
        self.path = path
        identity = Self.look(path)
        try check()
    }

    /// Fails when the name is gone, or another file has it.
    func check() throws(Fault) {
        guard let found = Self.look(path) else {
            throw Fault(.storageIO, "the file was removed, or its volume unmounted: start the node again", at: path)
        }
        guard found == identity else {
            throw Fault(.storageIO, "another file took the place of the database: start the node again", at: path)
        }
    }

    /// Asks for no times. Once they have been asked for, Linux 6.13 and later give the file's next write a finer time
    /// stamp, and the flush of the changed inode makes a commit take 50 % longer.
    private static func look(_ path: String) -> Identity? {
        var (device, number): (UInt64, UInt64) = (0, 0)
        guard crl_file_identity(path, &device, &number) == 0 else { return nil }
        return Identity(device: device, number: number)
    }
}
