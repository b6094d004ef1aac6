package import CarillonPrimitives

/// An owner's counters for metrics, counted since the node started.
package struct OwnerCounters: Hashable, Sendable {
    /// New events that were accepted, counted before they are committed.
    package var accepted: UInt64 = 0
    /// When a complete export was last confirmed to this node; 0 if none was.
    package var lastExportAt: WallTime = .zero
    /// Events whose ID was seen before.
    package var repeated: UInt64 = 0
    /// Calls of `put` or `end` that changed no card.
    package var unchanged: UInt64 = 0
    /// Requests refused, of all kinds.
    package var refused: UInt64 = 0
    /// Requests refused as `overloaded`, because a limit was reached. They are also counted in `refused`.
    package var overloaded: UInt64 = 0
    /// Events replaced by a newer one before they were released to the lanes.
    package var conflated: UInt64 = 0
    /// How often `Admission` has let a key send, whether a new event or one that only some subscribers lacked.
    package var released: UInt64 = 0
    /// Offers of updates and ends that had to wait for a commit. Subscribers that get the same push count as one.
    package var pinned: UInt64 = 0
    /// Destinations offered to lanes.
    package var offered: UInt64 = 0
    /// Fresh timestamps given to old records.
    package var timestampRenewed: UInt64 = 0
    /// Reports from lanes.
    package var reports: UInt64 = 0
    /// Reports from lanes that matched no event in flight.
    package var reportsUnmatched: UInt64 = 0
    /// Events whose delivery was no longer tracked, because their key had too many unsettled ones.
    package var followingDropped: UInt64 = 0
    /// Receipts that were dropped when shards moved away, because they exceeded `OwnerSettings.lastReceiptsPerTurn`.
    package var receiptsLost: UInt64 = 0
    /// Tokens taken out of use because APNs or FCM said that they are dead.
    package var tokensGone: UInt64 = 0
    /// Tokens taken out of use after 410 `Unregistered`; part of `tokensGone`.
    package var tokensUnregistered: UInt64 = 0
    /// Tokens taken out of use after 410 `ExpiredToken`; part of `tokensGone`.
    package var tokensExpired: UInt64 = 0
    /// Tokens put into quarantine because they belong to the other environment or are invalid.
    package var tokensWrongEnvironment: UInt64 = 0
    /// Tokens put into quarantine because they belong to another app.
    package var tokensWrongTopic: UInt64 = 0
    /// Tokens that APNs had refused and later accepted.
    package var tokensRevived: UInt64 = 0
    /// Tokens replaced by a new one of the same device.
    package var tokensReplaced: UInt64 = 0
    /// Push-to-start requests handed to lanes.
    package var startsSent: UInt64 = 0
    /// The starts in `startsSent` that renewed a card. `startsRepeated` counts those that repeated a start which a
    /// phone never got.
    package var renewals: UInt64 = 0
    package var startsRepeated: UInt64 = 0
    /// Starts that were not sent because the device had reached its hourly limit.
    package var startsLimited: UInt64 = 0
    /// Android starts that failed while a limit on update tokens was reached.
    package var startsAtTokenLimit: UInt64 = 0
    /// Starts after which the app did not register an update token in time.
    package var startsOverdue: UInt64 = 0
    /// Starts sent and overdue by app and attributes type, counting only starts that expect an update token.
    package var startsByType = StartTally()
    /// Alerts of starts, updates and ends that were sent as ordinary notifications, because the device had no card.
    package var fallbacks: UInt64 = 0
    /// Starts and dismissals dropped because a limit was reached.
    package var startsDropped: UInt64 = 0
    /// Batches that could not be written.
    package var storeFailures: UInt64 = 0
    /// Keys that were forgotten, for their age or for any other reason, such as a request. Partitions do not count.
    package var forgotten: UInt64 = 0

    package init() {}
}
