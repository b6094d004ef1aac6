/// One reading of the wall clock and the boot clock. A shell takes it and passes it in, because pure modules have no
/// clock of their own.
public struct Moment: Hashable, Sendable {
    /// Milliseconds since 1970 (UTC); may step in either direction. For timestamps, expiry and `not_before_ms` only.
    public var wallMilliseconds: Int64
    /// Milliseconds since boot, suspend included; never steps. For pacing, back-off and time-outs.
    public var bootMilliseconds: Int64

    /// Makes a moment from the two readings.
    @inlinable
    public init(wallMilliseconds: Int64, bootMilliseconds: Int64) {
        self.wallMilliseconds = wallMilliseconds
        self.bootMilliseconds = bootMilliseconds
    }

    /// The wall clock minus the boot clock. It changes only when the wall clock is set or the boot clock stops.
    @inlinable
    public var clockMilliseconds: Int64 { wallMilliseconds &- bootMilliseconds }

    /// The moment `milliseconds` later on both clocks; meant for tests and simulations.
    @inlinable
    public func advanced(byMilliseconds milliseconds: Int64) -> Moment {
        Moment(
            wallMilliseconds: wallMilliseconds + milliseconds, bootMilliseconds: bootMilliseconds + milliseconds)
    }
}

/// Bounds for untrusted times from a producer, a disk or another node, which may be any number.
extension Moment {
    /// The last millisecond of the year 9999, counted from 1970: the upper bound for untrusted times. Adding a duration
    /// to it cannot overflow, and it is still a valid date everywhere.
    public static let lastMilliseconds: Int64 = 253_402_300_799_999

    /// Clamps milliseconds since 1970 to a range in which arithmetic cannot overflow.
    @inlinable
    public static func bounded(milliseconds: Int64) -> Int64 { min(max(milliseconds, 0), lastMilliseconds) }

    /// Clamps seconds since 1970 to the range from 0 to the end of the year 9999.
    @inlinable
    public static func bounded(seconds: Int64) -> Int64 { min(max(seconds, 0), lastMilliseconds / 1000) }
}
