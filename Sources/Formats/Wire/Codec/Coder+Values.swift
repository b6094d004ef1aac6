/// Fields that cannot be changed in place, such as the associated values of an enum. Each method returns what it has
/// read, or its argument once that is written, so one expression serves both directions:
///
///     case .vote(let term, let isGranted): self = .vote(term: coder.coded(term), isGranted: coder.coded(isGranted))
extension Coder {
    /// Writes `value` as a big-endian integer and returns it or, when reading, returns the integer that was read.
    @inlinable @inline(__always)
    public mutating func coded<Number: FixedWidthInteger & BitwiseCopyable>(_ value: consuming Number) -> Number {
        field(&value)
        return value
    }

    mutating func coded(_ value: consuming Bool) -> Bool {
        field(&value)
        return value
    }

    mutating func coded<Choice: RawRepresentable<UInt8>>(_ value: consuming Choice) -> Choice {
        choice(&value)
        return value
    }

    /// Writes `value` as length-prefixed bytes and returns it or, when reading, returns the bytes that were read.
    public mutating func coded(_ value: consuming [UInt8], limit: Int, prefix: Prefix = .twoBytes) -> [UInt8] {
        bytes(&value, limit: limit, prefix: prefix)
        return value
    }

    mutating func coded(_ value: consuming String, limit: Int) -> String {
        text(&value, limit: limit)
        return value
    }

    /// Writes or reads a list's element count, and returns it. Reading checks it as `readCount` does, and gives 0 on
    /// failure.
    public mutating func coded(count: Int, limit: Int, smallest: Int, prefix: Prefix = .twoBytes) -> Int {
        isReading ? readCount(prefix, limit: limit, smallest: smallest) : writeCount(count, prefix)
    }
}
