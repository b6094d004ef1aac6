/// A fingerprint of everything that happened: two runs of a seed must have the same.
struct TraceHash: Sendable {
    private(set) var value: UInt64 = 0xCBF2_9CE4_8422_2325

    mutating func mix(_ word: UInt64) {
        value = (value ^ word) &* 0x100_0000_01B3
        value ^= value >> 29
    }

    mutating func mix(_ number: Int64) { mix(UInt64(bitPattern: number)) }

    mutating func mix(_ number: Int) { mix(UInt64(bitPattern: Int64(number))) }

    /// Mixes in each part with its length, eight bytes at a time.
    mutating func mix(parts: [[UInt8]]) {
        for part in parts {
            mix(part.count)
            part.withUnsafeBytes { bytes in
                var offset: Int = 0
                while offset < bytes.count {
                    let isWord: Bool = offset + 8 <= bytes.count
                    mix(isWord ? bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self) : UInt64(bytes[offset]))
                    offset += isWord ? 8 : 1
                }
            }
        }
    }

    mutating func mix(_ bytes: some Sequence<UInt8>) {
        for byte in bytes { value = (value ^ UInt64(byte)) &* 0x100_0000_01B3 }
    }
}
