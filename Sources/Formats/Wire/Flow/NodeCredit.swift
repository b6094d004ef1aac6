/// The node's side of a session's flow control: whether the producer may publish, and when a lowered credit takes
/// effect.
///
/// After the credit is lowered, up to `old credit - unanswered` publishes may arrive that were sent before the producer
/// knew. That many are judged by the old credit, and then the new one applies. The `credit` message needs no
/// acknowledgement, because messages stay in order in both directions.
public struct NodeCredit: Hashable, Sendable {
    /// The credit last sent to the producer.
    public private(set) var credit: Int
    /// Publishes taken and not yet answered.
    public private(set) var unanswered = 0
    /// Other requests taken and not yet answered.
    public private(set) var unansweredRequests = 0
    private var underWay = 0
    private var former: Int

    /// Begins with the credit of `ready`.
    public init(credit: Int) {
        let credit = Self.clamped(credit)
        self.credit = credit
        former = credit
    }

    private static func clamped(_ credit: Int) -> Int { min(max(credit, 0), ProducerProtocol.creditMax) }

    /// Takes a publish; false when it exceeds the credit: it is then not counted and must be refused with `overloaded`.
    public mutating func takePublish() -> Bool {
        let limit = underWay > 0 ? max(former, credit) : credit
        underWay = max(0, underWay - 1)
        guard unanswered < limit else { return false }
        unanswered += 1
        return true
    }

    /// Call with every `ack` or `nack` of a publish that was taken.
    public mutating func notePublishResponse() {
        precondition(unanswered > 0, "more answers than publishes: \(self)")
        unanswered -= 1
    }

    /// Takes another request; false when too many wait: refuse it with `overloaded`.
    public mutating func takeRequest() -> Bool {
        guard unansweredRequests < ProducerProtocol.unansweredRequestsMax else { return false }
        unansweredRequests += 1
        return true
    }

    /// Call with every response to another request that was taken.
    public mutating func noteRequestResponse() {
        precondition(unansweredRequests > 0, "more answers than requests: \(self)")
        unansweredRequests -= 1
    }

    /// Changes the credit; true when `credit` must be sent to the producer.
    public mutating func change(to new: Int) -> Bool {
        let new = Self.clamped(new)
        guard new != credit else { return false }
        if new < credit {
            // A limit that is still being phased out goes on to bound what may be under way.
            former = underWay > 0 ? max(former, credit) : credit
            underWay = max(0, former - unanswered)
        }
        credit = new
        return true
    }
}
