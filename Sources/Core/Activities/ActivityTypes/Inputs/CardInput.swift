package import Wire

/// A request about the cards of one device or user, for the owner of their activity.
package struct CardInput: Hashable, Sendable {
    package enum Operation: Hashable, Sendable {
        /// Starts a new card without an alert, in place of one that is running, dismissed or ended. If a producer has
        /// ended the card, a restart from the phone itself has no effect.
        case restart
        /// Removes the card, and starts no other until a restart.
        case end
        /// Asks what a phone should do with a card that it shows. It changes nothing.
        case check(generation: UInt16)
    }

    /// The caller's connection and request.
    package var origin: UInt64
    package var operation: Operation
    package var key: Key
    /// The instance of the activity; nil means the newest.
    package var instance: UInt32?
    /// The device whose cards are meant. An empty `device` means all devices of the user, except for `check`.
    package var name: DeviceName
    package var producer: [UInt8] = []

    package init(origin: UInt64, _ operation: Operation, key: Key, instance: UInt32? = nil, name: DeviceName) {
        self.origin = origin
        self.operation = operation
        self.key = key
        self.instance = instance
        self.name = name
    }
}
