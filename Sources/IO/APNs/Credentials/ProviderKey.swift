internal import CLinux
internal import COpenSSL
package import Codes
internal import Loops

/// The private key of a provider: what Apple hands out as a .p8 file. Signs provider tokens with ES256.
///
/// Threads: any; OpenSSL never changes a key that is only signed with.
package final class ProviderKey: @unchecked Sendable {  // the EVP_PKEY is never changed after init
    /// A warning if the permissions of the key's file are too loose (see `SecretFile`); else nil. The key is still
    /// used.
    package let exposure: Fault?
    let pointer: OpaquePointer

    /// Reads an unencrypted P-256 key in any form that `PEMContent` accepts. `place` names it in faults.
    /// Fails with `providerKeyNotPEM` or `providerKeyNotP256`.
    package convenience init(pem: [UInt8], place: String) throws(Fault) {
        try self.init(pem: pem, place: place, exposure: nil)
    }

    private init(pem: [UInt8], place: String, exposure: Fault?) throws(Fault) {
        let pem: [UInt8] = try PEMContent.privateKey.normalized(pem, code: .providerKeyNotPEM, at: place)
        guard let key = pem.withUnsafeBytes(readPrivateKey) else {
            throw Fault(.providerKeyNotPEM, "the content is not a valid private key", at: place)
        }
        guard isP256(key) else {
            EVP_PKEY_free(key)
            throw Fault(.providerKeyNotP256, at: place)
        }
        pointer = key
        self.exposure = exposure
    }

    private init(generated: OpaquePointer) {
        pointer = generated
        exposure = nil
    }

    deinit { EVP_PKEY_free(pointer) }

    /// Reads an app's key from its environment variable or, if it has none, from its file.
    package static func load(for app: APNsApp) throws(Fault) -> ProviderKey {
        guard let key = app.key else { return try load(path: app.keyFile) }
        return try ProviderKey(pem: key.bytes, place: app.keyPlace)
    }

    /// Reads the key file at `path`. Fails with `providerKeyMissing`, `providerKeyNotPEM` or `providerKeyNotP256`.
    /// Loose file permissions only set `exposure`.
    package static func load(path: String) throws(Fault) -> ProviderKey {
        let file = try FileContents(path, bytesMax: 65_536, code: .providerKeyMissing)
        let mode = String(file.mode & 0o777, radix: 8)
        let fault = file.isPrivate ? nil : Fault(.providerKeyExposed, "mode \(mode)", at: path)
        return try ProviderKey(pem: file.bytes, place: path, exposure: fault)
    }

    /// Makes a fresh key, for the simulator and the demo.
    package static func generate() throws(Fault) -> ProviderKey {
        guard let context = EVP_PKEY_CTX_new_id(EVP_PKEY_EC, nil) else { throw Fault(.providerTokenNotSigned) }
        defer { EVP_PKEY_CTX_free(context) }
        var key: OpaquePointer?
        guard EVP_PKEY_keygen_init(context) == 1,
            EVP_PKEY_CTX_set_ec_paramgen_curve_nid(context, NID_X9_62_prime256v1) == 1,
            EVP_PKEY_keygen(context, &key) == 1, let key
        else { throw Fault(.providerTokenNotSigned, "no key could be generated") }
        return ProviderKey(generated: key)
    }

    /// The private key as Apple writes it: PKCS #8 in PEM. Never log it.
    package func privatePEM() -> [UInt8] {
        pem { PEM_write_bio_PKCS8PrivateKey($0, pointer, nil, nil, 0, nil, nil) }
    }

    /// The public key in PEM. Comparing it shows whether two provider keys are the same.
    package func publicPEM() -> [UInt8] {
        pem { PEM_write_bio_PUBKEY($0, pointer) }
    }

    /// Writes the private key to a new file that only its owner may read. Fails with `providerKeyNotWritten`.
    package func write(to path: String) throws(Fault) {
        try DurableFiles(failingWith: .providerKeyNotWritten).create(privatePEM(), at: path, mode: 0o600)
    }
}

/// The public half of a key, in DER.
func publicBytes(of key: OpaquePointer) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: max(0, Int(i2d_PUBKEY(key, nil))))
    guard !bytes.isEmpty else { return [] }
    bytes.withUnsafeMutableBufferPointer { buffer in
        var cursor: UnsafeMutablePointer<UInt8>? = buffer.baseAddress
        _ = i2d_PUBKEY(key, &cursor)
    }
    return bytes
}

func readPrivateKey(_ pem: UnsafeRawBufferPointer) -> OpaquePointer? {
    guard let bio = BIO_new_mem_buf(pem.baseAddress, Int32(pem.count)) else { return nil }
    defer {
        BIO_free(bio)
        ERR_clear_error()
    }
    return PEM_read_bio_PrivateKey(bio, nil, refusePassphrase, nil)
}

/// A passphrase callback that supplies none. Without it, OpenSSL would prompt on the terminal.
private let refusePassphrase:
    @convention(c) (UnsafeMutablePointer<CChar>?, Int32, Int32, UnsafeMutableRawPointer?) -> Int32 =
        { _, _, _, _ in 0 }

private func isP256(_ key: OpaquePointer) -> Bool {
    var name = [CChar](repeating: 0, count: 64)
    var length = 0
    guard EVP_PKEY_get_group_name(key, &name, name.count, &length) == 1 else { return false }
    return String(decoding: name[0..<length].map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self) == "prime256v1"
}

private func pem(_ write: (OpaquePointer) -> Int32) -> [UInt8] {
    guard let bio = BIO_new(BIO_s_mem()) else { return [] }
    defer { BIO_free(bio) }
    guard write(bio) == 1 else { return [] }
    var bytes = [UInt8](repeating: 0, count: 4096)
    let count = BIO_read(bio, &bytes, Int32(bytes.count))
    return count > 0 ? Array(bytes[0..<Int(count)]) : []
}
