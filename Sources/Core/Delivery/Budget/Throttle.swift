import CarillonPrimitives

/// Lowers an app's rate while many destinations get 429, and raises it again when they stop.
///
/// It halves the measured rate, because the configured one may be far above what is sent. A few throttled destinations
/// are left to the backoff of their lanes.
struct Throttle: Sendable {
    /// The rate is halved after a second in which at least this many destinations, and at least a tenth of all
    /// requests, got 429.
    private static let destinationsMin: Int = 8
    private static let perSecondMin: Double = 4
    /// The reduced rate is lifted after at most this many seconds in which it did not have to be lowered again.
    private static let recoverySeconds: Int = 8

    /// The reduced rate in requests per second; nil while the app is not throttled.
    private(set) var perSecond: Double?
    private(set) var sentLastSecond: Int = 0
    private(set) var slowdowns: Int = 0
    private var secondBegan: BootTime
    private var sent: Int = 0
    private var rejected: Int = 0
    private var destinations: [Destination] = []
    private var calmSeconds: Int = 0

    init(now: BootTime) { secondBegan = now }

    mutating func noteSent(_ count: Int) { sent = max(0, sent + count) }

    mutating func noteThrottled(_ destination: Destination) {
        rejected += 1
        guard destinations.count < Self.destinationsMin, !destinations.contains(destination) else { return }
        destinations.append(destination)
    }

    /// Lowers or raises `perSecond` for each whole second that has ended since the last call. Returns false if none
    /// has. `limit` is the configured rate.
    mutating func advance(now: BootTime, limit: Double) -> Bool {
        let seconds = (now - secondBegan) / 1000
        guard seconds > 0 else { return false }
        secondBegan += seconds * 1000
        for _ in 0..<min(Int(seconds), Self.recoverySeconds + 1) { endSecond(limit: limit) }
        return true
    }

    private mutating func endSecond(limit: Double) {
        if destinations.count >= Self.destinationsMin, rejected * 10 >= sent {
            perSecond = max(Self.perSecondMin, min(perSecond ?? limit, Double(max(sent, rejected))) / 2)
            calmSeconds = 0
            slowdowns += 1
        } else if let rate = perSecond {
            // Raise the rate slowly at first, to stay near the rate that APNs has just accepted.
            calmSeconds += 1
            let raised = rate * (1 + Double(calmSeconds * calmSeconds) / 8)
            perSecond = calmSeconds < Self.recoverySeconds && raised < limit ? raised : nil
        }
        sentLastSecond = sent
        sent = 0
        rejected = 0
        destinations = []
    }
}
