extension [UInt8] {
    /// The most bytes that `withUnsafeTemporaryAllocation` takes from the stack.
    static var stackBytesMax: Int { 1_024 }

    /// Creates an array from the bytes that `fill` writes. `fill` returns their number, which is at most `capacity`.
    ///
    /// Short arrays are written on the stack and copied. That is faster than `init(unsafeUninitializedCapacity:)`,
    /// which looks up its type's metadata on every call, and it leaves no capacity unused.
    init(atMost capacity: Int, fill: (UnsafeMutableRawBufferPointer) -> Int) {
        guard capacity <= Self.stackBytesMax else {
            self.init(unsafeUninitializedCapacity: capacity) { $1 = fill(UnsafeMutableRawBufferPointer($0)) }
            return
        }
        self = withUnsafeTemporaryAllocation(byteCount: Self.stackBytesMax, alignment: 1) { memory in
            [UInt8](UnsafeRawBufferPointer(rebasing: memory[..<fill(memory)]))
        }
    }

    /// Creates an array with the bytes of `first` followed by those of `second`.
    init(joining first: UnsafeRawBufferPointer, _ second: UnsafeRawBufferPointer) {
        self.init(repeating: 0, count: first.count + second.count)
        withUnsafeMutableBytes { memory in
            memory.copyMemory(from: first)
            UnsafeMutableRawBufferPointer(rebasing: memory[first.count...]).copyMemory(from: second)
        }
    }
}

extension UnsafeRawBufferPointer {
    /// Whether both buffers hold the same bytes. It compares eight at a time, and so is faster than `elementsEqual`.
    package func hasSameBytes(as other: Self) -> Bool {
        guard count == other.count else { return false }
        let whole = count & ~7
        return stride(from: 0, to: whole, by: 8).allSatisfy {
            loadUnaligned(fromByteOffset: $0, as: UInt64.self)
                == other.loadUnaligned(fromByteOffset: $0, as: UInt64.self)
        } && (whole..<count).allSatisfy { self[$0] == other[$0] }
    }
}

extension Collection<UInt8> {
    /// Whether the bytes are valid UTF-8. ASCII bypasses the standard library's check, which is not specialized and so
    /// is slow.
    @inline(__always) var isUTF8: Bool { allSatisfy { $0 < 0x80 } || String(validating: self, as: UTF8.self) != nil }
}
