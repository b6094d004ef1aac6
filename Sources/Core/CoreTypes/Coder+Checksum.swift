package import Wire

/// Encodes and decodes stored values that end with a checksum.
extension Coder {
    private static let checksumBytes = 4

    /// The bytes of `fields`, followed by a checksum over the row's key and those bytes.
    package static func encode(sealedWith key: [UInt8], capacity: Int = 0, _ fields: (inout Coder) -> Void) -> [UInt8] {
        var bytes = encode(capacity: capacity + checksumBytes) { coder in
            fields(&coder)
            coder.write(0 as UInt32)
        }
        let checksum = Checksum.crc32c(key, bytes.dropLast(checksumBytes))
        bytes.withUnsafeMutableBytes {
            $0.storeBytes(of: checksum.bigEndian, toByteOffset: $0.count - checksumBytes, as: UInt32.self)
        }
        return bytes
    }

    /// Verifies the trailing checksum over `key` and the other bytes, and then decodes those bytes with `fields`.
    /// Returns false if the checksum is wrong or decoding fails.
    package static func decode(_ bytes: [UInt8], sealedWith key: [UInt8], _ fields: (inout Coder) -> Void) -> Bool {
        guard bytes.count > checksumBytes else { return false }
        let body = bytes.dropLast(checksumBytes)
        let checksum = bytes.suffix(checksumBytes).reduce(0) { $0 << 8 | UInt32($1) }
        return checksum == Checksum.crc32c(key, body) && decode(part: body, fields)
    }
}
