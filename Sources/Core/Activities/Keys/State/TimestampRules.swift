/// The limit on the age of a push's `aps.timestamp`. `KeyTimestamps` issues the timestamps.
package enum TimestampRules {
    /// How old a timestamp may be when its record is sent, in seconds (rules S2 and S3).
    static let secondsOldMax: Int64 = 10

    /// Whether a timestamp is older than `secondsOldMax`, so that its record needs a fresh one before it is sent (rules
    /// S2 and S3).
    package static func isStale(_ timestamp: Int64, clockSeconds: Int64) -> Bool {
        clockSeconds - timestamp > secondsOldMax
    }
}
