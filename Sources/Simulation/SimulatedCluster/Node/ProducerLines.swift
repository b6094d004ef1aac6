internal import CarillonGateway
import CarillonPrimitives

/// The connections of producers to one run of a node. A producer has at most one, which begins with `hello`. A
/// `QuotaTracker` lets them in and is told of them as in a real node, where each name has one key.
struct ProducerLines: Sendable {
    /// The default limits of a producer. Those of the gateway and of HTTP do not apply here.
    private static let limits: ListenerLimits = {
        var caller = CallerLimits.unlimited
        caller.sessions = 64
        caller.requestsPerSecond = 50_000
        return ListenerLimits(caller: caller, connectionsPerMinute: 60, httpRequests: 256, waitingBytes: 64 << 20)
    }()

    private var quotaTracker = QuotaTracker(limits: [:], otherLimits: Self.limits)
    /// A separate generator keeps the failed connections from changing the other random numbers.
    private var dice: Dice
    /// The number of the latest connection that ended without a message, far above those of the others.
    private var lastSilent: UInt64 = 1 << 62
    private var byProducer: [Int: UInt64] = [:]
    /// The connections whose producers say `hello` before their next request.
    private var ungreeted: Set<UInt64> = []

    init(seed: UInt64 = 0) { dice = Dice(seed: seed) }

    subscript(producer: Int) -> UInt64? { byProducer[producer] }

    /// Returns the producer's connection. If it has none, it gets a new one with the number after `last`, or nil if the
    /// tracker refuses that. `now` is in milliseconds since boot.
    mutating func open(for producer: Int, last: inout UInt64, now: Int64) -> UInt64? {
        if let line = byProducer[producer] { return line }
        guard allows(last + 1, of: producer, now: now) else { return nil }
        last += 1
        quotaTracker.noteReceived(last, of: Seat.user(producer))
        quotaTracker.hidden.noteReceived(last, with: Seat.credential(producer))
        byProducer[producer] = last
        requireHello(on: last)
        return last
    }

    mutating func requireHello(on line: UInt64) { ungreeted.insert(line) }

    /// Returns true if the producer has to say `hello` now.
    mutating func greet(on line: UInt64) -> Bool { ungreeted.remove(line) != nil }

    /// Breaks the producer's connection. Its next few break before their first message, of which no node is told.
    mutating func close(for producer: Int, now: Int64) {
        guard byProducer.removeValue(forKey: producer) != nil else { return }
        quotaTracker.ended(Seat.user(producer))
        for _ in 0..<1 + dice.below(8) {
            lastSilent += 1
            _ = allows(lastSilent, of: producer, now: now)
        }
    }

    /// Says what the tracker still holds against a producer some seconds after `now`, beyond its open connection.
    func leak(of producer: Int, now: Int64) -> String? {
        var later = self
        let user = Seat.user(producer)
        let then = now + 3_000
        later.check(now: then)
        let counted = later.quotaTracker.reports.first { $0.name == user }?.connections ?? 0
        let silent = later.quotaTracker.silentCount(of: user, as: Seat.credential(producer))
        let open = byProducer[producer] == nil ? 0 : 1
        guard counted == open, silent == 0 else {
            return "\(user) has \(open) connections, and the book counts \(counted) and \(silent) silent ones"
        }
        return later.allows(lastSilent + 1, of: producer, now: then) ? nil : "\(user) is locked out"
    }

    private mutating func allows(_ line: UInt64, of producer: Int, now: Int64) -> Bool {
        check(now: now)
        return quotaTracker.allowsCaller(
            line, of: Seat.user(producer), as: Seat.credential(producer), now: BootTime(milliseconds: now))
    }

    /// A real node looks ten times a second. Only a new connection depends on the result, so the world looks then.
    /// No open connection is silent, hidden or has bytes waiting, so the tracker needs to be shown none.
    private mutating func check(now: Int64) {
        if quotaTracker.hidden.isCountDue(now: BootTime(milliseconds: now)) {
            quotaTracker.hidden.counted(0, now: BootTime(milliseconds: now))
        }
        _ = quotaTracker.excess([], now: BootTime(milliseconds: now))
    }
}
