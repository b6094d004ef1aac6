internal import CLinux
import Codes
internal import Loops

/// Fingerprints a certificate directory by file metadata, to detect changes without reading the files.
enum CertificateDirectory {
    struct File: Hashable, Sendable {
        var path: String
        /// The role of the directory that contains the file.
        var role: Certificate.Role
        var inode: UInt64
        var size: Int64
        var modifiedSeconds: Int
        var modifiedNanoseconds: Int
        /// The file's ctime. Unlike the mtime it changes with the permissions, which may have made the file readable.
        var changedSeconds: Int
        var changedNanoseconds: Int
    }

    struct Fingerprint: Equatable, Sendable {
        var files: [File]
    }

    /// Returns the metadata of the `.key` files in `directory`, sorted by name.
    static func fingerprint(of directory: String, role: Certificate.Role) throws(Fault) -> Fingerprint {
        var files: [File] = []
        for name in try names(in: directory, of: role).sorted() where name.hasSuffix(".key") {
            var status = stat()
            let path = "\(directory)/\(name)"
            guard stat(KeyDirectory.locate(path), &status) == 0 else {
                // A file that was just removed, or a dangling link, must not fail the reload and delay revocations.
                guard crl_errno() == EIO || crl_errno() == ENOMEM else { continue }
                throw Fault(.allowListUnreadable, String(cString: strerror(crl_errno())), at: path)
            }
            files.append(
                File(
                    path: path, role: role, inode: UInt64(status.st_ino), size: Int64(status.st_size),
                    modifiedSeconds: status.st_mtim.tv_sec, modifiedNanoseconds: status.st_mtim.tv_nsec,
                    changedSeconds: status.st_ctim.tv_sec, changedNanoseconds: status.st_ctim.tv_nsec))
        }
        return Fingerprint(files: files)
    }

    private static func names(in directory: String, of role: Certificate.Role) throws(Fault) -> [String] {
        if let names = try KeyDirectory.names(in: directory) { return names }
        // Readers are optional, and their directory is created with the first one.
        if role == .reader { return [] }
        if role != .node, KeyDirectory.isWithdrawn(missing: directory) { return [] }
        throw Fault(.allowListUnreadable, String(cString: strerror(ENOENT)), at: directory)
    }
}
