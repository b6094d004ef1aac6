internal import CarillonDelivery

/// The plan `expiry`: some events are of no use after a time, and some of those have a `not_before_ms` too.
/// Some tokens are throttled as in the plan `followers`, so that events expire while they wait.
extension World {
    /// How far a node's agreed time may drift within one lease, in milliseconds.
    private static var driftMilliseconds: Int64 { 200 }

    /// I30: no event is chosen for sending after its `expires_at_ms`, allowing for the error of the agreed time.
    mutating func checkExpiry(_ node: SimulatedNode, _ mark: EventMark) {
        guard let expiry = producer(of: mark).expiries[mark] else { return }
        let late = node.choseAt - expiry - scheme.clocksBehindMost
        if late > Self.driftMilliseconds { fail(.nothingIsLate, node, "chooses \(mark) \(late) ms after its expiry") }
    }

    /// Whether a node may believe that an event has expired. A node without a lease goes by its own clock.
    func mayHaveExpired(_ mark: EventMark) -> Bool {
        let own: Int64 = faults.contains(.wrongClock) ? 7_000 : faults.contains(.clocks) ? 2_000 : 0
        let latest = time + max(own, scheme.clocksAheadMost) + Self.driftMilliseconds
        return producer(of: mark).expiries[mark].map { $0 <= latest } ?? false
    }
}
