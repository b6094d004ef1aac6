internal import Codes

/// How close the HTTPS certificate is to its expiry.
struct CertificateAge {
    private static let hour: Int64 = 3_600_000
    private static let day = 24 * hour

    private let leftMilliseconds: Int64
    private let lifetimeMilliseconds: Int64

    /// `validity` and `now` are in milliseconds since 1970.
    init(_ validity: ClosedRange<Int64>, now: Int64) {
        leftMilliseconds = validity.upperBound - now
        lifetimeMilliseconds = validity.upperBound - validity.lowerBound
    }

    /// A health condition for the node `name` if its certificate has expired or expires soon; otherwise nil. Tools
    /// usually renew when a third of the lifetime is left. "Soon" therefore means the last sixth, when renewal has
    /// evidently failed, and at most 30 days.
    func condition(of name: String) -> HealthCondition? {
        let subject = "the HTTPS certificate of \(name)"
        if leftMilliseconds < 0 { return HealthCondition(.certificateExpired, about: name, "\(subject) has expired") }
        guard leftMilliseconds < min(lifetimeMilliseconds / 6, 30 * Self.day) else { return nil }
        let (unit, word) = leftMilliseconds < 2 * Self.day ? (Self.hour, "h") : (Self.day, "days")
        return HealthCondition(
            .certificateEnds, about: name, "\(subject) expires within \(leftMilliseconds / unit + 1) \(word)")
    }
}
