internal import COpenSSL
import CarillonAPI
package import Codes

/// A key that verifies the JWTs of phones, with the one algorithm that the configuration gives it.
package final class PhoneKey: @unchecked Sendable {  // OpenSSL lets threads share a key that none of them changes
    private enum Material {
        /// An OpenSSL HMAC context that holds the HS256 secret. Copying it for each JWT is far cheaper than creating
        /// one.
        case secret(OpaquePointer, CredentialDigest)
        case publicKey(OpaquePointer)
    }

    private static let secretBytesMin: Int = 32

    private let algorithm: String
    private let material: Material
    fileprivate let digest: CredentialDigest

    /// Reads the key for `algorithm` from the file at `path`. Faults name `place` instead of the path, because a user
    /// may have put the secret itself where the path belongs.
    package init(algorithm: String, path: String, place: String) throws(Fault) {
        self.algorithm = algorithm
        material = try Self.read(algorithm, path).mapError { Fault($0.code, $0.detail, at: place) }.get()
        digest = Self.digest(of: material)
    }

    package init(secret: String) throws(Fault) {
        algorithm = "HS256"
        material = try Self.secret(SavedText(Array(secret.utf8)))
        digest = Self.digest(of: material)
    }

    private static func digest(of material: Material) -> CredentialDigest {
        switch material {
        case .secret(_, let digest): return digest
        case .publicKey(let key):
            var der: UnsafeMutablePointer<UInt8>?
            let count: Int32 = i2d_PUBKEY(key, &der)
            defer { CRYPTO_free(der, nil, 0) }
            var hash: [UInt8] = Array(repeating: 0, count: 32)
            EVP_Digest(der, Int(max(0, count)), &hash, nil, EVP_sha256(), nil)
            return CredentialDigest(bytes: hash)
        }
    }

    deinit {
        switch material {
        case .secret(let hmac, _): EVP_MAC_CTX_free(hmac)
        case .publicKey(let key): EVP_PKEY_free(key)
        }
    }

    private static func read(_ algorithm: String, _ path: String) -> Result<Material, Fault> {
        Result { () throws(Fault) -> Material in
            let file: [UInt8] = try SmallFile.read(path, bytesMax: 1 << 16, .phoneKeyUnusable)
            if algorithm == "HS256" { return try secret(SavedText(file)) }
            return .publicKey(try publicKey(file, algorithm))
        }
    }

    private static func secret(_ text: SavedText) throws(Fault) -> Material {
        var secret: ArraySlice<UInt8> = text.bytes.drop { $0 <= 0x20 }
        while let last = secret.last, last <= 0x20 { secret.removeLast() }
        guard !text.string.contains("-----BEGIN") else {
            throw Fault(.phoneKeyUnusable, "HS256 needs a secret, but the file has a PEM key")
        }
        guard String(validating: secret, as: UTF8.self) != nil, secret.count >= secretBytesMin else {
            throw Fault(.phoneKeyUnusable, "HS256 needs a secret of at least \(secretBytesMin) bytes of text")
        }
        guard let hmac = crl_hmac_sha256(Array(secret), secret.count) else {
            throw Fault(.phoneKeyUnusable, "OpenSSL does not provide HMAC-SHA256")
        }
        return .secret(hmac, CredentialDigest(of: String(decoding: secret, as: UTF8.self)))
    }

    private static func publicKey(_ file: [UInt8], _ algorithm: String) throws(Fault) -> OpaquePointer {
        let text = SavedText(file)
        guard !text.string.contains("PRIVATE KEY") else {
            throw Fault(.phoneKeyUnusable, "the file has a private key; nodes need only the public key")
        }
        defer { ERR_clear_error() }
        var key = parse(Array((text.plain + "\n").utf8)) { PEM_read_bio_PUBKEY($0, nil, { _, _, _, _ in -1 }, nil) }
        if key == nil { key = try certificateKey(file) }
        guard let key else { throw Fault(.phoneKeyUnusable, "the file has no PEM public key or certificate") }
        let found: String? = fittingAlgorithm(key)
        guard found != algorithm else { return key }
        EVP_PKEY_free(key)
        let other: String = "the key must be P-256, Ed25519, or RSA with at least 2,048 bits"
        throw Fault(.phoneKeyUnusable, found.map { "the key is for \($0), not \(algorithm)" } ?? other)
    }

    /// Returns the public key of the PEM certificate in `file`, or nil if it has none; throws if it has several. The
    /// certificate's dates and issuer are not checked.
    private static func certificateKey(_ file: [UInt8]) throws(Fault) -> OpaquePointer? {
        guard let pem = try? PEMContent.certificates.normalized(file, code: .phoneKeyUnusable, at: "") else {
            return nil
        }
        let count: Int = pem.split(separator: 0x0A).count { $0.starts(with: "-----BEGIN".utf8) }
        guard count == 1 else {
            throw Fault(.phoneKeyUnusable, "the file has \(count) certificates; give each signing key its own file")
        }
        guard let certificate = parse(pem, with: { PEM_read_bio_X509($0, nil, nil, nil) }) else { return nil }
        defer { X509_free(certificate) }
        return X509_get_pubkey(certificate)
    }

    private static func parse(_ pem: [UInt8], with read: (OpaquePointer?) -> OpaquePointer?) -> OpaquePointer? {
        pem.withUnsafeBytes { bytes in
            let reader = BIO_new_mem_buf(bytes.baseAddress, Int32(bytes.count))
            defer { BIO_free(reader) }
            return read(reader)
        }
    }

    private static func fittingAlgorithm(_ key: OpaquePointer) -> String? {
        if EVP_PKEY_is_a(key, "ED25519") == 1 { return "EdDSA" }
        if EVP_PKEY_is_a(key, "RSA") == 1 { return EVP_PKEY_get_bits(key) >= 2048 ? "RS256" : nil }
        var curve: [CChar] = Array(repeating: 0, count: 64)
        guard EVP_PKEY_get_group_name(key, &curve, 64, nil) == 1 else { return nil }
        return curve.starts(with: "prime256v1".utf8CString) ? "ES256" : nil
    }

    func verifies(_ token: PhoneToken) -> Bool {
        // RFC 9864 names EdDSA with this curve "Ed25519", so a JWT may use either name.
        guard token.algorithm == algorithm || token.algorithm == "Ed25519" && algorithm == "EdDSA" else { return false }
        defer { ERR_clear_error() }
        let signed: [UInt8] = token.signedBytes
        switch material {
        case .secret(let hmac, _):
            guard let context = EVP_MAC_CTX_dup(hmac) else { return false }
            defer { EVP_MAC_CTX_free(context) }
            var mac: [UInt8] = Array(repeating: 0, count: 32)
            guard EVP_MAC_update(context, signed, signed.count) == 1, EVP_MAC_final(context, &mac, nil, 32) == 1 else {
                return false
            }
            return token.signature.count == mac.count && CRYPTO_memcmp(mac, token.signature, mac.count) == 0
        case .publicKey(let key):
            guard let signature = algorithm == "ES256" ? Self.der(token.signature) : token.signature,
                let context = EVP_MD_CTX_new()
            else { return false }
            defer { EVP_MD_CTX_free(context) }
            return EVP_DigestVerifyInit(context, nil, algorithm == "EdDSA" ? nil : EVP_sha256(), nil, key) == 1
                && EVP_DigestVerify(context, signature, signature.count, signed, signed.count) == 1
        }
    }

    /// Converts a JWT's ES256 signature, two 32-byte numbers back to back, to the DER that OpenSSL expects. Returns nil
    /// if it is not 64 bytes long.
    private static func der(_ raw: [UInt8]) -> [UInt8]? {
        guard raw.count == 64, let signature = ECDSA_SIG_new() else { return nil }
        defer { ECDSA_SIG_free(signature) }
        guard ECDSA_SIG_set0(signature, BN_bin2bn(raw, 32, nil), BN_bin2bn(Array(raw[32...]), 32, nil)) == 1 else {
            return nil
        }
        var output: UnsafeMutablePointer<UInt8>?
        let count: Int32 = i2d_ECDSA_SIG(signature, &output)
        defer { CRYPTO_free(output, nil, 0) }
        return count > 0 ? Array(UnsafeBufferPointer(start: output, count: Int(count))) : nil
    }
}

/// The keys that verify phones' JWTs, by app.
package struct PhoneKeys: Sendable {
    private let byApp: [String: [PhoneKey]]
    private let gate: CredentialGate

    package init(byApp: [String: [PhoneKey]], gate: CredentialGate = CredentialGate()) {
        self.byApp = byApp
        self.gate = gate
    }

    /// These keys with the gate's additions and holds.
    func behind(_ gate: CredentialGate) -> PhoneKeys {
        PhoneKeys(byApp: byApp.mapValues { $0 + $0.flatMap { gate.seconds.phoneKeys[$0.digest] ?? [] } }, gate: gate)
    }

    var credentials: [CallerCredential] {
        byApp.flatMap { app, keys in keys.map { CallerCredential(role: "app", name: app, digest: $0.digest) } }
    }

    /// Verifies the request's bearer JWT with the keys of `app`, but not its claims. An unknown app gets the same
    /// error as a wrong key.
    func verify(_ request: HTTPRequest, app: String) throws(Fault) -> PhoneToken {
        guard let text = AccessTokens.token(in: request) else {
            throw Fault(.phoneTokenInvalid, "The request has no `Authorization: Bearer JWT` header")
        }
        let token = try PhoneToken(text)
        let key: PhoneKey? = byApp[app]?.first { $0.verifies(token) }
        let hold: CredentialGate.Hold? = key.flatMap { gate[$0.digest] }
        guard hold != .unconfirmed else { throw Fault(.credentialUnconfirmed) }
        guard key != nil, hold == nil else {
            throw Fault(.phoneTokenInvalid, "None of the app's `phone_keys` matches the algorithm and signature")
        }
        return token
    }
}
