import CoreTypes

/// When a device was sent a start, and the activity's shard. The times move with their shard.
struct StartTime: Hashable, Sendable {
    var shard: UInt16
    /// In milliseconds since 1970.
    var milliseconds: Int64
    /// A hash of the producer that published the start; 0 if unknown.
    var producer: UInt32

    /// A non-zero hash of a producer's name, kept instead of the whole name.
    static func number(of producer: [UInt8]) -> UInt32 { max(1, Checksum.crc32c(producer)) }
}
