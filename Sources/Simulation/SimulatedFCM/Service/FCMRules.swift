/// The limits and behavior of the simulated FCM. The quotas default to Google's.
package struct FCMRules: Hashable, Sendable {
    package var perMinute: Int = 600_000
    package var devicePerMinute: Int = 240
    package var devicePerHour: Int = 5_000
    /// Delays each delivery randomly by up to this time, so that deliveries overtake each other.
    package var reorderMilliseconds: Int = 0
    /// The lifetime of access tokens that are issued from now on.
    package var accessTokenSeconds: Int = 3_600
    /// Accepts any well-formed token, for load tests.
    package var acceptsUnknownTokens: Bool = false

    package init() {}
}
