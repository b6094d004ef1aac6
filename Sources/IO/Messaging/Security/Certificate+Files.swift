internal import CLinux
public import Codes
internal import Loops

/// Reads and writes certificate files.
extension Certificate {
    /// Reads a `.key` or `.key_secret` file, as Carillon, czmq or pyzmq write it. With `secret` the secret half must be
    /// there and the file must be private, as `SecretFile` defines it.
    public static func read(_ path: String, secret: Bool) throws(Fault) -> Certificate {
        let file = try CertificateFile.read(path)
        if secret, !file.isPrivate {
            let mode = String(file.mode & 0o777, radix: 8)
            let detail: String = "mode \(mode) is too open; if its volume ignores chmod, move keys.directory off it"
            throw Fault(.secretPermissions, detail, at: KeyDirectory.locate(path))
        }
        let certificate = try CertificateText.parse(file.bytes, stem: CertificateFile.stem(of: path), path: path)
        guard secret else { return certificate.publicPart }
        guard certificate.hasSecret else { throw Fault(.certificateNoSecret, "", at: path) }
        return certificate
    }

    /// Reads the public key from a file in the directory of `role`. Throws if the file states another name or role.
    static func read(_ path: String, in role: Role) throws(Fault) -> Certificate {
        let file = try CertificateFile.read(path)
        return try CertificateText.parse(
            file.bytes, stem: CertificateFile.stem(of: path), path: path, place: role
        ).publicPart
    }

    /// Writes `NAME.key` and, readable by the owner only, `NAME.key_secret` into `directory`; returns both paths.
    /// Throws if either exists, or if a `NAME.next` file is left from a key rotation, which would count as this name's
    /// second key.
    @discardableResult
    public func write(directory: String) throws(Fault) -> (publicPath: String, secretPath: String) {
        let secret = try secretBytes()
        let publicPath = "\(directory)/\(name).key"
        let secretPath = publicPath + "_secret"
        let files = CertificateFiles(directory: directory, name: name)
        let paths = [publicPath, secretPath, files.nextPublicPath, files.nextSecretPath, files.asidePath]
        for path in paths.map(KeyDirectory.locate) where access(path, F_OK) == 0 {
            throw Fault(.certificateExists, "", at: path)
        }
        try CertificateFile.write(CertificateText.write(self, secret: secret), path: secretPath, mode: 0o600)
        try CertificateFile.write(CertificateText.write(self, secret: nil), path: publicPath, mode: 0o644)
        return (publicPath, secretPath)
    }

    /// Reads the process's own secret certificate. If `NAME.next.key_secret` exists next to `path`, a key change is
    /// under way and that file is used instead.
    public static func readOwn(_ path: String) throws(Fault) -> Certificate {
        let files = CertificateFiles(secret: path)
        try files.refuseWithdrawnSecret()
        return try read(files.hasNextSecret ? files.nextSecretPath : path, secret: true)
    }
}

/// Files of certificates: small, read and written whole.
enum CertificateFile {
    static let files = DurableFiles(failingWith: .certificateNotWritten)

    /// A certificate file's bytes and permissions.
    struct Content {
        var bytes: [UInt8]
        var mode: UInt32
        var isPrivate: Bool
    }

    /// The certificate name that a path implies: its file name without an ending such as `.key` or `.next.key_secret`.
    static func stem(of path: String) -> String {
        let file = path.split(separator: "/").last ?? ""
        for ending in [".next.key_secret", ".next.key", ".key_secret", ".key", "_secret"] where file.hasSuffix(ending) {
            return String(file.dropLast(ending.count))
        }
        return String(file)
    }

    /// Whether the file exists and this process may read it. If so, a failed read had a cause outside the file, such as
    /// a lack of descriptors.
    static func isReadable(_ path: String) -> Bool {
        let path = KeyDirectory.locate(path)
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & mode_t(S_IFMT) == mode_t(S_IFREG)
            && access(path, R_OK) == 0
    }

    static func read(_ path: String) throws(Fault) -> Content {
        let path = KeyDirectory.locate(path)
        let file = try FileContents(
            path, bytesMax: CertificateText.bytesMax, regularOnly: true, code: .certificateMissing)
        guard !file.isTruncated else {
            throw Fault(.certificateMalformed, "the file exceeds 16 KiB", at: path)
        }
        var bytes = file.bytes
        if path.hasSuffix(KeyDirectory.privateKeyEnding) { bytes = try CertificateText.pair(of: bytes, path: path) }
        return Content(bytes: bytes, mode: file.mode, isPrivate: file.isPrivate)
    }

    static func write(_ text: String, path: String, mode: UInt32) throws(Fault) {
        try files.create(Array(text.utf8), at: path, mode: mode)
    }
}
