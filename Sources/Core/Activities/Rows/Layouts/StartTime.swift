import CarillonCoreTypes

/// When a device was sent a start, and the activity's shard. The times move with their shard.
package struct StartTime: Hashable, Sendable {
    package var shard: UInt16
    /// In milliseconds since 1970.
    package var milliseconds: Int64
    /// A hash of the producer that published the start; 0 if unknown.
    package var producer: UInt32

    package init(shard: UInt16, milliseconds: Int64, producer: UInt32) {
        self.shard = shard
        self.milliseconds = milliseconds
        self.producer = producer
    }

    /// A non-zero hash of a producer's name, kept instead of the whole name.
    package static func number(of producer: [UInt8]) -> UInt32 { max(1, Checksum.crc32c(producer)) }
}
