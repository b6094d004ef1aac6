/// The node's side of a session's flow control. The *credit* is how many publishes may await a response at once.
///
/// After the credit is lowered, up to `old credit - unanswered` publishes may arrive that were sent before the producer
/// knew. That many are checked against the old credit, and then the new one applies. The `credit` message needs no
/// acknowledgment, because messages stay in order in both directions.
///
/// `credit` is always between 0 and `ProducerProtocol.creditMax`. `unanswered` can exceed it only after it has been
/// lowered. The caller must report exactly one response for each request that was counted, and none for one that was
/// not.
public struct NodeCredit: Hashable, Sendable {
    /// How many publishes may be unanswered at once, as last sent to the producer.
    public private(set) var credit: Int
    /// The number of counted publishes that await a response.
    public private(set) var unanswered = 0
    /// The number of other counted requests that await a response.
    public private(set) var unansweredRequests = 0
    private var underWay = 0
    private var former: Int

    /// Starts a session with `credit`, the number of unanswered publishes that its `ready` message allows.
    public init(credit: Int) {
        let credit = Self.clamped(credit)
        self.credit = credit
        former = credit
    }

    private static func clamped(_ credit: Int) -> Int { min(max(credit, 0), ProducerProtocol.creditMax) }

    /// Counts a publish. Returns false if it exceeds the credit; it is then not counted, and must be refused with
    /// `overloaded`.
    public mutating func takePublish() -> Bool {
        let limit = underWay > 0 ? max(former, credit) : credit
        underWay = max(0, underWay - 1)
        guard unanswered < limit else { return false }
        unanswered += 1
        return true
    }

    /// Records that an `ack` or `nack` was sent for a publish that `takePublish` counted.
    public mutating func notePublishResponse() {
        precondition(unanswered > 0, "more answers than publishes: \(self)")
        unanswered -= 1
    }

    /// Counts a request other than a publish. Returns false if too many are pending; it must then be refused with
    /// `overloaded`.
    public mutating func takeRequest() -> Bool {
        guard unansweredRequests < ProducerProtocol.unansweredRequestsMax else { return false }
        unansweredRequests += 1
        return true
    }

    /// Records that a response was sent for a request that `takeRequest` counted.
    public mutating func noteRequestResponse() {
        precondition(unansweredRequests > 0, "more answers than requests: \(self)")
        unansweredRequests -= 1
    }

    /// Sets the credit. Returns true if it has changed, in which case the producer must be sent a `credit` message.
    public mutating func change(to new: Int) -> Bool {
        let new = Self.clamped(new)
        guard new != credit else { return false }
        if new < credit {
            // An earlier, higher credit that is still being phased out also bounds what may be in transit.
            former = underWay > 0 ? max(former, credit) : credit
            underWay = max(0, former - unanswered)
        }
        credit = new
        return true
    }
}
