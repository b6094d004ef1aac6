/// The kinds of fields. Each method reads into its argument or writes it, as the coder's direction says.
extension Coder {
    /// The size of the count in front of bytes or a list. A value too long for its prefix is cut when it is written.
    public enum Prefix: Sendable {
        case oneByte, twoBytes, fourBytes
    }

    // MARK: Numbers

    /// An integer, big-endian, in the size of its type.
    @inlinable @inline(__always)
    public mutating func field<Number: FixedWidthInteger & BitwiseCopyable>(_ value: inout Number) {
        guard let offset = advance(MemoryLayout<Number>.size) else { return }
        if isReading {
            value = Number(bigEndian: memory.loadUnaligned(fromByteOffset: offset, as: Number.self))
        } else {
            memory.storeBytes(of: value.bigEndian, toByteOffset: offset, as: Number.self)
        }
    }

    /// A little-endian integer, as the store's entries use it.
    @inlinable @inline(__always)
    public mutating func littleEndian(_ value: inout UInt32) { value = coded(value.byteSwapped).byteSwapped }

    /// One byte that is 0 or 1.
    @inlinable
    public mutating func field(_ value: inout Bool) {
        var byte: UInt8 = value ? 1 : 0
        field(&byte)
        if byte > 1 { refuse() }
        value = byte == 1
    }

    /// One byte that names a case.
    @inlinable
    public mutating func choice<Choice: RawRepresentable<UInt8>>(_ value: inout Choice) {
        guard isReading else { return write(value.rawValue) }
        if let choice = Choice(rawValue: read()) { value = choice } else { refuse() }
    }

    /// One byte for the version of a layout. Any other than `current` is refused.
    public mutating func version(_ current: UInt8) {
        var version = current
        field(&version)
        require(version == current)
    }

    /// A variable-length integer (LEB128) of up to ten bytes. Each byte has seven bits, the lowest first, and its top
    /// bit says that more follow.
    @inlinable
    public mutating func scaled(_ value: inout UInt64) {
        guard isReading else {
            var rest = value
            while rest > 0x7f {
                write(UInt8(truncatingIfNeeded: rest) | 0x80)
                rest >>= 7
            }
            return write(UInt8(truncatingIfNeeded: rest))
        }
        value = 0
        for shift in stride(from: 0 as UInt64, to: 64, by: 7) {
            let byte: UInt8 = read()
            require(shift < 63 || byte <= 1)
            value |= UInt64(byte & 0x7f) << shift
            if byte < 0x80 { return }
        }
    }

    // MARK: Bytes and text

    /// Length-prefixed bytes.
    public mutating func bytes(_ value: inout [UInt8], limit: Int, prefix: Prefix = .twoBytes) {
        if isReading { value = readBytes(limit: limit, prefix: prefix) } else { writeBytes(value, prefix: prefix) }
    }

    /// Length-prefixed bytes that are not copied when reading. This writes `value`, or skips the field when reading. It
    /// returns the range of the bytes, so that the caller can refer to them in the whole buffer.
    public mutating func place(of value: UnsafeRawBufferPointer, limit: Int, prefix: Prefix = .twoBytes) -> Range<Int> {
        let count = coded(count: value.count, limit: limit, smallest: 1, prefix: prefix)
        if isReading { _ = advance(count) } else { writeRaw(value, count: count) }
        return position - count..<position
    }

    /// Valid UTF-8 with a two-byte length prefix.
    public mutating func text(_ value: inout String, limit: Int) {
        if isReading { value = readText(limit: limit) } else { writeText(value) }
    }

    /// All bytes up to the end, without a count.
    public mutating func rest(_ value: inout [UInt8]) {
        if isReading { value = readCopy(remaining) } else { value.withUnsafeBytes { writeRaw($0, count: $0.count) } }
    }

    // MARK: Optionals and lists

    /// A flag, followed by the value if there is one.
    @inlinable
    public mutating func optional<Value>(
        _ value: inout Value?, blank: Value, _ fields: (inout Value, inout Coder) -> Void
    ) {
        var isPresent = value != nil
        field(&isPresent)
        var present = value ?? blank
        if isPresent { fields(&present, &self) }
        if isReading { value = isPresent ? present : nil }
    }

    /// A flag, followed by the number if there is one.
    public mutating func optional(_ value: inout Int64?) { optional(&value, blank: 0) { $1.field(&$0) } }

    /// A count, followed by the elements. No element takes fewer than `smallest` bytes, so a false count is refused
    /// before memory is reserved for it.
    @inlinable
    public mutating func list<Element>(
        _ elements: inout [Element], limit: Int, smallest: Int, prefix: Prefix = .twoBytes, blank: Element,
        _ fields: (inout Element, inout Coder) -> Void
    ) {
        guard isReading else {
            // Each element is copied out, because changing it in place would copy a shared array.
            for index in 0..<writeCount(elements.count, prefix) {
                var element = elements[index]
                fields(&element, &self)
            }
            return
        }
        let count = readCount(prefix, limit: limit, smallest: smallest)
        elements = []
        if count > 0 { elements.reserveCapacity(count) }
        while elements.count < count {
            var element = blank
            fields(&element, &self)
            guard problem == nil else { return }
            elements.append(element)
        }
    }
}
