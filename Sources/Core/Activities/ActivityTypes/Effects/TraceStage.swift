package import CarillonDelivery

/// A step of an event that the owner sees. The gateway reports the Ingest and Route steps, and the acknowledgement ends
/// Replicate (Docs/Internals/Architecture.md).
package enum TraceStage: Hashable, Sendable {
    /// The event became the latest record of the key that has this ticket.
    case accepted(EventRecord, ticket: UInt64)
    /// The event was released to the lanes.
    case admitted
    /// The event was released to the lanes after being deferred for this reason.
    case admittedAfter(Deferral)
    /// The event leaves with a later timestamp than it was accepted with.
    case timestampRenewed
    /// A lane could not deliver the event and tries again.
    case retried(reason: String)
    /// The event has its outcome.
    case settled(EventOutcome)
}
