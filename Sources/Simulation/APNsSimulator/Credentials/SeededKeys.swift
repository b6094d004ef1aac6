internal import COpenSSL
internal import Codes

/// Private keys that depend only on a seed, in PEM. OpenSSL's own generators take none.
enum SeededKeys {
    private static let exponent: UInt = 65_537
    private static let failure = Fault(.simulatorCredentials, "cannot derive a key")

    /// A P-256 key from 32 bytes.
    static func p256(seed: [UInt8]) throws(Fault) -> [UInt8] {
        // An ECPrivateKey (RFC 5915) without the public key. Less its top bit, the scalar is below the group's order.
        let head: [UInt8] = [0x30, 0x31, 0x02, 0x01, 0x01, 0x04, 0x20, seed[0] & 0x7F]
        let curve: [UInt8] = [0xA0, 0x0A, 0x06, 0x08, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x03, 0x01, 0x07]
        let encoded: [UInt8] = head + Array(seed[1..<32]) + curve
        return try pem(
            of: encoded.withUnsafeBufferPointer { bytes in
                var cursor: UnsafePointer<UInt8>? = bytes.baseAddress
                return d2i_PrivateKey(EVP_PKEY_EC, nil, &cursor, bytes.count)
            })
    }

    /// An RSA key of 2,048 bits from 256 bytes.
    static func rsa(seed: [UInt8]) throws(Fault) -> [UInt8] {
        guard let scratch = BN_CTX_new() else { throw failure }
        BN_CTX_start(scratch)
        defer { BN_CTX_free(scratch) }
        func number(_ compute: (OpaquePointer) -> Bool) throws(Fault) -> OpaquePointer {
            guard let result = BN_CTX_get(scratch), compute(result) else { throw failure }
            return result
        }
        let p: OpaquePointer = try number { findPrime($0, from: Array(seed[..<128]), scratch) }
        let q: OpaquePointer = try number { findPrime($0, from: Array(seed[128...]), scratch) }
        let e: OpaquePointer = try number { BN_set_word($0, exponent) == 1 }
        let belowP: OpaquePointer = try number { BN_sub($0, p, BN_value_one()) == 1 }
        let belowQ: OpaquePointer = try number { BN_sub($0, q, BN_value_one()) == 1 }
        let totient: OpaquePointer = try number { BN_mul($0, belowP, belowQ, scratch) == 1 }
        return try rsa([
            ("n", try number { BN_mul($0, p, q, scratch) == 1 }), ("e", e),
            ("d", try number { BN_mod_inverse($0, e, totient, scratch) != nil }),
            ("rsa-factor1", p), ("rsa-factor2", q),
            ("rsa-exponent1", try number { BN_mod_inverse($0, e, belowP, scratch) != nil }),
            ("rsa-exponent2", try number { BN_mod_inverse($0, e, belowQ, scratch) != nil }),
            ("rsa-coefficient1", try number { BN_mod_inverse($0, q, p, scratch) != nil }),
        ])
    }

    /// Sets `prime` to the first one from `seed` on that has full length and suits the exponent.
    private static func findPrime(_ prime: OpaquePointer, from seed: [UInt8], _ scratch: OpaquePointer) -> Bool {
        var start: [UInt8] = seed
        start[0] |= 0xC0
        start[start.count - 1] |= 1
        guard BN_bin2bn(start, Int32(start.count), prime) != nil else { return false }
        while BN_mod_word(prime, exponent) == 1 || BN_check_prime(prime, scratch, nil) == 0 {
            guard BN_add_word(prime, 2) == 1 else { return false }
        }
        return true
    }

    private static func rsa(_ numbers: [(name: StaticString, value: OpaquePointer)]) throws(Fault) -> [UInt8] {
        guard let builder = OSSL_PARAM_BLD_new() else { throw failure }
        defer { OSSL_PARAM_BLD_free(builder) }
        for (name, value) in numbers {
            let text: UnsafePointer<CChar> = UnsafeRawPointer(name.utf8Start).assumingMemoryBound(to: CChar.self)
            guard OSSL_PARAM_BLD_push_BN(builder, text, value) == 1 else { throw failure }
        }
        let parameters: UnsafeMutablePointer<OSSL_PARAM>? = OSSL_PARAM_BLD_to_param(builder)
        let context: OpaquePointer? = EVP_PKEY_CTX_new_from_name(nil, "RSA", nil)
        defer {
            OSSL_PARAM_free(parameters)
            EVP_PKEY_CTX_free(context)
        }
        var key: OpaquePointer?
        let pair: Int32 = OSSL_KEYMGMT_SELECT_PRIVATE_KEY | OSSL_KEYMGMT_SELECT_PUBLIC_KEY
        guard EVP_PKEY_fromdata_init(context) == 1, EVP_PKEY_fromdata(context, &key, pair, parameters) == 1 else {
            throw failure
        }
        return try pem(of: key)
    }

    /// Frees the key.
    private static func pem(of key: OpaquePointer?) throws(Fault) -> [UInt8] {
        guard let key else { throw failure }
        defer { EVP_PKEY_free(key) }
        return try SimulatorCredentials.written { PEM_write_bio_PKCS8PrivateKey($0, key, nil, nil, 0, nil, nil) }
    }
}
