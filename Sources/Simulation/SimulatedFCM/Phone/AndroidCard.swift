/// A notification in the shade of an Android phone.
package struct AndroidCard: Hashable, Sendable {
    package let activity: String
    package let instance: UInt64
    package let generation: Int
    package let type: String?
    /// JSON text.
    package let attributes: String
    /// JSON text.
    package let state: String
    /// The state's timestamp, in seconds since 1970.
    package let timestamp: Int64
    /// False once the activity has ended.
    package let isOngoing: Bool
    package let isStale: Bool
}

/// An alert that a phone has sounded.
package struct AndroidAlert: Hashable, Sendable {
    package let activity: String
    package let instance: UInt64
    /// The timestamp of the message that carried the alert.
    package let timestamp: Int64
    /// JSON text.
    package let alert: String
}

/// An entry of the `cards` list that a phone sends to the server.
package struct ListedCard: Hashable, Sendable {
    package enum Status: String, Sendable {
        case running, dismissed, ended, removed
    }

    package let activity: String
    package let instance: UInt64
    package let generation: Int
    package let status: Status
    /// The card arrived soon after a sign-out and stays hidden until a check keeps it.
    package let awaitsCheck: Bool
}

/// The server's response to `cards/check`.
package enum CardCheck: Hashable, Sendable {
    /// Keep the card as it is.
    case keep
    /// Keep the card, and show this JSON text if it is newer. Times are seconds since 1970.
    case state(String, timestamp: Int64, staleDate: Int64? = nil)
    case remove
}
