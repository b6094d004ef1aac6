internal import CarillonActivityTypes
internal import CarillonTelemetry

/// A summary of what a node found on its disk, for the log.
package struct RecoveryReport: Sendable, Hashable {
    /// The number of keys that have a stored event.
    package let records: Int
    /// The number of keys whose newest event had no outcome yet, and is sent again.
    package let unsettled: Int
    /// How many events without an outcome are sent again without their alert, because it may have been shown already.
    package let quieted: Int
    /// Channels in use.
    package let channels: Int
    /// Registered tokens.
    package let tokens: Int
    /// Rows that could not be read and were left out.
    package let unreadable: Int
    /// How long the node took to acquire and load its first shards.
    package let milliseconds: Int64

    init(_ summary: RecoverySummary, channels: Int, milliseconds: Int64) {
        records = summary.records
        unsettled = summary.unsettled
        quieted = summary.quieted
        self.channels = channels
        tokens = summary.tokens
        unreadable = summary.rowsUnreadable
        self.milliseconds = milliseconds
    }

    var fields: LogFields {
        [
            "records": .count(records), "unsettled": .count(unsettled), "quieted": .count(quieted),
            "channels": .count(channels), "tokens": .count(tokens), "rows.unreadable": .count(unreadable),
            "duration_ms": .integer(milliseconds),
        ]
    }
}
