/// Counts since the node started, for metrics.
public struct OwnerCounters: Hashable, Sendable {
    /// Events accepted into memory.
    public var accepted: UInt64 = 0
    /// Events whose ID was seen before.
    public var repeated: UInt64 = 0
    /// Requests refused, of all kinds.
    public var refused: UInt64 = 0
    /// Requests refused because a bound was reached; part of `refused`.
    public var overloaded: UInt64 = 0
    /// Events replaced by a newer one before they left the core.
    public var conflated: UInt64 = 0
    /// Records released by Admit.
    public var released: UInt64 = 0
    /// Releases that had to wait for the disk.
    public var pinned: UInt64 = 0
    /// Destinations offered to lanes.
    public var offered: UInt64 = 0
    /// Fresh stamps given to old records.
    public var restamped: UInt64 = 0
    /// Reports from lanes.
    public var reports: UInt64 = 0
    /// Reports that fitted no event in flight.
    public var reportsUnmatched: UInt64 = 0
    /// Events no longer tracked because their name had too many in flight.
    public var followingDropped: UInt64 = 0
    /// Receipts that were left out because too many unsettled events moved in one turn.
    public var receiptsLost: UInt64 = 0
    /// Tokens removed because APNs said that they are dead.
    public var tokensGone: UInt64 = 0
    /// Tokens removed after 410 `Unregistered`; part of `tokensGone`.
    public var tokensUnregistered: UInt64 = 0
    /// Tokens removed after 410 `ExpiredToken`; part of `tokensGone`.
    public var tokensExpired: UInt64 = 0
    /// Tokens put into quarantine because they belong to the other environment or are no tokens.
    public var tokensWrongEnvironment: UInt64 = 0
    /// Tokens put into quarantine because they belong to another app.
    public var tokensWrongTopic: UInt64 = 0
    /// Tokens that APNs had refused and took again.
    public var tokensRevived: UInt64 = 0
    /// Tokens replaced by a new one of the same device.
    public var tokensReplaced: UInt64 = 0
    /// Push-to-starts handed to lanes.
    public var startsSent: UInt64 = 0
    /// Starts that were not sent because the device had as many as it may have.
    public var startsLimited: UInt64 = 0
    /// Starts for whose activity no update token came in time.
    public var startsOverdue: UInt64 = 0
    /// Starts sent and overdue by app and attributes type, counting only starts that expect an update token.
    public var startsByType = StartTally()
    /// Alerts sent to ordinary tokens because the activity could not be started.
    public var fallbacks: UInt64 = 0
    /// Starts and dismissals dropped because a limit was reached.
    public var startsDropped: UInt64 = 0
    /// Batches that could not be written.
    public var storeFailures: UInt64 = 0
    /// Ended names forgotten after their time.
    public var forgotten: UInt64 = 0

    /// All zero.
    public init() {}
}
