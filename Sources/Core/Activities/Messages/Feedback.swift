package import Delivery
package import Wire

/// What a backend learns by webhook. It may hold a token and a user ID, so it is never logged.
package enum Feedback: Hashable, Sendable {
    /// A token that APNs refused for the first time since it last accepted it.
    package struct RefusedToken: Hashable, Sendable {
        package let token: Destination
        package let device: DeviceName?
        /// The activity of an update token.
        package let activity: Key?
        package let reason: String
        /// When APNs says that the token became invalid, in milliseconds since 1970.
        package let sinceMilliseconds: Int64?
    }

    /// An event failed or expired.
    case eventFailed(Receipt)
    case tokenDead(RefusedToken)
    case tokenQuarantined(RefusedToken)
    case dismissed(Key, DeviceName)
}

extension OwnerContext {
    /// The feedback on an outcome; nil if none is due.
    func feedback(on outcome: EventOutcome, of sending: Sending, _ name: Name) -> OwnerEffect? {
        guard outcome.isFailure || outcome == .expired, settings.emitsFeedback else { return nil }
        return .notice(.feedback(.eventFailed(name.receipt(for: sending, outcome))))
    }
}
