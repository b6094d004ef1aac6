// Written out because the library's rounding would need the C mathematics library.

/// Rounds a number down to whole seconds; nil from a magnitude of 2^53, which is no plausible time.
func wholeSeconds(_ value: Double) -> Int64? {
    guard value.isFinite, abs(value) < 9_007_199_254_740_992 else { return nil }
    let towardsZero = Int64(value)
    return Double(towardsZero) > value ? towardsZero - 1 : towardsZero
}
