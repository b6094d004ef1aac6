internal import CLinux
internal import COpenSSL

extension HTTPServer.Identity {
    /// When the leaf certificate is valid, in milliseconds since 1970; nil if it cannot be read. The rest of the chain
    /// is ignored, because clients often build their own path to a root.
    func readValidity() -> ClosedRange<Int64>? {
        defer { ERR_clear_error() }
        let leaf = certificate.withUnsafeBytes { bytes in
            let reader = BIO_new_mem_buf(bytes.baseAddress, Int32(bytes.count))
            defer { BIO_free(reader) }
            return reader.flatMap { PEM_read_bio_X509($0, nil, { _, _, _, _ in -1 }, nil) }
        }
        guard let leaf else { return nil }
        defer { X509_free(leaf) }
        var from = tm()
        var until = tm()
        guard ASN1_TIME_to_tm(X509_get0_notBefore(leaf), &from) == 1,
            ASN1_TIME_to_tm(X509_get0_notAfter(leaf), &until) == 1
        else { return nil }
        let end = Int64(timegm(&until)) * 1000
        return min(Int64(timegm(&from)) * 1000, end)...end
    }
}
