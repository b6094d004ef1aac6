/// A time on this machine's boot clock, in milliseconds since boot, suspend included. It never steps, and means nothing
/// on another machine. For pacing, backoff and timeouts.
///
/// A duration is an `Int64` of milliseconds. Every member is `@_transparent`, so that the type costs nothing in other
/// modules, even where they are not optimized.
@frozen
public struct BootTime: Comparable, Hashable, Sendable, CustomStringConvertible {
    /// The bare number, for the edges of the core: protocols, rows and I/O.
    public var milliseconds: Int64

    /// Makes a time from a number that is known to be from this clock.
    @_transparent public init(milliseconds: Int64) { self.milliseconds = milliseconds }

    /// Earlier than every other time. Subtracting it from a time overflows.
    @_transparent public static var distantPast: BootTime { BootTime(milliseconds: .min) }
    /// Later than every other time. Adding to it overflows.
    @_transparent public static var distantFuture: BootTime { BootTime(milliseconds: .max) }
    /// The moment of booting.
    @_transparent public static var zero: BootTime { BootTime(milliseconds: 0) }

    /// The bare number.
    @_transparent public var description: String { milliseconds.description }

    /// Hashes the number.
    @_transparent public func hash(into hasher: inout Hasher) { hasher.combine(milliseconds) }

    /// Whether `a` is the same as `b`.
    @_transparent public static func == (a: BootTime, b: BootTime) -> Bool { a.milliseconds == b.milliseconds }

    /// Whether `a` is different from `b`.
    @_transparent public static func != (a: BootTime, b: BootTime) -> Bool { a.milliseconds != b.milliseconds }

    /// Whether `a` is before `b`.
    @_transparent public static func < (a: BootTime, b: BootTime) -> Bool { a.milliseconds < b.milliseconds }

    /// Whether `a` is not after `b`.
    @_transparent public static func <= (a: BootTime, b: BootTime) -> Bool { a.milliseconds <= b.milliseconds }

    /// Whether `a` is after `b`.
    @_transparent public static func > (a: BootTime, b: BootTime) -> Bool { a.milliseconds > b.milliseconds }

    /// Whether `a` is not before `b`.
    @_transparent public static func >= (a: BootTime, b: BootTime) -> Bool { a.milliseconds >= b.milliseconds }

    /// The time that is `duration` later.
    @_transparent public static func + (time: BootTime, duration: Int64) -> BootTime {
        BootTime(milliseconds: time.milliseconds + duration)
    }

    /// The time that is `duration` earlier.
    @_transparent public static func - (time: BootTime, duration: Int64) -> BootTime {
        BootTime(milliseconds: time.milliseconds - duration)
    }

    /// The time that is `duration` later, wrapping on overflow.
    @_transparent public static func &+ (time: BootTime, duration: Int64) -> BootTime {
        BootTime(milliseconds: time.milliseconds &+ duration)
    }

    /// The time that is `duration` earlier, wrapping on overflow.
    @_transparent @_disfavoredOverload
    public static func &- (time: BootTime, duration: Int64) -> BootTime {
        BootTime(milliseconds: time.milliseconds &- duration)
    }

    /// Makes the time `duration` later.
    @_transparent public static func += (time: inout BootTime, duration: Int64) { time.milliseconds += duration }

    /// Makes the time `duration` earlier.
    @_transparent public static func -= (time: inout BootTime, duration: Int64) { time.milliseconds -= duration }

    /// The milliseconds from `b` to `a`. It is disfavored so that `time - 1` stays a time in tests, where a literal can
    /// be a time too.
    @_transparent @_disfavoredOverload
    public static func - (a: BootTime, b: BootTime) -> Int64 { a.milliseconds - b.milliseconds }

    /// The milliseconds from `b` to `a`, wrapping on overflow.
    @_transparent public static func &- (a: BootTime, b: BootTime) -> Int64 { a.milliseconds &- b.milliseconds }
}

extension BootTime {
    /// This time on a wall clock that is `offset` milliseconds ahead of the boot clock (`Moment.clockMilliseconds`).
    @_transparent public func wallTime(offset: Int64) -> WallTime { WallTime(milliseconds: milliseconds &+ offset) }
}
