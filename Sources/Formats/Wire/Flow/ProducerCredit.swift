/// The producer's side of a session's flow control. The node grants a *credit*, the number of publishes that may await
/// a response at once.
///
/// `send` must be called only while `available` is above 0, so `unanswered` exceeds `credit` only after the node has
/// lowered the credit. Both are 0 while there is no session.
public struct ProducerCredit: Hashable, Sendable {
    /// How many publishes may be unanswered at once, as the node last said; 0 before its `ready` message.
    public private(set) var credit = 0
    /// Publishes sent and not yet answered.
    public private(set) var unanswered = 0

    /// Begins without credit: nothing may be published before `ready`.
    public init() {}

    /// How many publishes may be sent now.
    public var available: Int { max(0, credit - unanswered) }

    /// Starts a new session. Publishes that got no response in the previous one must be sent again, and are counted
    /// again.
    public mutating func begin(credit: Int) {
        self.credit = credit
        unanswered = 0
    }

    /// The session is lost: nothing may be sent until the next `ready`.
    public mutating func end() {
        credit = 0
        unanswered = 0
    }

    /// Applies a new credit from the node. It may be lower than `unanswered`, in which case nothing can be sent for
    /// now.
    public mutating func change(to credit: Int) { self.credit = credit }

    /// Counts a publish as sent and unanswered. `available` must be above 0.
    public mutating func send() {
        precondition(available > 0, "publish without credit: \(self)")
        unanswered += 1
    }

    /// Counts the `ack` or `nack` of a publish. Do not call it for responses from an earlier session.
    public mutating func answer() {
        unanswered = max(0, unanswered - 1)
    }
}
