package import CarillonDelivery
package import Wire

/// A step on an event's path that its owner reports for tracing. The gateway reports the earlier steps; see "The path
/// of an event" in Docs/Internals/Architecture.md.
package enum TraceStage: Hashable, Sendable {
    /// The owner has named an event of a `put` or `end`, so no earlier step could be traced. The call had then waited
    /// for this many milliseconds.
    case called(Key, producer: [UInt8], waited: Int32)
    /// The event became the newest record of its key. `keyHandle` identifies that key to the lanes (see `KeyHandles`).
    case accepted(EventRecord, keyHandle: UInt64)
    /// The event was released to the lanes.
    case admitted
    /// The event was released to the lanes after being deferred for this reason.
    case admittedAfter(Deferral)
    /// The event got a fresh timestamp before it was sent.
    case timestampRenewed
    /// A lane could not deliver the event and tries again.
    case retried(reason: String)
    /// The event has its outcome.
    case settled(EventOutcome)
}
