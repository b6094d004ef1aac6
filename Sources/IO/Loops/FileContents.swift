internal import CLinux
package import Codes

/// The bytes and permissions of a small file, read through one descriptor.
package struct FileContents {
    /// The file's first bytes, at most the `bytesMax` given to `init`.
    package let bytes: [UInt8]
    /// Whether the file is longer than the `bytesMax` given to `init`.
    package let isTruncated: Bool
    /// The file's type and permission bits.
    package let mode: UInt32
    private let owner: UInt32
    private let group: UInt32

    /// Reads up to `bytesMax` bytes, or throws a fault with `code`. `regularOnly` rejects pipes and devices, which
    /// could block the thread. UTF-16 without a byte order mark is refused.
    package init(_ path: String, bytesMax: Int, regularOnly: Bool = false, code: Code) throws(Fault) {
        func systemFault() -> Fault { Fault(code, String(cString: strerror(crl_errno())), at: path) }
        let file = crl_open(path, O_RDONLY | O_CLOEXEC | (regularOnly ? O_NONBLOCK : 0), 0)
        guard file >= 0 else { throw systemFault() }
        defer { close(file) }
        var status = stat()
        let isRegular = fstat(file, &status) == 0 && status.st_mode & mode_t(S_IFMT) == mode_t(S_IFREG)
        guard isRegular || !regularOnly else { throw Fault(code, "not a regular file", at: path) }
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 4096)
        while bytes.count <= bytesMax {
            let count = read(file, &buffer, buffer.count)
            guard count >= 0 else { throw systemFault() }
            if count == 0 { break }
            bytes += buffer.prefix(count)
        }
        try TextDecoder.requireMark(bytes, code: code, at: path)
        isTruncated = bytes.count > bytesMax
        self.bytes = Array(bytes.prefix(bytesMax))
        mode = status.st_mode
        owner = status.st_uid
        group = status.st_gid
    }

    /// Whether the permissions are strict enough for a secret key.
    package var isPrivate: Bool { SecretFile.isPrivate(mode: mode, owner: owner, group: group) }
}
