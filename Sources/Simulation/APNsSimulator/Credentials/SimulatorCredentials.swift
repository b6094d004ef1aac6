internal import CLinux
internal import COpenSSL
import CarillonHTTP2
package import CarillonHTTP2Server
package import CarillonSimulatedAPNs
package import Codes

/// The certificates and keys with which the simulator and its clients authenticate each other. Missing files are
/// created.
package struct SimulatorCredentials: Sendable, Hashable {
    private static let authorityName: String = "Carillon APNs simulator"

    /// Directory of the files, mode 0700 when it is made here.
    package let directory: String
    /// ID of the provider key.
    package let keyID: String

    /// Names the files of a directory.
    package init(directory: String, keyID: String) {
        self.directory = directory
        self.keyID = keyID
    }

    /// The CA certificate that clients have to trust.
    package var authorityPath: String { directory + "/ca.pem" }
    /// The CA's key, by which client certificates are issued; secret.
    package var authorityKeyPath: String { directory + "/ca-key.pem" }
    /// The server's certificate.
    package var certificatePath: String { directory + "/server.pem" }
    /// The server's key; secret.
    package var certificateKeyPath: String { directory + "/server-key.pem" }
    /// The provider's signing key in Apple's form; secret.
    package var providerKeyPath: String { providerKeyPath(of: keyID) }
    /// The Firebase service account in Google's form; secret.
    package var serviceAccountPath: String { directory + "/service-account.json" }

    /// The public half of a second provider key with the same ID.
    var secondKeyPath: String { directory + "/second-provider-key.pem" }
    var secondAccountKeyPath: String { directory + "/second-account-key.pem" }

    /// The signing key of this ID; secret.
    package func providerKeyPath(of keyID: String) -> String { directory + "/AuthKey_\(keyID).p8" }

    /// Makes what is missing. Throws `simulator-credentials`, or `issue-failed`.
    package func prepare(serverNames: [String]) throws(Fault) {
        try makePrivateDirectory(directory)
        // First, because nodes wait only for the other files. A read-only directory from an earlier release must still
        // serve APNs.
        if !fileExists(serviceAccountPath), access(directory, W_OK) == 0 {
            try writeFile(serviceAccountPath, try SimulatedServiceAccount.makeFile(), mode: 0o600)
        }
        let server = [authorityPath, authorityKeyPath, certificatePath, certificateKeyPath]
        if !server.allSatisfy(fileExists) {
            try writeCertificates(serverNames: serverNames, authorityKey: nil)
        }
        if !fileExists(providerKeyPath) {
            try writeFile(providerKeyPath, try Self.makeProviderKey(), mode: 0o600)
        }
    }

    /// Replaces the files with ones that follow from `seed`, unless they already do. Hosts with the same seed can use
    /// one simulator without copying a file. `seed` returns that many bytes for a label.
    package func derive(serverNames: [String], seed: (String, Int) throws(Fault) -> [UInt8]) throws(Fault) {
        let providerKey: [UInt8] = try Self.providerKey(from: seed)
        guard (try? readFile(providerKeyPath)) != providerKey else { return }
        try makePrivateDirectory(directory)
        // The provider key goes first and returns last, so that the next start completes an interrupted change.
        try removeFile(providerKeyPath)
        let account: [UInt8] = SimulatedServiceAccount.file(
            keyPEM: try SeededKeys.rsa(seed: seed("simulator account key", 256)),
            idSeed: try seed("simulator account ID", 40))
        try writeFile(serviceAccountPath, account, mode: 0o600)
        try writeCertificates(serverNames: serverNames, authorityKey: Self.authorityKey(from: seed))
        try writeFile(providerKeyPath, providerKey, mode: 0o600)
    }

    /// Also trusts the hosts whose files follow from `seed`; nil ends that. Only public keys are written.
    package func trust(seed: ((String, Int) throws(Fault) -> [UInt8])?) throws(Fault) {
        guard seed != nil || fileExists(secondKeyPath) else { return }
        let end: [UInt8] = Array("-----END CERTIFICATE-----\n".utf8)
        var authorities: [UInt8] = try readFile(authorityPath)
        if let own = authorities.firstRange(of: end) { authorities.removeSubrange(own.upperBound...) }
        if let seed {
            let key: [UInt8] = try Self.publicKeyPEM(ofPrivate: Self.providerKey(from: seed))
            try writeFile(secondKeyPath, key, mode: 0o644)
            let accountKey: [UInt8] = try SeededKeys.rsa(seed: seed("simulator account key", 256))
            try writeFile(secondAccountKeyPath, Self.publicKeyPEM(ofPrivate: accountKey), mode: 0o644)
            authorities += try CertificateAuthority(
                commonName: Self.authorityName, keyPEM: Self.authorityKey(from: seed)
            ).certificatePEM
        }
        try writeFile(authorityPath, authorities, mode: 0o644)
        for path in [secondAccountKeyPath, secondKeyPath] where seed == nil { try removeFile(path) }
    }

    private static func providerKey(from seed: (String, Int) throws(Fault) -> [UInt8]) throws(Fault) -> [UInt8] {
        try SeededKeys.p256(seed: seed("simulator provider key", 32))
    }

    private static func authorityKey(from seed: (String, Int) throws(Fault) -> [UInt8]) throws(Fault) -> [UInt8] {
        try SeededKeys.p256(seed: seed("simulator CA", 32))
    }

    private func writeCertificates(serverNames: [String], authorityKey: [UInt8]?) throws(Fault) {
        let authority = try CertificateAuthority(commonName: Self.authorityName, keyPEM: authorityKey)
        let issued = try authority.issue(names: serverNames)
        try writeFile(authorityPath, authority.certificatePEM, mode: 0o644)
        try writeFile(authorityKeyPath, try authority.keyPEM(), mode: 0o600)
        try writeFile(certificatePath, issued.certificatePEM, mode: 0o644)
        try writeFile(certificateKeyPath, issued.keyPEM, mode: 0o600)
    }

    /// Issues a client certificate with Apple's extensions for the permitted topics and environments (Docs/APNs.md
    /// 2.3).
    ///
    /// Valid from `startsInDays` for `lifetimeDays` days. Throws `simulator-credentials` when there is no authority
    /// yet, or `issue-failed`.
    package func issueClientCertificate(
        bundleID: String, topics: [String], environments: [Environment], lifetimeDays: Int = 365,
        startsInDays: Int = -1
    ) throws(Fault) -> IssuedCredentials {
        let authority = try CertificateAuthority(
            certificatePEM: readFile(authorityPath), keyPEM: readFile(authorityKeyPath))
        return try authority.issue(
            names: [bundleID], lifetimeDays: lifetimeDays, startsInDays: startsInDays,
            extensions: CertificateMarks.extensions(topics: topics, environments: environments))
    }

    /// A client certificate for an app's own topic and that of its Live Activities, with its key behind it, as `curl
    /// --cert` takes it; secret. Throws as `issueClientCertificate` does.
    package func clientCertificatePEM(for app: SimulatedApp, in environment: Environment) throws(Fault) -> [UInt8] {
        let issued = try issueClientCertificate(
            bundleID: app.bundleID, topics: [app.bundleID, app.liveActivityTopic], environments: [environment])
        return issued.certificatePEM + issued.keyPEM
    }

    /// Certificate and key for the server.
    var server: Credentials {
        Credentials(certificate: .file(certificatePath), key: .file(certificateKeyPath))
    }

    /// A fresh ES256 key in the form of a `.p8` file.
    package static func makeProviderKey() throws(Fault) -> [UInt8] {
        guard let key = crl_generate_p256_key() else { throw Fault(.simulatorCredentials, "cannot generate a key") }
        defer { EVP_PKEY_free(key) }
        return try written { PEM_write_bio_PKCS8PrivateKey($0, key, nil, nil, 0, nil, nil) }
    }

    /// The public half of a `.p8` file's key.
    package static func publicKeyPEM(ofPrivate pem: [UInt8]) throws(Fault) -> [UInt8] {
        let key = pem.withUnsafeBytes { bytes in
            let reader = BIO_new_mem_buf(bytes.baseAddress, Int32(bytes.count))
            defer { BIO_free(reader) }
            return PEM_read_bio_PrivateKey(reader, nil, refusePassword, nil)
        }
        ERR_clear_error()
        guard let key else { throw Fault(.simulatorCredentials, "no private key in PEM form") }
        defer { EVP_PKEY_free(key) }
        return try written { PEM_write_bio_PUBKEY($0, key) }
    }

    static func written(_ write: (OpaquePointer?) -> Int32) throws(Fault) -> [UInt8] {
        let memory = BIO_new(BIO_s_mem())
        defer { BIO_free(memory) }
        guard write(memory) == 1 else { throw Fault(.simulatorCredentials, "a key could not be written") }
        var bytes: UnsafeMutablePointer<CChar>?
        let count = crl_bio_memory(memory, &bytes)
        return [UInt8](UnsafeRawBufferPointer(start: bytes, count: count))
    }
}

/// A password callback that always fails. Without it OpenSSL would prompt on the terminal.
func refusePassword(
    _ buffer: UnsafeMutablePointer<CChar>?, _ size: Int32, _ writing: Int32, _ argument: UnsafeMutableRawPointer?
) -> Int32 { -1 }
