internal import CarillonRandomness

/// An exponential backoff with jitter. After the n-th failure in a row, the wait is between 50% and 100% of
/// `baseMilliseconds * 2^(n-1)` or of `maxMilliseconds`, whichever is less. Jitter keeps lanes from retrying together.
public struct BackOff: Hashable, Sendable {
    /// The longest wait after the first failure; at least 1. Jitter can halve it.
    public let baseMilliseconds: Int64
    /// Longest wait, in milliseconds; at least the base.
    public let maxMilliseconds: Int64

    /// Makes a back-off; values out of range are moved to the nearest allowed one.
    public init(baseMilliseconds: Int64, maxMilliseconds: Int64) {
        self.baseMilliseconds = max(1, baseMilliseconds)
        self.maxMilliseconds = max(self.baseMilliseconds, maxMilliseconds)
    }

    /// The wait after `failures` failures in a row.
    func delay(failures: Int, random: inout SplitMix64) -> Int64 {
        let shift = min(max(failures, 1) - 1, 30)
        let whole =
            baseMilliseconds > maxMilliseconds >> Int64(shift) ? maxMilliseconds : baseMilliseconds << Int64(shift)
        return whole - random.below(whole / 2 + 1)
    }
}
