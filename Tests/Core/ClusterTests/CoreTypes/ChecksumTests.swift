import CarillonCoreTypes
import Testing

/// Stored rows end with this checksum, so its values must never change.
@Suite struct ChecksumTests {
    @Test func givesTheCheckValueOfCRC32C() {
        #expect(Checksum.crc32c(Array("123456789".utf8)) == 0xe306_9283)
    }

    /// The bytes and their checksum are from RFC 3720, B.4. The cuts cover the loops over 16, 4 and single bytes.
    @Test func doesNotDependOnWhereTheKeyEnds() {
        let bytes = Array(UInt8(0)..<32)
        for cut in 0...32 { #expect(Checksum.crc32c(Array(bytes[..<cut]), bytes[cut...]) == 0x46dd_794e) }
    }
}
