package import LiveActivity

/// A summary of what the activities of one channel, or of one app's tokens, show.
package struct ShownStates: Hashable, Sendable {
    /// Activities that show the same timestamp and content.
    package struct Group: Hashable, Sendable {
        /// Their timestamp; nil: they show nothing yet.
        package var timestampSeconds: Int64?
        /// Identity of the content.
        package var stateHash: UInt64
        /// How many of them are on devices that are online.
        package var online: Int
        /// How many are offline.
        package var offline: Int
        /// How many have ended.
        package var ended: Int
    }

    /// The most groups listed. The activities of older groups are counted in `others`.
    package static let groupsMax = 16

    /// Activities on devices that are online.
    package var online = 0
    /// Activities on devices that are offline.
    package var offline = 0
    /// Activities that have ended.
    package var ended = 0
    /// Activities that show the newest accepted timestamp of their channel or token, online ones only.
    package var currentOnline = 0
    /// What they show, newest timestamp first.
    package var groups: [Group] = []
    /// Activities beyond `groups`.
    package var others = 0
    /// The state that the newest group shows, as it came.
    package var newestState: [UInt8] = []
}

/// One channel.
package struct ChannelReport: Hashable, Sendable {
    /// Channel ID.
    package var id: String
    /// App.
    package var bundleID: String
    /// Storage policy.
    package var policy: StoragePolicy
    /// Messages accepted.
    package var accepted: Int
    /// Newest timestamp accepted.
    package var newestTimestampSeconds: Int64?
    /// Whether an `end` was accepted.
    package var hasEnded: Bool
    /// Whether a message is stored at this moment.
    package var isStoring: Bool
    /// What devices show.
    package var shown: ShownStates
}

/// The tokens of one app.
package struct TokensReport: Hashable, Sendable {
    /// App.
    package var bundleID: String
    /// Tokens of activities.
    package var activityTokens: Int
    /// Messages accepted for them.
    package var accepted: Int
    /// What their activities show.
    package var shown: ShownStates
}

/// The whole world at one moment.
package struct StateReport: Hashable, Sendable {
    /// Devices.
    package var devices: Int
    /// Devices that are online.
    package var devicesOnline: Int
    /// Activities on all devices.
    package var activities: Int
    /// Push tokens of all kinds.
    package var tokens: Int
    /// Channels of all apps.
    package var channelCount: Int
    /// Open connections.
    package var connections: Int
    /// Deliveries under way.
    package var underWay: Int
    /// What was counted.
    package var counters: Counters
    /// Channels in the order of apps and their creation, as many as asked for.
    package var channels: [ChannelReport]
    /// Tokens of each app.
    package var tokensByApp: [TokensReport]
}

/// One activity in detail.
package struct SimulatedActivityReport: Hashable, Sendable {
    /// Its index.
    package var index: Int
    /// Device it is on.
    package var device: Int
    /// Whether the device is online.
    package var isOnline: Bool
    /// App.
    package var bundleID: String
    /// Channel ID, nil when it has a token.
    package var channelID: String?
    /// Whether it has ended.
    package var hasEnded: Bool
    /// Timestamp shown.
    package var timestampSeconds: Int64?
    /// When it was shown, milliseconds since 1970.
    package var shownAtMilliseconds: Int64
    /// State shown, as it came.
    package var state: [UInt8]
    /// The alert that came with that state; empty if it had none.
    package var alert: [UInt8]
    /// Alerts that rang.
    package var alerts: Int
    /// Times it rang again for the same alert and content.
    package var alertedTwice: Int
    /// Times it showed an older state than before.
    package var wentBack: Int
    /// Messages that did not decode.
    package var decodeFailures: Int
    /// Last states shown, oldest first.
    package var history: [Activity.Showing]
    /// The current update token; nil on a channel.
    package var token: String?
    package var attributes: CardAttributes?
    package var lifetime: CardLifetime
}
