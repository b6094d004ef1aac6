internal import COpenSSL
package import Codes
internal import Loops

/// Adds every certificate of `source` to the trusted roots of `context`.
func trust(_ source: PEM, in context: OpaquePointer) throws(Fault) {
    let certificates = try readCertificates(source)
    defer { for certificate in certificates { X509_free(certificate) } }
    let store = SSL_CTX_get_cert_store(context)
    for certificate in certificates where X509_STORE_add_cert(store, certificate) != 1 {
        throw Fault(.tlsSettings, tlsErrorText(), at: source.place)
    }
}

/// Installs the certificate, its chain and its private key in an `SSL_CTX`, and checks that the key matches.
package func use(_ credentials: Credentials, in context: OpaquePointer) throws(Fault) {
    let chain = try readCertificates(credentials.certificate)
    guard SSL_CTX_use_certificate(context, chain[0]) == 1 else {
        for certificate in chain { X509_free(certificate) }
        throw Fault(.tlsSettings, tlsErrorText(), at: credentials.certificate.place)
    }
    X509_free(chain[0])
    for (index, intermediate) in chain.enumerated().dropFirst()
    where crl_ssl_ctx_add_extra_chain(context, intermediate) != 1 {
        for certificate in chain[index...] { X509_free(certificate) }
        throw Fault(.tlsSettings, tlsErrorText(), at: credentials.certificate.place)
    }
    let key = try withReader(credentials.key, .privateKey) { PEM_read_bio_PrivateKey($0, nil, refusePassword, nil) }
    guard let key else { throw Fault(.tlsSettings, "no private key: \(tlsErrorText())", at: credentials.key.place) }
    defer { EVP_PKEY_free(key) }
    guard SSL_CTX_use_PrivateKey(context, key) == 1, SSL_CTX_check_private_key(context) == 1 else {
        throw Fault(.tlsSettings, "the key does not match the certificate", at: credentials.key.place)
    }
}

private func readCertificates(_ source: PEM) throws(Fault) -> [OpaquePointer] {
    let certificates = try withReader(source, .certificates) { reader in
        var certificates: [OpaquePointer] = []
        while let next = PEM_read_bio_X509(reader, nil, refusePassword, nil) { certificates.append(next) }
        return certificates
    }
    guard !certificates.isEmpty else { throw Fault(.tlsSettings, "no certificate in PEM form", at: source.place) }
    // OpenSSL has queued an error for reaching the end of the PEM text, which is expected here.
    ERR_clear_error()
    return certificates
}

private func withReader<Result>(
    _ source: PEM, _ content: PEMContent, _ body: (OpaquePointer?) -> Result
) throws(Fault) -> Result {
    ERR_clear_error()
    let pem: [UInt8] = try content.normalized(bytes(of: source), code: .tlsSettings, at: source.place)
    return pem.withUnsafeBytes { raw in
        let reader = BIO_new_mem_buf(raw.baseAddress, Int32(raw.count))
        defer { BIO_free(reader) }
        return body(reader)
    }
}

private func bytes(of source: PEM) throws(Fault) -> [UInt8] {
    switch source {
    case .bytes(let bytes): return bytes
    case .file(let path):
        let file = try FileContents(path, bytesMax: 16 << 20, code: .tlsSettings)
        guard !file.isTruncated else { throw Fault(.tlsSettings, "the file exceeds 16 MiB", at: path) }
        return file.bytes
    }
}

/// A password callback that always fails. Without one, OpenSSL would prompt on the terminal for an encrypted key.
package func refusePassword(
    _ buffer: UnsafeMutablePointer<CChar>?, _ size: Int32, _ writing: Int32, _ argument: UnsafeMutableRawPointer?
) -> Int32 { -1 }
