package import Wire

/// An admin's request to end an activity or channel silently, whatever its run and revision.
package struct AdminEndInput: Sendable {
    package let origin: UInt64
    package let key: Key
    package let admin: [UInt8]
    /// Whether the cards leave the Lock Screen at once.
    package let removesCards: Bool

    package init(origin: UInt64, key: Key, admin: [UInt8], removesCards: Bool) {
        self.origin = origin
        self.key = key
        self.admin = admin
        self.removesCards = removesCards
    }
}
