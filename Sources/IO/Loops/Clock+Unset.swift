/// Copes with a wall clock that has not been set yet, as on a machine without a battery.
extension Clock {
    private static let startOf2026: Int64 = 1_767_225_600_000
    private static let startOf2100: Int64 = 4_102_444_800_000

    package static func isUnset(at now: Int64 = wallMilliseconds()) -> Bool { now < startOf2026 }

    /// When something that a first start creates expires. Setting the clock later must not end it.
    package static func expiry(afterMilliseconds lifetime: Int64, now: Int64 = wallMilliseconds()) -> Int64 {
        isUnset(at: now) ? startOf2100 : now + lifetime
    }
}
