internal import COpenSSL

/// Compares secrets of equal length in constant time, so that timing does not reveal where they differ.
func isEqualInConstantTime(_ left: [UInt8], _ right: [UInt8]) -> Bool {
    left.count == right.count && CRYPTO_memcmp(left, right, left.count) == 0
}
