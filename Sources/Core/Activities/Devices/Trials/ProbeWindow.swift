/// How many rejected tokens may be tried. It begins with a few probes and doubles while APNs accepts them. After failed
/// probes the pause doubles instead.
struct ProbeWindow: Sendable {
    static let initialSize: Int = 3
    static let sizeMax: Int = 1_000

    /// Negative after more probes were spent than allowed.
    private(set) var size: Int = initialSize
    private var failures: Int64 = 0
    /// The first and the longest pause, in milliseconds.
    private let pauses: ClosedRange<Int64>

    init(pauses: ClosedRange<Int64>) { self.pauses = pauses }

    var isBackingOff: Bool { failures > 0 }

    mutating func spend(_ probes: Int) { size -= probes }

    /// Allows two probes for each one that succeeded.
    mutating func grow(successes: Int) { size = min(max(size, 0) + 2 * successes, Self.sizeMax) }

    /// Counts the whole window as spent and successful.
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
