/// A time on the wall clock, in milliseconds since 1970 (UTC). The clock may step in either direction. For timestamps,
/// expiry, and whatever is stored or compared between nodes.
///
/// A duration is an `Int64` of milliseconds. Every member is `@_transparent`, so that the type costs nothing in other
/// modules, even where they are not optimized.
@frozen
public struct WallTime: Comparable, Hashable, Sendable, CustomStringConvertible {
    /// The bare number, for the edges of the core: protocols, rows and I/O.
    public var milliseconds: Int64

    /// Makes a time from a number that is known to be from this clock.
    @_transparent public init(milliseconds: Int64) { self.milliseconds = milliseconds }

    /// Earlier than every other time. Subtracting it from a time overflows.
    @_transparent public static var distantPast: WallTime { WallTime(milliseconds: .min) }
    /// Later than every other time. Adding to it overflows.
    @_transparent public static var distantFuture: WallTime { WallTime(milliseconds: .max) }
    /// The beginning of 1970.
    @_transparent public static var zero: WallTime { WallTime(milliseconds: 0) }

    /// The bare number.
    @_transparent public var description: String { milliseconds.description }

    /// Hashes the number.
    @_transparent public func hash(into hasher: inout Hasher) { hasher.combine(milliseconds) }

    /// Whether `a` is the same as `b`.
    @_transparent public static func == (a: WallTime, b: WallTime) -> Bool { a.milliseconds == b.milliseconds }

    /// Whether `a` is different from `b`.
    @_transparent public static func != (a: WallTime, b: WallTime) -> Bool { a.milliseconds != b.milliseconds }

    /// Whether `a` is before `b`.
    @_transparent public static func < (a: WallTime, b: WallTime) -> Bool { a.milliseconds < b.milliseconds }

    /// Whether `a` is not after `b`.
    @_transparent public static func <= (a: WallTime, b: WallTime) -> Bool { a.milliseconds <= b.milliseconds }

    /// Whether `a` is after `b`.
    @_transparent public static func > (a: WallTime, b: WallTime) -> Bool { a.milliseconds > b.milliseconds }

    /// Whether `a` is not before `b`.
    @_transparent public static func >= (a: WallTime, b: WallTime) -> Bool { a.milliseconds >= b.milliseconds }

    /// The time that is `duration` later.
    @_transparent public static func + (time: WallTime, duration: Int64) -> WallTime {
        WallTime(milliseconds: time.milliseconds + duration)
    }

    /// The time that is `duration` earlier.
    @_transparent public static func - (time: WallTime, duration: Int64) -> WallTime {
        WallTime(milliseconds: time.milliseconds - duration)
    }

    /// The time that is `duration` later, wrapping on overflow.
    @_transparent public static func &+ (time: WallTime, duration: Int64) -> WallTime {
        WallTime(milliseconds: time.milliseconds &+ duration)
    }

    /// Makes the time `duration` later.
    @_transparent public static func += (time: inout WallTime, duration: Int64) { time.milliseconds += duration }

    /// Makes the time `duration` earlier.
    @_transparent public static func -= (time: inout WallTime, duration: Int64) { time.milliseconds -= duration }

    /// The milliseconds from `b` to `a`. It is disfavored so that `time - 1` stays a time in tests, where a literal can
    /// be a time too.
    @_transparent @_disfavoredOverload
    public static func - (a: WallTime, b: WallTime) -> Int64 { a.milliseconds - b.milliseconds }

    /// The milliseconds from `b` to `a`, wrapping on overflow.
    @_transparent public static func &- (a: WallTime, b: WallTime) -> Int64 { a.milliseconds &- b.milliseconds }
}

extension WallTime {
    /// Clamps an untrusted number to a range in which arithmetic cannot overflow.
    @_transparent public init(clamping milliseconds: Int64) {
        self.milliseconds = Moment.bounded(milliseconds: milliseconds)
    }

    /// The time clamped to a range in which arithmetic cannot overflow.
    @_transparent public var bounded: WallTime { WallTime(clamping: milliseconds) }

    /// Whole seconds since 1970, as in APNs' timestamps.
    @_transparent public var seconds: Int64 { milliseconds / 1000 }

    /// The first whole second since 1970 that is not before this time.
    @_transparent public var secondsRoundedUp: Int64 { (milliseconds + 999) / 1000 }

    /// Makes a time from seconds since 1970.
    @_transparent public init(seconds: Int64) { milliseconds = seconds * 1000 }
}

extension WallTime? {
    /// The bare number, which a coder can read and write in place.
    @inlinable public var milliseconds: Int64? {
        @inline(__always) get { self?.milliseconds }
        @inline(__always) set { self = newValue.map(WallTime.init(milliseconds:)) }
    }
}
