package import Wire

/// The lost and recently replaced channels of one app.
package struct ChannelProblems: Hashable, Sendable {
    /// Index of the app.
    package var app: UInt16
    /// Names whose channel APNs has lost and that have no other yet.
    package var missing = 0
    /// The one of these that has waited longest.
    package var firstMissing: Key?
    /// How long `firstMissing` has waited, in milliseconds.
    package var milliseconds: Int64 = 0
    /// Names whose channel was replaced recently. Devices that subscribe to the former one get nothing.
    package var replaced = 0
    /// The last of these.
    package var lastReplaced: Key?

    package init(
        app: UInt16, missing: Int = 0, firstMissing: Key? = nil, milliseconds: Int64 = 0, replaced: Int = 0,
        lastReplaced: Key? = nil
    ) {
        self.app = app
        self.missing = missing
        self.firstMissing = firstMissing
        self.milliseconds = milliseconds
        self.replaced = replaced
        self.lastReplaced = lastReplaced
    }
}
