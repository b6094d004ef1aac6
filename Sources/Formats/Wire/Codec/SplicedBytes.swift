/// Immutable bytes, of which one range may be borrowed from another array. That array is then kept alive.
///
/// Two stored rows that contain the same long token then hold it in memory once. Readers see contiguous bytes either
/// way. The value is as small as an array, and its heap allocation has a header of the same size as an array's.
public struct SplicedBytes: Hashable, Sendable {
    @usableFromInline struct Splice {
        let lender: [UInt8]
        /// The offset of the borrowed bytes in `lender`. `target` is their offset in the `SplicedBytes` value.
        let source: UInt16
        let target: UInt16
        let borrowedCount: UInt16
        let ownCount: UInt16
    }

    @usableFromInline enum Form: @unchecked Sendable {  // the buffer is never changed after init
        case whole([UInt8])
        /// Some bytes are borrowed. The buffer's header says which, and its elements are the bytes before and after
        /// them.
        case spliced(ManagedBuffer<Splice, UInt8>)
    }

    @usableFromInline let form: Form

    /// Takes an array as it is.
    @inlinable public init(_ bytes: [UInt8]) { form = .whole(bytes) }

    private init(form: Form) { self.form = form }

    /// The number of bytes.
    @inlinable public var count: Int {
        switch form {
        case .whole(let bytes): bytes.count
        case .spliced(let buffer): Self.count(of: buffer)
        }
    }

    /// The bytes as an array. This makes a copy if some of them are borrowed.
    @inlinable public var array: [UInt8] {
        switch form {
        case .whole(let bytes): bytes
        case .spliced(let buffer): Self.withJoined(buffer) { [UInt8]($0) }
        }
    }

    /// Calls `body` with the bytes. If some are borrowed, all are first copied into temporary memory.
    @inlinable public func withUnsafeBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        switch form {
        case .whole(let bytes): bytes.withUnsafeBytes(body)
        case .spliced(let buffer): Self.withJoined(buffer, body)
        }
    }

    /// Returns an equal value that borrows the range `run` of `lender` instead of storing its own copy of those bytes
    /// at offset `target`. Nil if the bytes there differ, or if this value or `lender` exceeds 65,535 bytes.
    package func borrowing(_ run: Range<Int>, of lender: [UInt8], at target: Int) -> SplicedBytes? {
        withUnsafeBytes { (bytes: UnsafeRawBufferPointer) -> SplicedBytes? in
            let end: Int = target + run.count
            guard end <= bytes.count, max(bytes.count, lender.count) <= UInt16.max else { return nil }
            let copy = UnsafeRawBufferPointer(rebasing: bytes[target..<end])
            guard lender.withUnsafeBytes({ copy.hasSameBytes(as: UnsafeRawBufferPointer(rebasing: $0[run])) }) else {
                return nil
            }
            let ownCount: Int = bytes.count - run.count
            let buffer: ManagedBuffer<Splice, UInt8> = .create(minimumCapacity: ownCount) { _ in
                Splice(
                    lender: lender, source: UInt16(run.lowerBound), target: UInt16(target),
                    borrowedCount: UInt16(run.count), ownCount: UInt16(ownCount))
            }
            buffer.withUnsafeMutablePointerToElements { elements in
                let own = UnsafeMutableRawBufferPointer(start: elements, count: ownCount)
                Self.copy(0..<target, of: bytes, to: own, at: 0)
                Self.copy(end..<bytes.count, of: bytes, to: own, at: target)
            }
            return SplicedBytes(form: .spliced(buffer))
        }
    }

    /// Whether this value borrows from the very storage of `lender`, not merely from an equal array.
    package func borrows(from lender: [UInt8]) -> Bool {
        guard case .spliced(let buffer) = form else { return false }
        return buffer.header.lender.withUnsafeBytes { own in
            lender.withUnsafeBytes { own.baseAddress == $0.baseAddress }
        }
    }

    /// Whether both values have the very same storage, so that they need not be compared.
    @inlinable package func isShared(with other: SplicedBytes) -> Bool {
        switch (form, other.form) {
        case (.whole(let own), .whole(let theirs)):
            own.withUnsafeBytes { own in theirs.withUnsafeBytes { own.baseAddress == $0.baseAddress } }
        case (.spliced(let own), .spliced(let theirs)): own === theirs
        default: false
        }
    }

    /// Compares the contents, whether or not they are spliced.
    public static func == (left: Self, right: Self) -> Bool {
        left.withUnsafeBytes { own in right.withUnsafeBytes { own.hasSameBytes(as: $0) } }
    }

    /// Hashes the contents, whether or not they are spliced.
    public func hash(into hasher: inout Hasher) {
        hasher.combine(count)
        withUnsafeBytes { hasher.combine(bytes: $0) }
    }

    @usableFromInline static func count(of buffer: ManagedBuffer<Splice, UInt8>) -> Int {
        Int(buffer.header.ownCount) + Int(buffer.header.borrowedCount)
    }

    /// Joins the own and borrowed bytes in temporary memory, and calls `body` with them. It is never inlined, so that
    /// callers stay small for the common case of unspliced bytes.
    @usableFromInline @inline(never) static func withJoined<Result>(
        _ buffer: ManagedBuffer<Splice, UInt8>, _ body: (UnsafeRawBufferPointer) -> Result
    ) -> Result {
        withUnsafeTemporaryAllocation(byteCount: count(of: buffer), alignment: 1) { joined in
            buffer.withUnsafeMutablePointers { splice, elements in
                let own: UnsafeRawBufferPointer = .init(start: elements, count: Int(splice.pointee.ownCount))
                let source = Int(splice.pointee.source)
                let target = Int(splice.pointee.target)
                let count = Int(splice.pointee.borrowedCount)
                copy(0..<target, of: own, to: joined, at: 0)
                splice.pointee.lender.withUnsafeBytes { copy(source..<source + count, of: $0, to: joined, at: target) }
                copy(target..<own.count, of: own, to: joined, at: target + count)
            }
            return body(UnsafeRawBufferPointer(joined))
        }
    }

    private static func copy(
        _ run: Range<Int>, of bytes: UnsafeRawBufferPointer, to memory: UnsafeMutableRawBufferPointer, at start: Int
    ) {
        UnsafeMutableRawBufferPointer(rebasing: memory[start...])
            .copyMemory(from: UnsafeRawBufferPointer(rebasing: bytes[run]))
    }
}
