internal import CLinux
public import Codes
internal import Loops

/// The certificate files of one name, and the steps that rotate its key without an outage. A second pair,
/// `NAME.next.key` and `NAME.next.key_secret`, is added next to the first. Both are accepted until the second replaces
/// the first.
///
/// Each step can be repeated and works with the files that exist, because a machine may have only the public ones. A
/// new secret without its public file is never used, because removing that file is how a stolen key is revoked.
public struct CertificateFiles: Sendable {
    static let nextEnding = ".next.key"

    private let stem: String

    /// The files of `name` in a directory.
    public init(directory: String, name: String) { stem = "\(directory)/\(name)" }

    /// The files that belong to the secret certificate at `path`.
    init(secret path: String) {
        stem = path.hasSuffix(".key_secret") ? String(path.dropLast(".key_secret".count)) : path
    }

    /// The path of the public certificate, `NAME.key`.
    public var publicPath: String { stem + ".key" }
    /// The path of the secret certificate, `NAME.key_secret`.
    public var secretPath: String { stem + ".key_secret" }
    /// The path of the new public certificate during a key rotation, `NAME.next.key`.
    public var nextPublicPath: String { stem + Self.nextEnding }
    /// The path of the new secret certificate during a key rotation, `NAME.next.key_secret`.
    public var nextSecretPath: String { stem + Self.nextEnding + "_secret" }
    /// Where the new secret key is kept while a key rotation is rolled back, so that a restarting process ignores it.
    var asidePath: String { nextSecretPath + ".aside" }

    /// Whether the public certificate exists.
    public var exists: Bool { has(publicPath) }
    var hasNextSecret: Bool { has(nextSecretPath) }

    private func has(_ path: String) -> Bool { access(KeyDirectory.locate(path), F_OK) == 0 }

    /// Throws if any of this name's files has the form `ROLE.FILE` or `NAME.private_key` (see `KeyDirectory`). Such
    /// files come from elsewhere, as from a Kubernetes Secret, and must be rotated by hand.
    package func requireRotatable() throws(Fault) {
        for path in [publicPath, secretPath, nextPublicPath, nextSecretPath] where KeyDirectory.locate(path) != path {
            let text = "flat and .private_key files are rotated by hand; see Docs/Security.md"
            throw Fault(.certificateNotWritten, text, at: KeyDirectory.locate(path))
        }
    }

    /// Reads the public keys that are accepted for this name: that of `NAME.key`, and that of any `NAME.next.key`.
    public func publicKeys() throws(Fault) -> [PublicKey] {
        var keys = [try Certificate.read(publicPath, secret: false).publicKey]
        if has(nextPublicPath) {
            keys.append(try Certificate.read(nextPublicPath, secret: false).publicKey)
        }
        return keys
    }

    /// Begins a key rotation by creating `NAME.next.key` and `NAME.next.key_secret`. Returns false if one had already
    /// begun.
    public func beginChange() throws(Fault) -> Bool {
        try fetchAside()
        try refuseWithdrawnSecret()
        guard access(nextPublicPath, F_OK) != 0 else { return false }
        guard !hasNextSecret else {
            throw Fault(.certificateNotWritten, "complete the previous rotation with --finish", at: nextSecretPath)
        }
        let former = try Certificate.read(publicPath, secret: false)
        let certificate = try Certificate.generate(name: former.name, role: former.role)
        let text = CertificateText.write(certificate, secret: try certificate.secretBytes())
        // The secret is moved into place last, because a node does not start with one whose public file is missing.
        try CertificateFile.write(text, path: asidePath, mode: 0o600)
        try CertificateFile.write(CertificateText.write(certificate, secret: nil), path: nextPublicPath, mode: 0o644)
        try fetchAside()
        return true
    }

    /// Completes a key rotation by renaming the `NAME.next` files over the current ones, which revokes the old key.
    public func finishChange() throws(Fault) {
        try fetchAside()
        try refuseWithdrawnSecret()
        if access(nextPublicPath, F_OK) == 0, !hasNextSecret, access(secretPath, F_OK) == 0 {
            let next = try Certificate.read(nextPublicPath, secret: false).publicKey
            // Without this check, the owner could be left with a secret key whose public key is no longer accepted.
            guard try Certificate.read(secretPath, secret: true).publicKey == next else {
                let text = "this is the old secret key, and the new one is not in this directory"
                throw Fault(.secretOfAnother, text, at: secretPath)
            }
        }
        // Rename the secret first: both keys are accepted until the public file is replaced.
        try move(nextSecretPath, to: secretPath)
        try move(nextPublicPath, to: publicPath)
    }

    /// Begins to roll back a key rotation: renames the new secret to `asidePath`, so that its owner uses the old key
    /// after a restart. The rollback may yet be refused, so `beginChange` and `finishChange` restore the file.
    public func putSecretAside() throws(Fault) { try move(nextSecretPath, to: asidePath) }

    /// Throws if the secret key at `path` (by default `nextSecretPath`) matches neither `NAME.key` nor `NAME.next.key`,
    /// which means that it was revoked. Checks nothing if `NAME.key` is missing or the secret is unreadable.
    func refuseWithdrawnSecret(at path: String? = nil) throws(Fault) {
        let path = path ?? nextSecretPath
        guard exists, access(KeyDirectory.locate(path), R_OK) == 0 else { return }
        let key = try Certificate.read(path, secret: false).publicKey
        guard try publicKeys().contains(key) else { throw Fault(.secretLeftOver, at: path) }
    }

    private func fetchAside() throws(Fault) {
        guard !hasNextSecret else { return }
        try refuseWithdrawnSecret(at: asidePath)
        try move(asidePath, to: nextSecretPath)
    }

    private func move(_ path: String, to place: String) throws(Fault) {
        if access(path, F_OK) == 0 { try CertificateFile.files.move(path, to: place) }
    }

    /// Abandons a key rotation by deleting the `NAME.next` files, so that the new key is no longer accepted.
    public func takeBackChange() throws(Fault) {
        for path in [nextSecretPath, asidePath, nextPublicPath] { try CertificateFile.files.remove(path) }
    }
}
