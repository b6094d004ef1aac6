/// One reading of the wall clock and the boot clock. A shell takes it and passes it in, because pure modules have no
/// clock of their own.
public struct Moment: Hashable, Sendable {
    /// For timestamps, expiry and `not_before_ms` only, because it may step in either direction.
    public var wall: WallTime
    /// For pacing, back-off and time-outs.
    public var boot: BootTime

    /// Makes a moment from the two times.
    @inlinable
    public init(wall: WallTime, boot: BootTime) {
        self.wall = wall
        self.boot = boot
    }

    /// Makes a moment from a shell's two readings.
    @inlinable
    public init(wallMilliseconds: Int64, bootMilliseconds: Int64) {
        wall = WallTime(milliseconds: wallMilliseconds)
        boot = BootTime(milliseconds: bootMilliseconds)
    }

    /// The wall clock minus the boot clock. It changes only when the wall clock is set or the boot clock stops.
    @inlinable
    public var clockMilliseconds: Int64 { wall.milliseconds &- boot.milliseconds }

    /// What the boot clock shows when the wall clock shows `time`, if the wall clock is not set in between.
    @inlinable
    public func bootTime(of time: WallTime) -> BootTime {
        BootTime(milliseconds: time.milliseconds - (wall.milliseconds - boot.milliseconds))
    }

    /// What the wall clock shows when the boot clock shows `time`, if the wall clock is not set in between.
    @inlinable
    public func wallTime(of time: BootTime) -> WallTime {
        WallTime(milliseconds: time.milliseconds + (wall.milliseconds - boot.milliseconds))
    }

    /// The moment `milliseconds` later on both clocks; meant for tests and simulations.
    @inlinable
    public func advanced(byMilliseconds milliseconds: Int64) -> Moment {
        Moment(wall: wall + milliseconds, boot: boot + milliseconds)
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
