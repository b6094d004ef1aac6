/// The waiting place beside the newest record. It holds an important record, the end of an earlier instance, or the
/// standing state, while that waits or is in flight.
struct ImportantPlace: Sendable {
    var record: Record
    var ticket: UInt64
    var isHanded: Bool
    var handedAtMilliseconds: Int64
    var batch: UInt64
    /// Whether the record has its own row. One that was handed before it was displaced is of no use after a restart.
    var isStored: Bool
    /// Whether the record is the current state until the newest one is due.
    var stands = false
}
