package import CarillonActivityTypes
package import CarillonDevices
package import CarillonPrimitives

/// One result of looking up a phone: a token, or an activity's start and card on it.
package struct PhoneRow: Hashable, Sendable {
    /// The decision about one device's card.
    package struct Card: Hashable, Sendable {
        package var device: DeviceName
        package var explanation: CardExplanation
        /// When the state on this card goes stale.
        package var staleAt: WallTime?
        /// When the device's start was cancelled, if that is why it has no card.
        package var cancelledAt: WallTime?
        package var typeMismatch: TypeMismatch?
        /// The activity's topic that the device has unfollowed, asking for its cards to be ended.
        package var endedTopic: DeviceProfile.EndedTopic?
    }

    /// The app's index in `OwnerSettings.apps`.
    package var app: UInt16
    /// The activity that the row is about; nil for a device's push-to-start or ordinary token.
    package var name: KeyRow?
    package var token: ActivityToken?
    package var start: ActivityStart?
    package var card: Card?
    /// Whether a `put` names the device's user, but leaves it to the app to start the card.
    package var isLeftToApp: Bool = false
}

/// What the registry knows of a device.
package struct DeviceRow: Sendable {
    package var name: DeviceName
    package var profile: DeviceProfile
    /// When the device last registered or listed its cards; 0 if it is not registered.
    package var seenAt: WallTime
    package var hasStartToken: Bool
    /// When the device signed out; nil if it has not done so lately, or has registered since.
    package var signedOutAt: WallTime?
    /// Whether the device uses APNs or FCM; nil if it has no token, since only that tells the platform.
    package var provider: PushProvider?
}

/// A start for a user or device that is not registered.
package struct UnregisteredRow: Sendable {
    package var recipient: DeviceName
    package var name: KeyRow
    /// When the start was cancelled; nil if it was not.
    package var cancelledAt: WallTime?
}

/// Everything that one node has found about a token, user or device.
package struct PhoneFindings: Sendable {
    package var rows: [PhoneRow]
    package var devices: [DeviceRow]
    package var unregistered: [UnregisteredRow] = []
    /// False if the search or its result was cut short.
    package var isWhole: Bool
}
