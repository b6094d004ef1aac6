/// The methods that serve for both decoding and encoding. A reading coder fills in the `inout` argument, and a writing
/// coder writes it.
extension Coder {
    /// The size of the count in front of bytes or a list. A value too long for its prefix is cut when it is written.
    public enum Prefix: Sendable {
        case oneByte, twoBytes, fourBytes
    }

    // MARK: Numbers

    /// Reads or writes a big-endian integer in the size of its type.
    @inlinable @inline(__always)
    public mutating func field<Number: FixedWidthInteger & BitwiseCopyable>(_ value: inout Number) {
        guard let offset = advance(MemoryLayout<Number>.size) else { return }
        if isReading {
            value = Number(bigEndian: memory.loadUnaligned(fromByteOffset: offset, as: Number.self))
        } else {
            memory.storeBytes(of: value.bigEndian, toByteOffset: offset, as: Number.self)
        }
    }

    /// Reads or writes a little-endian 32-bit integer, as the store's entries use.
    @inlinable @inline(__always)
    public mutating func littleEndian(_ value: inout UInt32) { value = coded(value.byteSwapped).byteSwapped }

    /// Reads or writes a `Bool` as one byte. Reading fails unless the byte is 0 or 1.
    @inlinable
    public mutating func field(_ value: inout Bool) {
        var byte: UInt8 = value ? 1 : 0
        field(&byte)
        if byte > 1 { refuse() }
        value = byte == 1
    }

    /// Reads or writes an enum case as its one-byte raw value. Reading fails for an unknown value.
    @inlinable
    public mutating func choice<Choice: RawRepresentable<UInt8>>(_ value: inout Choice) {
        guard isReading else { return write(value.rawValue) }
        if let choice = Choice(rawValue: read()) { value = choice } else { refuse() }
    }

    /// Reads or writes a one-byte format version. Reading fails unless it equals `current`.
    public mutating func version(_ current: UInt8) {
        var version = current
        field(&version)
        require(version == current)
    }

    /// Reads or writes a variable-length integer (LEB128) of up to ten bytes. Each byte has seven bits, the lowest
    /// first, and its top bit says that more follow.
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

    /// Reads or writes length-prefixed bytes. Reading fails if there are more than `limit`.
    public mutating func bytes(_ value: inout [UInt8], limit: Int, prefix: Prefix = .twoBytes) {
        if isReading { value = readBytes(limit: limit, prefix: prefix) } else { writeBytes(value, prefix: prefix) }
    }

    /// Writes `value` as length-prefixed bytes or, when reading, skips such a field without copying it. Returns the
    /// range of the field's bytes in the coder's buffer.
    public mutating func place(of value: UnsafeRawBufferPointer, limit: Int, prefix: Prefix = .twoBytes) -> Range<Int> {
        let count = coded(count: value.count, limit: limit, smallest: 1, prefix: prefix)
        if isReading { _ = advance(count) } else { writeRaw(value, count: count) }
        return position - count..<position
    }

    /// Reads or writes a string as UTF-8 with a two-byte length prefix. Reading fails if it is invalid or exceeds
    /// `limit`.
    public mutating func text(_ value: inout String, limit: Int) {
        if isReading { value = readText(limit: limit) } else { writeText(value) }
    }

    /// Writes `value` without a length prefix, or reads all remaining bytes into it.
    public mutating func rest(_ value: inout [UInt8]) {
        if isReading { value = readCopy(remaining) } else { value.withUnsafeBytes { writeRaw($0, count: $0.count) } }
    }

    // MARK: Optionals and lists

    /// Reads or writes an optional: a presence byte, followed by the value's `fields` if it is present. Reading starts
    /// from `blank` and lets `fields` fill it in.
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

    /// Reads or writes an optional integer: a presence byte, followed by the number if it is present.
    public mutating func optional(_ value: inout Int64?) { optional(&value, blank: 0) { $1.field(&$0) } }

    /// Reads or writes a list: a count, followed by each element's `fields`. `smallest` is the minimum size of an
    /// element in bytes, by which an impossible count is refused before memory is reserved for it.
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
