internal import CarillonTelemetry
internal import Wire

/// The round-trip times of pings to live members, from sending until the core has handled the response. Any delay in
/// the control plane of either node shows here.
///
/// They are measured here rather than in the core, whose clock counts milliseconds and stands still within a turn.
struct PingTimes {
    /// The maximum number of outstanding pings. Beyond it, the oldest is dropped and counts as unanswered.
    static let capacity = 1024
    /// A ping counts as unanswered after this many microseconds without a response.
    static let timeoutMicroseconds: Int64 = 10_000_000

    private struct Ping {
        let node: NodeID
        let sequence: UInt32
        let sentAt: Int64
    }

    /// The pings that await a response, oldest first.
    private var underWay: [Ping] = []
    /// Round trips in microseconds.
    private(set) var roundTrips = LatencyHistogram()
    /// The number of pings that got no response in time.
    private(set) var unanswered: UInt64 = 0

    /// Records a sent ping; `now` is in microseconds. A repeated ping is timed from its first attempt.
    mutating func sent(_ sequence: UInt32, to node: NodeID, now: Int64) {
        expire(now: now)
        guard position(of: sequence, node) == nil else { return }
        if underWay.count >= Self.capacity { giveUp(1) }
        underWay.append(Ping(node: node, sequence: sequence, sentAt: now))
    }

    /// Records the round trip of a ping. Unexpected responses are ignored.
    mutating func answered(_ sequence: UInt32, by node: NodeID, now: Int64) {
        expire(now: now)
        guard let position = position(of: sequence, node) else { return }
        roundTrips.record(now - underWay.remove(at: position).sentAt)
    }

    private func position(of sequence: UInt32, _ node: NodeID) -> Int? {
        underWay.lastIndex { $0.sequence == sequence && $0.node == node }
    }

    private mutating func expire(now: Int64) {
        giveUp(underWay.prefix { $0.sentAt + Self.timeoutMicroseconds <= now }.count)
    }

    private mutating func giveUp(_ count: Int) {
        guard count > 0 else { return }
        underWay.removeFirst(count)
        unanswered += UInt64(count)
    }
}
