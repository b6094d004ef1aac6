/// Reads stored rows in place.
extension [UInt8] {
    /// The range of the bytes that follow the two-byte length at `offset`.
    package func field(at offset: Int) -> Range<Int> {
        let length = Int(self[offset]) << 8 | Int(self[offset + 1])
        return offset + 2..<offset + 2 + length
    }
}
