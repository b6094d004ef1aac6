internal import COpenSSL
internal import CarillonSimulatedFCM
internal import Codes
internal import LiveActivity
internal import Loops

/// The simulator's Firebase service account, which verifies the grants that clients sign with its key file.
///
/// Threads: the loop thread only.
struct SimulatedServiceAccount: ~Copyable {
    private static let project: String = "carillon-simulator"
    /// Shared by the simulators of one process, because an RSA key takes far longer to generate than all other files.
    private static let generatedKey = Lock<[UInt8]?>(nil)

    private(set) var identity: FCMAccount
    /// The public key of the nodes on the other side of a rotation of the cluster secret.
    private let secondKey: OpaquePointer?
    /// Nil if there is no key file, in which case every grant is refused.
    private let key: OpaquePointer?

    /// Reads the key file if it exists. Throws `simulator-credentials`.
    init(file path: String, secondKeyFile: String = "") throws(Fault) {
        (identity, key) = fileExists(path) ? try Self.read(path) : (Self.identity(keyID: ""), nil)
        secondKey = (try? readFile(secondKeyFile))?.withUnsafeBytes { bytes in
            let reader: OpaquePointer? = BIO_new_mem_buf(bytes.baseAddress, Int32(bytes.count))
            defer { BIO_free(reader) }
            return PEM_read_bio_PUBKEY(reader, nil, nil, nil)
        }
        identity.hasSecondKey = secondKey != nil
    }

    deinit {
        EVP_PKEY_free(key)
        EVP_PKEY_free(secondKey)
    }

    /// Checks an RS256 signature.
    func verify(_ signed: [UInt8], _ signature: [UInt8]) -> Bool {
        [key, secondKey].contains { Self.verify(signed, signature, with: $0) }
    }

    private static func verify(_ signed: [UInt8], _ signature: [UInt8], with key: OpaquePointer?) -> Bool {
        guard let key else { return false }
        let context: OpaquePointer? = EVP_MD_CTX_new()
        defer {
            EVP_MD_CTX_free(context)
            ERR_clear_error()
        }
        return EVP_DigestVerifyInit(context, nil, EVP_sha256(), nil, key) == 1
            && EVP_DigestVerify(context, signature, signature.count, signed, signed.count) == 1
    }

    private static func identity(keyID: String) -> FCMAccount {
        FCMAccount(project: project, email: "sender@\(project).invalid", keyID: keyID)
    }

    private static func read(_ path: String) throws(Fault) -> (FCMAccount, OpaquePointer?) {
        let bytes: [UInt8] = try readFile(path)
        let file: JSONValue = (try? JSONValue(parsing: bytes.span)) ?? .null
        let pem: [UInt8] = Array((file["private_key"]?.string ?? "").utf8)
        defer { ERR_clear_error() }
        let key: OpaquePointer? = pem.withUnsafeBytes { bytes in
            let reader: OpaquePointer? = BIO_new_mem_buf(bytes.baseAddress, Int32(bytes.count))
            defer { BIO_free(reader) }
            return reader.flatMap { PEM_read_bio_PrivateKey($0, nil, refusePassword, nil) }
        }
        guard key != nil, EVP_PKEY_is_a(key, "RSA") == 1, let project: String = file["project_id"]?.string,
            let email: String = file["client_email"]?.string, let keyID: String = file["private_key_id"]?.string
        else {
            EVP_PKEY_free(key)
            throw Fault(.simulatorCredentials, "not a service account key; delete it to get a new one", at: path)
        }
        return (FCMAccount(project: project, email: email, keyID: keyID), key)
    }

    /// The contents of a new key file. Its `token_uri` is local, so that no client takes the key to Google.
    static func makeFile() throws(Fault) -> [UInt8] {
        let pem: [UInt8]? = generatedKey.withLock { key in
            key = key ?? generateKey()
            return key
        }
        guard let pem else { throw Fault(.simulatorCredentials, "cannot generate an RSA key") }
        return file(keyPEM: pem, idSeed: (0..<40).map { _ in UInt8.random(in: 0...255) })
    }

    /// Each byte of `idSeed` gives one digit of the key's ID.
    static func file(keyPEM pem: [UInt8], idSeed: [UInt8]) -> [UInt8] {
        let account: FCMAccount = identity(keyID: idSeed.map { String($0 % 16, radix: 16) }.joined())
        let file: JSONValue = [
            "type": "service_account", "project_id": .string(account.project), "private_key_id": .string(account.keyID),
            "private_key": .string(String(decoding: pem, as: UTF8.self)), "client_email": .string(account.email),
            "token_uri": "https://localhost:7443/token",
        ]
        return Array((file.pretty + "\n").utf8)
    }

    private static func generateKey() -> [UInt8]? {
        let context: OpaquePointer? = EVP_PKEY_CTX_new_from_name(nil, "RSA", nil)
        var key: OpaquePointer?
        defer {
            EVP_PKEY_CTX_free(context)
            EVP_PKEY_free(key)
        }
        // With an exponent below 65,537, OpenSSL skips its much slower FIPS procedure for finding primes.
        guard context != nil, EVP_PKEY_keygen_init(context) == 1,
            EVP_PKEY_CTX_ctrl_str(context, "rsa_keygen_bits", "2048") == 1,
            EVP_PKEY_CTX_ctrl_str(context, "rsa_keygen_pubexp", "65521") == 1, EVP_PKEY_generate(context, &key) == 1
        else { return nil }
        return try? SimulatorCredentials.written { PEM_write_bio_PKCS8PrivateKey($0, key, nil, nil, 0, nil, nil) }
    }
}
