/// Limits how many refused tokens may be retried at a time. It allows a few trial pushes (probes) at first, and doubles
/// that number while APNs accepts them. After failed probes, it doubles the pause instead.
struct ProbeWindow: Sendable {
    static let initialSize: Int = 3
    static let sizeMax: Int = 1_000

    /// How many more probes may be sent. It is negative if more were sent than allowed.
    private(set) var size: Int = initialSize
    private var failures: Int64 = 0
    /// The first and the longest pause, in milliseconds.
    private let pauses: ClosedRange<Int64>

    init(pauses: ClosedRange<Int64>) { self.pauses = pauses }

    var isBackingOff: Bool { failures > 0 }

    mutating func spend(_ probes: Int) { size -= probes }

    /// Allows two more probes for each successful one, up to `sizeMax`.
    mutating func grow(successes: Int) { size = min(max(size, 0) + 2 * successes, Self.sizeMax) }

    /// Doubles `size`, up to `sizeMax`, as if all allowed probes had been sent and accepted.
    mutating func double() {
        let probes = size
        spend(probes)
        grow(successes: probes)
    }

    mutating func resetSize() { size = Self.initialSize }

    /// Returns the pause before the next probes, and doubles the one after it.
    mutating func backOff() -> Int64 {
        defer { failures = min(failures + 1, 10) }
        return min(pauses.lowerBound << failures, pauses.upperBound)
    }

    mutating func resetBackoff() { failures = 0 }
}
