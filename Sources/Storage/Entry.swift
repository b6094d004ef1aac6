/// One change in its on-disk form. It is a view and does not own its bytes.
///
/// Little-endian: checksum of the rest of the head and of the key (4), checksum of the value (4), length of the key
/// (4), length of the value (4; all ones: the key is removed), kind (1), key, value. There are two checksums because a
/// corrupt value loses one known key, whereas with a corrupt head the lost key is unknown.
struct Entry {
    private static let kindOffset = 16
    private static let removal = UInt32.max

    /// The whole encoded entry.
    let bytes: UnsafeRawBufferPointer
    /// Kind and key.
    let name: UnsafeRawBufferPointer
    /// Nil: the key is removed.
    let value: UnsafeRawBufferPointer?

    var kind: UInt8 { name[0] }
    var key: UnsafeRawBufferPointer { UnsafeRawBufferPointer(rebasing: name[1...]) }
    /// Whether the value is as it was written.
    var isWhole: Bool { value.map { Self.checksum($0) == Self.word(bytes, 4) } ?? true }

    /// Reads the entry that `rest` begins with; nil when its head is spoilt.
    private init?(_ rest: UnsafeRawBufferPointer) {
        guard rest.count > Self.kindOffset else { return nil }
        let valueLength = Self.word(rest, 12)
        let keyEnd = Self.kindOffset + 1 + Int(Self.word(rest, 8))
        let end = keyEnd + (valueLength == Self.removal ? 0 : Int(valueLength))
        guard end <= rest.count, Self.checksum(.init(rebasing: rest[4..<keyEnd])) == Self.word(rest, 0) else {
            return nil
        }
        bytes = UnsafeRawBufferPointer(rebasing: rest[..<end])
        name = UnsafeRawBufferPointer(rebasing: rest[Self.kindOffset..<keyEnd])
        value = valueLength == Self.removal ? nil : UnsafeRawBufferPointer(rebasing: rest[keyEnd..<end])
    }

    /// The entries of a batch in the order in which they were written; nil when a head is spoilt.
    static func all(in batch: UnsafeRawBufferPointer) -> [Entry]? {
        var entries: [Entry] = []
        var offset = 0
        while offset < batch.count {
            guard let entry = Entry(UnsafeRawBufferPointer(rebasing: batch[offset...])) else { return nil }
            entries.append(entry)
            offset += entry.bytes.count
        }
        return entries
    }

    /// Writes a change behind the others of a batch.
    static func append(_ write: RawWrite, to batch: inout [UInt8]) {
        let start = batch.count
        let head: (UInt32, UInt32, UInt32, UInt32) = (
            0, (write.value?.withUnsafeBytes(checksum) ?? 0).littleEndian, UInt32(write.key.count).littleEndian,
            (write.value.map { UInt32($0.count) } ?? removal).littleEndian
        )
        withUnsafeBytes(of: head) { batch.append(contentsOf: $0) }
        batch.append(write.kind)
        batch.append(contentsOf: write.key)
        batch.withUnsafeMutableBytes { bytes in
            let sum = checksum(UnsafeRawBufferPointer(rebasing: bytes[(start + 4)...]))
            bytes.storeBytes(of: sum.littleEndian, toByteOffset: start, as: UInt32.self)
        }
        if let value = write.value { batch.append(contentsOf: value) }
    }

    private static func word(_ bytes: UnsafeRawBufferPointer, _ offset: Int) -> UInt32 {
        UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self))
    }

    /// Detects disk corruption, not tampering. Each step is invertible, so a change to one word always changes the sum
    /// before it is truncated to 32 bits. This is part of the disk format: never change it.
    private static func checksum(_ bytes: UnsafeRawBufferPointer) -> UInt32 {
        var sum = ~UInt64(bytes.count)
        func mix(_ word: UInt64) {
            sum = (sum ^ word) &* 0x9e37_79b9_7f4a_7c15
            sum ^= sum >> 32
        }
        var offset = 0
        while offset + 8 <= bytes.count {
            mix(UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)))
            offset += 8
        }
        mix(bytes[offset...].reduce(0) { $0 << 8 | UInt64($1) })
        return UInt32(truncatingIfNeeded: sum)
    }
}
