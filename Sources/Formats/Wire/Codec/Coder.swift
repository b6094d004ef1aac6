/// Reads or writes the binary form of mesh messages and stored rows (Docs/Decisions/0013).
///
/// A type lists its fields once, in a method that serves both directions:
///
///     mutating func code(_ coder: inout Coder) {
///         coder.field(&term)
///         coder.require(term > 0)
///         coder.bytes(&payload, limit: 4096)
///     }
///
/// Reading fills in a blank value and never traps. The coder remembers the first problem and reads nothing after it, so
/// the remaining fields stay blank or zero and the caller discards the value. Writing checks nothing.
///
/// In a reader, `position` never exceeds `end`, and `memory` is never changed. After a problem, `end` equals
/// `position`, which is why later reads find nothing. In a writer, `position` is the size of all fields so far,
/// including those that did not fit into `memory`.
public struct Coder {
    /// Whether fields are filled from bytes, rather than written to them.
    public let isReading: Bool
    /// The first decoding error, or nil if there has been none. Once it is set, nothing more is read.
    public private(set) var problem: CodingProblem?
    /// Whether `nested` ignores unread trailing bytes instead of failing. It is set for input from a later protocol
    /// version, which may have appended fields.
    private let skipsRest: Bool
    /// The minor version of the mesh protocol whose fields are read or written.
    var meshMinor: UInt8 = MeshHeader.minor

    @usableFromInline let memory: UnsafeMutableRawBufferPointer
    /// The offset of the next field. A writer that runs out of memory goes on counting, so this may exceed `end`.
    @usableFromInline var position = 0
    @usableFromInline var end: Int

    /// Reads `bytes`, which must outlive the coder.
    public init(reading bytes: UnsafeRawBufferPointer, skipsRest: Bool = false) {
        isReading = true
        self.skipsRest = skipsRest
        memory = UnsafeMutableRawBufferPointer(mutating: bytes)
        end = bytes.count
    }

    /// Writes into `memory`, which must outlive the coder. What does not fit is left out.
    public init(writing memory: UnsafeMutableRawBufferPointer) {
        isReading = false
        skipsRest = false
        self.memory = memory
        end = memory.count
    }

    // MARK: Whole values

    /// Reads `fields` from `bytes`. Returns false if they are refused or bytes are left over.
    public static func decode(_ bytes: [UInt8], _ fields: (inout Coder) -> Void) -> Bool {
        problem(decoding: bytes, fields) == nil
    }

    /// Reads `fields` from a slice without copying it. Returns false if they are refused or bytes are left over.
    public static func decode(part bytes: ArraySlice<UInt8>, _ fields: (inout Coder) -> Void) -> Bool {
        bytes.withUnsafeBytes { problem(reading: $0, fields) } == nil
    }

    static func problem(decoding bytes: [UInt8], _ fields: (inout Coder) -> Void) -> CodingProblem? {
        bytes.withUnsafeBytes { problem(reading: $0, fields) }
    }

    private static func problem(reading bytes: UnsafeRawBufferPointer, _ fields: (inout Coder) -> Void)
        -> CodingProblem?
    {
        var coder = Coder(reading: bytes)
        fields(&coder)
        if coder.remaining > 0 { coder.refuse(.trailing) }
        return coder.problem
    }

    /// Returns the bytes that `fields` writes. If they exceed both 1 KiB and `capacity`, `fields` runs a second time
    /// with a larger buffer, so it must write the same both times.
    public static func encode(capacity: Int = 0, _ fields: (inout Coder) -> Void) -> [UInt8] {
        let capacity = max(capacity, [UInt8].stackBytesMax)
        var size = 0
        let bytes = [UInt8](atMost: capacity) { memory in
            size = encode(into: memory, fields)
            return size <= capacity ? size : 0
        }
        return size <= capacity ? bytes : encode(capacity: size, fields)
    }

    /// Writes `fields` as far as they fit into `memory`, and returns the size of all of them.
    static func encode(into memory: UnsafeMutableRawBufferPointer, _ fields: (inout Coder) -> Void) -> Int {
        var coder = Coder(writing: memory)
        fields(&coder)
        return coder.position
    }

    /// How many bytes `fields` take.
    static func size(of fields: (inout Coder) -> Void) -> Int {
        encode(into: UnsafeMutableRawBufferPointer(start: nil, count: 0), fields)
    }

    // MARK: Refusing

    /// Makes decoding fail with `problem`, unless it has failed already. Does nothing when writing.
    public mutating func refuse(_ problem: CodingProblem = .outOfRange) {
        guard isReading, self.problem == nil else { return }
        self.problem = problem
        end = position
    }

    /// Makes decoding fail unless `condition` holds. It is not evaluated when writing, or after an earlier failure.
    @inlinable
    public mutating func require(_ condition: @autoclosure () -> Bool) {
        if isReading, problem == nil, !condition() { refuse() }
    }

    // MARK: Position

    /// How many bytes have been read or written.
    @inlinable public var offset: Int { position }

    @inlinable package var remaining: Int { end - position }

    /// Steps over `count` bytes and returns their offset. Nil if they lie beyond the end, which makes decoding fail.
    @inlinable @inline(__always)
    mutating func advance(_ count: Int) -> Int? {
        let start = position
        let fits = count <= remaining
        if fits || !isReading { position += count } else { refuse(.short) }
        return fits ? start : nil
    }

    /// Ignores the bytes that have not been read.
    public mutating func skipRest() {
        if isReading { position = end }
    }

    /// Steps over fields that have a four-byte length prefix, and returns a reader for them, whose problems do not stop
    /// this one. Nil if they lie beyond the end.
    mutating func readSection() -> Coder? {
        let count: Int = readCount(.fourBytes, limit: .max, smallest: 1)
        guard problem == nil, let start = advance(count) else { return nil }
        var section = Coder(
            reading: UnsafeRawBufferPointer(rebasing: memory[start..<start + count]), skipsRest: skipsRest)
        section.meshMinor = meshMinor
        return section
    }

    /// Makes decoding fail if bytes are left, unless a later version may have appended them.
    mutating func requireEnd() { if remaining > 0, !skipsRest { refuse(.trailing) } }

    /// Reads or writes `fields` behind a prefix with their total length, so that a later version can append more.
    mutating func nested(prefix: Prefix = .twoBytes, _ fields: (inout Coder) -> Void) {
        guard isReading else {
            // The length is known only afterwards. A copy of the coder stays behind to fill it in.
            var length = self
            writeCount(0, prefix)
            let start = position
            fields(&self)
            length.writeCount(position - start, prefix)
            return
        }
        let count = readCount(prefix, limit: .max, smallest: 1)
        let outerEnd = end
        end = position + count
        fields(&self)
        requireEnd()
        skipRest()
        if problem == nil { end = outerEnd }
    }
}
