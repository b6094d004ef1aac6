import CarillonCoreTypes
package import CarillonPrimitives

/// The time of one start that was sent to a device, for the hourly limit. `shard` is that of the started activity,
/// whose owner stores the time.
package struct StartTime: Hashable, Sendable {
    package var shard: UInt16
    /// When the start was sent.
    package var milliseconds: WallTime
    /// A hash of the producer that published the start; 0 if unknown.
    package var producer: UInt32

    package init(shard: UInt16, milliseconds: WallTime, producer: UInt32) {
        self.shard = shard
        self.milliseconds = milliseconds
        self.producer = producer
    }

    /// A non-zero hash of a producer's name, kept instead of the whole name.
    package static func number(of producer: [UInt8]) -> UInt32 { max(1, Checksum.crc32c(producer)) }
}
