internal import CarillonActivityTypes
internal import CarillonTelemetry

/// A summary of what a node found on its disk, for the log.
package struct RecoveryReport: Sendable, Hashable {
    /// The number of keys that have a record.
    package let records: Int
    /// Records whose newest event was not settled and is sent again.
    package let unsettled: Int
    /// Unsettled records that are sent again without their alert, because it may have been shown already.
    package let quieted: Int
    /// Channels in use.
    package let channels: Int
    /// Registered tokens.
    package let tokens: Int
    /// Rows that could not be read and were left out.
    package let unreadable: Int
    /// How long reading took.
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
