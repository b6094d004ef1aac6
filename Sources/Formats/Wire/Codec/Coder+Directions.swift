/// The methods that only read or only write. `field`, `bytes` and the others that do both are built on them.
extension Coder {
    // MARK: Reading

    /// Reads a big-endian integer. Returns 0 if this or an earlier read has failed (see `problem`).
    @inlinable
    public mutating func read<Number: FixedWidthInteger & BitwiseCopyable>() -> Number {
        var value = Number.zero
        field(&value)
        return value
    }

    /// Reads length-prefixed bytes. Returns an empty array if this or an earlier read has failed (see `problem`).
    public mutating func readBytes(limit: Int, prefix: Prefix = .twoBytes) -> [UInt8] {
        readCopy(readCount(prefix, limit: limit, smallest: 1))
    }

    mutating func readText(limit: Int) -> String {
        let bytes = readRaw(readCount(.twoBytes, limit: limit, smallest: 1))
        if bytes.isUTF8 { return String(decoding: bytes, as: UTF8.self) }
        refuse(.badText)
        return ""
    }

    /// Reads the element count of a list. The read fails if the count exceeds `limit`, or if that many elements of
    /// `smallest` bytes cannot fit in the remaining input. Returns 0 if this or an earlier read has failed.
    public mutating func readCount(_ prefix: Prefix, limit: Int, smallest: Int) -> Int {
        let count =
            switch prefix {
            case .oneByte: Int(read() as UInt8)
            case .twoBytes: Int(read() as UInt16)
            case .fourBytes: Int(read() as UInt32)
            }
        if count > limit { refuse(.tooLong) } else if count * smallest > remaining { refuse(.short) }
        return problem == nil ? count : 0
    }

    mutating func readCopy(_ count: Int) -> [UInt8] { [UInt8](readRaw(count)) }

    /// Concatenates two ranges of the bytes that have been read.
    func copy(_ first: Range<Int>, _ second: Range<Int>) -> [UInt8] {
        [UInt8](
            joining: UnsafeRawBufferPointer(rebasing: memory[first]), UnsafeRawBufferPointer(rebasing: memory[second]))
    }

    private mutating func readRaw(_ count: Int) -> UnsafeRawBufferPointer {
        guard let offset = advance(count) else { return UnsafeRawBufferPointer(start: nil, count: 0) }
        return UnsafeRawBufferPointer(rebasing: memory[offset..<offset + count])
    }

    // MARK: Writing

    /// Writes an integer in the size of its type.
    @inlinable
    public mutating func write<Number: FixedWidthInteger & BitwiseCopyable>(_ value: Number) {
        var value = value
        field(&value)
    }

    /// Writes bytes without a count.
    public mutating func write(_ bytes: UnsafeRawBufferPointer) { writeRaw(bytes, count: bytes.count) }

    /// Writes the range `part` of `bytes`, without a length prefix.
    public mutating func write(_ part: Range<Int>, of bytes: [UInt8]) {
        bytes.withUnsafeBytes { write(UnsafeRawBufferPointer(rebasing: $0[part])) }
    }

    /// Writes length-prefixed bytes.
    mutating func writeBytes(_ value: [UInt8], prefix: Prefix = .twoBytes) {
        value.withUnsafeBytes { writeRaw($0, count: writeCount($0.count, prefix)) }
    }

    mutating func writeText(_ value: String) {
        var value = value
        value.withUTF8 { writeRaw(UnsafeRawBufferPointer($0), count: writeCount($0.count, .twoBytes)) }
    }

    /// Writes a count, clamped to what the prefix can hold, and returns what it wrote.
    @discardableResult
    public mutating func writeCount(_ count: Int, _ prefix: Prefix) -> Int {
        switch prefix {
        case .oneByte: writeCount(UInt8(clamping: count))
        case .twoBytes: writeCount(UInt16(clamping: count))
        case .fourBytes: writeCount(UInt32(clamping: count))
        }
    }

    private mutating func writeCount(_ count: some FixedWidthInteger & BitwiseCopyable) -> Int {
        write(count)
        return Int(count)
    }

    mutating func writeRaw(_ bytes: UnsafeRawBufferPointer, count: Int) {
        precondition(!isReading, "a reader's memory must not be changed")
        guard let offset = advance(count) else { return }
        UnsafeMutableRawBufferPointer(rebasing: memory[offset...])
            .copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes[..<count]))
    }
}
