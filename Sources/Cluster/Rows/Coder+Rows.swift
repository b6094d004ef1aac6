import Delivery
import Wire

/// The fields that only stored rows have, and their checksums.
extension Coder {
    private static let checksumBytes = 4

    /// Milliseconds since 1970. They are clamped when read, so that arithmetic on them cannot overflow.
    mutating func time(_ milliseconds: inout Int64) {
        field(&milliseconds)
        if isReading { milliseconds = Moment.bounded(milliseconds: milliseconds) }
    }

    /// Why a token is in quarantine; 0 if it is not.
    mutating func fault(_ fault: inout TokenFault?) {
        var byte = fault?.rawValue ?? 0
        field(&byte)
        fault = TokenFault(rawValue: byte)
        require(byte == 0 || fault != nil)
    }

    /// Bytes behind their count, of which there are mostly none. Writing nil for those spares the work with an array.
    @inline(__always) mutating func bytes(orNil value: inout [UInt8]?, limit: Int) {
        if isReading || value != nil { value = coded(value ?? [], limit: limit) } else { write(0 as UInt16) }
    }

    /// Text whose invalid UTF-8 is repaired when read, rather than refused.
    mutating func lenientText(_ value: inout String, limit: Int) {
        guard isReading else { return text(&value, limit: limit) }
        value = String(decoding: readBytes(limit: limit), as: UTF8.self)
    }

    // MARK: Checksums

    /// The bytes of `fields`, followed by a checksum over the row's key and those bytes.
    static func encode(sealedWith key: [UInt8], capacity: Int = 0, _ fields: (inout Coder) -> Void) -> [UInt8] {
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

    /// Reads `fields` from the bytes before the checksum. Returns false if they or the checksum are wrong.
    static func decode(_ bytes: [UInt8], sealedWith key: [UInt8], _ fields: (inout Coder) -> Void) -> Bool {
        guard bytes.count > checksumBytes else { return false }
        let body = bytes.dropLast(checksumBytes)
        let checksum = bytes.suffix(checksumBytes).reduce(0) { $0 << 8 | UInt32($1) }
        return checksum == Checksum.crc32c(key, body) && decode(part: body, fields)
    }
}
