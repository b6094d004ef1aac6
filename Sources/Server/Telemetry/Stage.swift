/// The six stages that an event passes through, in order. File names, log fields, metric labels and headings use the
/// same words.
public enum Stage: String, Sendable, CaseIterable {
    /// A producer's message arrives.
    case ingest
    /// The event is routed to the owner of its key's shard.
    case route
    /// The event gets a version and a timestamp, and is written to the replicas.
    case replicate
    /// The event waits for pacing and budgets, and may be conflated.
    case admit
    /// The push is sent to APNs or FCM, which responds.
    case dispatch
    /// The outcome is recorded.
    case settle
}
