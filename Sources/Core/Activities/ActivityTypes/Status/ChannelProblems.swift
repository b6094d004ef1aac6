package import Wire

/// The lost and recently replaced channels of one app.
package struct ChannelProblems: Hashable, Sendable {
    /// The app's index in `OwnerSettings.apps`.
    package var app: UInt16
    /// How many names have a channel that APNs has lost, and no replacement yet.
    package var missing = 0
    /// Of the names counted in `missing`, the one that has waited longest.
    package var firstMissing: Key?
    /// How long `firstMissing` has waited, in milliseconds.
    package var milliseconds: Int64 = 0
    /// How many names had their channel replaced within the last hour. Devices that still subscribe to the former
    /// channel get nothing.
    package var replaced = 0
    /// Of the names counted in `replaced`, the one that was replaced last.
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
