/// The 64-bit FNV-1a hash. It is the same in every process and release, and it is not cryptographically secure.
public enum FNV1a {
    /// The hash of no bytes.
    @inlinable public static var offsetBasis: UInt64 { 0xCBF2_9CE4_8422_2325 }

    /// Hashes `bytes`. Pass an earlier result as `start` to continue that hash.
    @inlinable public static func hash(_ bytes: some Sequence<UInt8>, from start: UInt64 = offsetBasis) -> UInt64 {
        var hash = start
        for byte in bytes { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        return hash
    }
}
