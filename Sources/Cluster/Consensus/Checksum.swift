/// CRC-32C (Castagnoli, reflected polynomial 0x82F63B78), used to detect rows corrupted on disk.
enum Checksum {
    /// Slicing-by-8 tables: table n gives the contribution of a byte that is followed by n more.
    private static let tables: [UInt32] = {
        var tables = [UInt32](repeating: 0, count: 8 * 256)
        for index in 0..<256 {
            var value = UInt32(index)
            for _ in 0..<8 { value = value & 1 == 1 ? value >> 1 ^ 0x82f6_3b78 : value >> 1 }
            tables[index] = value
        }
        for index in 256..<8 * 256 {
            let value = tables[index - 256]
            tables[index] = value >> 8 ^ tables[Int(value & 0xff)]
        }
        return tables
    }()

    /// The checksum of the concatenation of two byte strings.
    static func crc32c(_ first: [UInt8], _ second: ArraySlice<UInt8> = []) -> UInt32 {
        ~update(update(.max, first[...]), second)
    }

    private static func update(_ start: UInt32, _ bytes: ArraySlice<UInt8>) -> UInt32 {
        tables.withUnsafeBufferPointer { tables in
            bytes.withUnsafeBytes { bytes in
                var value = start
                var place = 0
                while place + 8 <= bytes.count {
                    let word = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: place, as: UInt64.self))
                    var rest = word ^ UInt64(value)
                    value = 0
                    for table in (0..<8).reversed() {
                        value ^= tables[table << 8 | Int(rest & 0xff)]
                        rest >>= 8
                    }
                    place += 8
                }
                while place < bytes.count {
                    value = tables[Int(UInt8(truncatingIfNeeded: value) ^ bytes[place])] ^ value >> 8
                    place += 1
                }
                return value
            }
        }
    }
}
