package import CarillonActivityTypes
package import CarillonDevices
package import CarillonPrimitives

/// One result of looking up a phone: a token, or an activity's start and card on it.
package struct PhoneRow: Hashable, Sendable {
    /// The decision about one device's card.
    package struct Card: Hashable, Sendable {
        package var device: DeviceName
        package var explanation: CardExplanation
        /// When the state on this card goes stale, in milliseconds since 1970.
        package var staleAt: Int64?
        /// When the only start for this device was cancelled.
        package var cancelledAt: Int64?
        package var typeMismatch: TypeMismatch?
        /// The topic of this activity that the device has left together with its cards.
        package var endedTopic: DeviceProfile.EndedTopic?
    }

    /// Index of the app.
    package var app: UInt16
    /// The activity; nil for a token that belongs to the device.
    package var name: KeyRow?
    package var token: ActivityToken?
    package var start: ActivityStart?
    package var card: Card?
}

/// What the registry knows of a device. Times are in milliseconds since 1970.
package struct DeviceRow: Sendable {
    package var name: DeviceName
    package var profile: DeviceProfile
    /// Its latest registration or report; 0 if it is not registered.
    package var seenAt: Int64
    package var hasStartToken: Bool
    /// Nil if it has not signed out lately, or has registered since.
    package var signedOutAt: Int64?
    /// Nil without a token, since only that tells the platform.
    package var provider: PushProvider?
}

/// A start for a user or device that is not registered.
package struct UnregisteredRow: Sendable {
    package var recipient: DeviceName
    package var name: KeyRow
    /// In milliseconds since 1970.
    package var cancelledAt: Int64?
}

/// Everything that one node has found about a token, user or device.
package struct PhoneFindings: Sendable {
    package var rows: [PhoneRow]
    package var devices: [DeviceRow]
    package var unregistered: [UnregisteredRow] = []
    /// False if the search or its result was cut short.
    package var isWhole: Bool
}
