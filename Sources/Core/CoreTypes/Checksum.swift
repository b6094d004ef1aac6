/// CRC-32C (Castagnoli, reflected polynomial 0x82F63B78), used to detect rows corrupted on disk.
package enum Checksum {
    /// Slicing-by-16 tables: table n gives the contribution of a byte that is followed by n more.
    private static let tables: [UInt32] = {
        var tables = [UInt32](repeating: 0, count: 16 * 256)
        for index in 0..<256 {
            var value = UInt32(index)
            for _ in 0..<8 { value = value & 1 == 1 ? value >> 1 ^ 0x82f6_3b78 : value >> 1 }
            tables[index] = value
        }
        for index in 256..<16 * 256 {
            let value = tables[index - 256]
            tables[index] = value >> 8 ^ tables[Int(value & 0xff)]
        }
        return tables
    }()

    /// The checksum of the concatenation of two byte strings.
    package static func crc32c(_ first: [UInt8], _ second: ArraySlice<UInt8> = []) -> UInt32 {
        ~update(update(.max, first[...]), second)
    }

    private static func update(_ start: UInt32, _ bytes: ArraySlice<UInt8>) -> UInt32 {
        tables.withUnsafeBufferPointer { tables in
            bytes.withUnsafeBytes { bytes in
                /// The contribution of a word's four bytes to the checksum, if `later` more bytes follow them.
                func sum(_ word: UInt32, later: Int) -> UInt32 {
                    let first =
                        tables[(later + 3) << 8 | Int(word & 0xff)] ^ tables[(later + 2) << 8 | Int(word >> 8 & 0xff)]
                    return first ^ tables[(later + 1) << 8 | Int(word >> 16 & 0xff)]
                        ^ tables[later << 8 | Int(word >> 24)]
                }
                func word(_ place: Int) -> UInt32 {
                    UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: place, as: UInt32.self))
                }
                var value = start
                var place = 0
                while place + 16 <= bytes.count {
                    // Only the first word depends on the previous iteration, so the CPU can look up the others early.
                    let rest = sum(word(place + 4), later: 8) ^ sum(word(place + 8), later: 4)
                    value = rest ^ sum(word(place + 12), later: 0) ^ sum(word(place) ^ value, later: 12)
                    place += 16
                }
                while place + 4 <= bytes.count {
                    value = sum(word(place) ^ value, later: 0)
                    place += 4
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
