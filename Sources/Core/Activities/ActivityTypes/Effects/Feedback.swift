package import CarillonDelivery
package import CarillonPrimitives
package import Wire

/// What a backend learns by webhook. It may hold a token and a user ID, so it is never logged.
package enum Feedback: Hashable, Sendable {
    /// A token that APNs has just refused. Repeated refusals are not reported until APNs has accepted the token again.
    package struct RefusedToken: Hashable, Sendable {
        package let token: Destination
        package let device: DeviceName?
        /// For an update token, the activity that it subscribes to; nil for a device's token.
        package let activity: Key?
        package let reason: String
        /// When APNs says that the token became invalid.
        package let sinceMilliseconds: WallTime?

        package init(
            token: Destination, device: DeviceName?, activity: Key?, reason: String, sinceMilliseconds: WallTime?
        ) {
            self.token = token
            self.device = device
            self.activity = activity
            self.reason = reason
            self.sinceMilliseconds = sinceMilliseconds
        }
    }

    /// An event failed or expired.
    case eventFailed(Receipt)
    case tokenDead(RefusedToken)
    case tokenQuarantined(RefusedToken)
    case dismissed(Key, DeviceName, PushProvider)
}
