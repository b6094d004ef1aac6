/// What became of an event. The names are used in receipts, metrics and command output.
public enum Outcome: String, Sendable, CaseIterable {
    /// Stored; not yet handed to APNs.
    case accepted
    /// APNs answered 200. It does not report whether devices received the event.
    case apnsAccepted = "apns_accepted"
    /// A newer event of its key took its place before it was sent.
    case superseded
    /// APNs has put the event off or cannot be reached, and it is tried again. This outcome is not final.
    case deferred
    /// The event's `expires_at_ms` passed before it was sent.
    case expired
    /// APNs refused it, or every destination is gone; the reason says more.
    case failed
    /// The event may have arrived: its answer was lost, or a former owner may have sent it.
    case unknown

    /// Whether nothing more will be heard of the event.
    public var isFinal: Bool { self != .accepted && self != .deferred }
}
