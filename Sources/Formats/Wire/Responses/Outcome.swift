/// What became of an event. The names are used in receipts, metrics and command output.
public enum Outcome: String, Sendable, CaseIterable {
    /// Stored; not yet handed to APNs.
    case accepted
    /// APNs or FCM accepted at least one push. Neither reports whether a device received it.
    case apnsAccepted = "apns_accepted"
    /// A newer event of its key took its place before it was sent.
    case superseded
    /// APNs or FCM is failing, throttling or unreachable, and the event will be retried. This outcome is not final.
    case deferred
    /// The event's `expires_at_ms` passed before it was sent.
    case expired
    /// No push was accepted, for example because APNs refused it or every token is dead. `EventReport.reason` says why.
    case failed
    /// The event may have arrived: its response was lost, or a former owner may have sent it.
    case unknown

    /// Whether the outcome can no longer change.
    public var isFinal: Bool { self != .accepted && self != .deferred }
}
