/// How old `aps.timestamp` may get, in whole seconds. `KeyTimestamps` issues it.
package enum TimestampRules {
    /// How old a timestamp may be when its record is sent, in seconds (rules S2 and S3).
    static let secondsOldMax: Int64 = 10

    /// Rules S2 and S3: whether a record must have a fresh timestamp before it is sent.
    package static func isStale(_ timestamp: Int64, clockSeconds: Int64) -> Bool {
        clockSeconds - timestamp > secondsOldMax
    }
}
