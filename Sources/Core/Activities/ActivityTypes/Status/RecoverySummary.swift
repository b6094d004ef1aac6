/// What a node found in the shards that it loaded, at startup or as their new owner.
package struct RecoverySummary: Hashable, Sendable {
    /// How many shards were loaded.
    package var shards = 0
    /// Keys that have an event.
    package var records = 0
    /// Keys whose newest event was not settled, and is sent again.
    package var unsettled = 0
    /// Settled records that are sent again without their alert, because another owner sent them within the last minute.
    package var reasserted = 0
    /// Unsettled records, newest or protected, that lose their alert because it may have been delivered already.
    package var quieted = 0
    /// Ends, alerts and important events that were waiting in the protected slot.
    package var importants = 0
    /// Starts, counted per device, that were in flight when the former owner stopped, and so may have been sent.
    package var startsUnknown = 0
    /// Loaded start records, one for each device of an activity.
    package var starts = 0
    /// Tokens in quarantine.
    package var tokensQuarantined = 0
    /// Registered tokens.
    package var tokens = 0
    /// Tokens that had not been sent any state since they registered.
    package var tokensBehind = 0
    /// Rows that could not be read.
    package var rowsUnreadable = 0

    package init() {}

    /// Adds the counts of another summary to these.
    package mutating func add(_ other: RecoverySummary) {
        shards += other.shards
        records += other.records
        unsettled += other.unsettled
        reasserted += other.reasserted
        quieted += other.quieted
        importants += other.importants
        startsUnknown += other.startsUnknown
        starts += other.starts
        tokensQuarantined += other.tokensQuarantined
        tokens += other.tokens
        tokensBehind += other.tokensBehind
        rowsUnreadable += other.rowsUnreadable
    }
}
