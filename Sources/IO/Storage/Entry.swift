import Wire

/// One stored write or removal of a key, as encoded in a batch. It is a view and does not own its bytes.
///
/// It has a head, the kind (1 byte), the key and the value. There are two checksums because a corrupt value loses one
/// known key, whereas with a corrupt head the lost key is unknown.
struct Entry {
    private struct Head {
        static let byteCount = 16
        static let removal = UInt32.max

        /// The checksum of the rest of the head, the kind and the key.
        var nameSum: UInt32 = 0
        var valueSum: UInt32 = 0
        var keyBytes: UInt32 = 0
        /// The value's length in bytes, or `Head.removal` if the entry removes the key.
        var valueBytes: UInt32 = 0

        mutating func code(_ coder: inout Coder) {
            coder.littleEndian(&nameSum)
            coder.littleEndian(&valueSum)
            coder.littleEndian(&keyBytes)
            coder.littleEndian(&valueBytes)
        }

        mutating func write(to memory: UnsafeMutableRawBufferPointer) {
            var coder = Coder(writing: memory)
            code(&coder)
        }
    }

    private var head = Head()
    /// The whole encoded entry.
    let bytes: UnsafeRawBufferPointer
    /// The kind byte followed by the key, which together identify the row.
    let name: UnsafeRawBufferPointer
    /// The value, or nil if the entry removes the key.
    let value: UnsafeRawBufferPointer?

    var kind: UInt8 { name[0] }
    var key: UnsafeRawBufferPointer { UnsafeRawBufferPointer(rebasing: name[1...]) }
    /// Whether the value matches its checksum.
    var isWhole: Bool { value.map { Self.checksum($0) == head.valueSum } ?? true }

    /// Reads the entry at the start of `rest`. Returns nil if its head is corrupt.
    private init?(_ rest: UnsafeRawBufferPointer) {
        var coder = Coder(reading: rest)
        head.code(&coder)
        let keyEnd = Head.byteCount + 1 + Int(head.keyBytes)
        let end = keyEnd + (head.valueBytes == Head.removal ? 0 : Int(head.valueBytes))
        guard end <= rest.count, Self.nameSum(of: rest, keyEnd: keyEnd) == head.nameSum else { return nil }
        bytes = UnsafeRawBufferPointer(rebasing: rest[..<end])
        name = UnsafeRawBufferPointer(rebasing: rest[Head.byteCount..<keyEnd])
        value = head.valueBytes == Head.removal ? nil : UnsafeRawBufferPointer(rebasing: rest[keyEnd..<end])
    }

    /// Returns the entries of a batch in the order in which they were written, or nil if a head is corrupt.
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

    /// Encodes a change and appends it to a batch.
    static func append(_ write: RawWrite, to batch: inout [UInt8]) {
        let start = batch.count
        var head = Head(
            valueSum: write.value?.withUnsafeBytes(checksum) ?? 0, keyBytes: UInt32(write.key.count),
            valueBytes: write.value.map { UInt32($0.count) } ?? Head.removal)
        batch.append(contentsOf: repeatElement(0, count: Head.byteCount))
        batch.append(write.kind)
        write.key.withUnsafeBytes { batch += $0 }
        batch.withUnsafeMutableBytes { bytes in
            let entry = UnsafeMutableRawBufferPointer(rebasing: bytes[start...])
            // The head is written twice: first so that `nameSum` can cover its other fields, then with that sum.
            head.write(to: entry)
            head.nameSum = nameSum(of: UnsafeRawBufferPointer(entry), keyEnd: entry.count)
            head.write(to: entry)
        }
        write.value?.withUnsafeBytes { batch += $0 }
    }

    private static func nameSum(of entry: UnsafeRawBufferPointer, keyEnd: Int) -> UInt32 {
        checksum(UnsafeRawBufferPointer(rebasing: entry[4..<keyEnd]))
    }

    /// A 32-bit checksum that detects disk corruption, not tampering. Each step is invertible, so a change to one word
    /// always changes the sum before it is truncated. This is part of the disk format: never change it.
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
