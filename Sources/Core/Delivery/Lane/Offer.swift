/// Lets the core match a lane's reports to its offer. Lanes only copy it into their reports.
public struct Offer: Sendable, Hashable {
    /// What is offered.
    public enum Subject: Sendable {
        /// A published event, or the start or fallback notification that is sent in its place.
        case event
        /// The end that removes one card after a sign-out or a renewal. It belongs to no event.
        case dismissal
        /// A resend of the newest state, so that FCM stores it for offline devices. Nothing waits for its report.
        case reminder
    }

    /// Identifies the event within its key. Unlike the version, it stays the same when the event gets a fresh
    /// timestamp.
    public var event: UInt64
    /// Numbers the offers of a key, so that a late report is not mistaken for one on the latest offer.
    public var number: UInt64
    /// Whether the outcome counts for the event's receipt.
    public var counts: Bool
    /// What kind of push was offered, which decides which part of the owner gets the report.
    public var subject: Subject

    /// Makes an offer; the defaults belong to no event.
    public init(subject: Subject = .event, event: UInt64 = 0, number: UInt64 = 0, counts: Bool = false) {
        self.subject = subject
        self.event = event
        self.number = number
        self.counts = counts
    }
}
