/// What became of an event. The names are used in receipts, metrics and command output.
public enum Outcome: String, Sendable, CaseIterable {
    /// Stored; not yet handed to APNs.
    case accepted
    /// APNs answered 200. It does not report whether devices received the event.
    case apnsAccepted = "apns_accepted"
    /// A newer event of its key took its place before it was sent.
    case superseded
    /// The event waits longer than usual, for a budget or because APNs is paused. This outcome is not final.
    case deferred
    /// The event's `expires_at_ms` passed before it was sent.
    case expired
    /// APNs refused it, or every destination is gone; the reason says more.
    case failed
    /// The event was sent and the answer was lost.
    case unknown

    /// Whether nothing more will be heard of the event.
    public var isFinal: Bool { self != .accepted && self != .deferred }
}
