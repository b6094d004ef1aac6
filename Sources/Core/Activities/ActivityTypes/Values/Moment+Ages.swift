package import CarillonPrimitives

// Ages must not depend on a clock that can be set, so events on this node are timed by the monotonic boot clock. Rows
// stored by an earlier run or another node have only a wall-clock time. Their age is recomputed on every use, so that a
// wrong clock does no harm once it is corrected.

extension Moment {
    /// The age of a stored wall-clock time, in milliseconds; 0 if it is in the future because clocks were set back.
    package func age(ofStored stored: WallTime) -> Int64 {
        let (age, overflow) = wall.milliseconds.subtractingReportingOverflow(stored.milliseconds)
        guard !overflow else { return stored < .zero ? .max / 4 : 0 }
        return min(max(0, age), .max / 4)
    }

    /// Whether a stored time is further in the future than clock skew explains, so that a clock was or is wrong.
    package func isFarBefore(stored: WallTime) -> Bool { wall &- stored <= -10_000 }

    /// Whether a stored time is within the last `milliseconds`. A time far in the future does not count.
    package func isWithin(_ milliseconds: Int64, ofStored stored: WallTime) -> Bool {
        !isFarBefore(stored: stored) && age(ofStored: stored) < milliseconds
    }

    /// Converts a stored wall-clock time to the boot clock. The result is below `.zero` for a time before the boot.
    package func bootTime(ofStored stored: WallTime) -> BootTime { boot - age(ofStored: stored) }

    /// The wall clock in whole seconds.
    package var wallSeconds: Int64 { wall.seconds }
}
