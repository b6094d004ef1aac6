internal import Cluster
internal import Telemetry

/// A summary of what a node found on its disk, for the log.
public struct RecoveryReport: Sendable, Hashable {
    /// Names with a record.
    public let records: Int
    /// Records whose newest event was not settled and is sent again.
    public let unsettled: Int
    /// Unsettled records that are sent again without their alert, because it may have rung already.
    public let quieted: Int
    /// Channels in use.
    public let channels: Int
    /// Registered tokens.
    public let tokens: Int
    /// Rows that could not be read and were left out.
    public let unreadable: Int
    /// How long reading took.
    public let milliseconds: Int64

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
