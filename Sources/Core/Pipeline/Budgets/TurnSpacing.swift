import CarillonPrimitives

/// Decides when the core rests between its turns, so that small requests share flushes and frames
/// (Docs/Decisions/0015).
///
/// Resting would slow callers that wait for their responses. So each cycle begins by measuring the rate of requests
/// without rests, and the rests end as soon as that rate falls. Cycles follow the wall clock, so that all nodes measure
/// at once: one node's rests alone would hardly slow a caller that uses them all.
struct TurnSpacing: Sendable {
    private static let cycleMilliseconds: Int64 = 5_000
    private static let measureMilliseconds: Int64 = 300
    /// A longer `gather_ms` is meant for a feed, and must not delay leases and HTTP.
    private static let windowMillisecondsMax: Int64 = 10
    private static let shortfallMin: Double = 30
    /// Callers that were slowed at once, or in two trials in a row, are tried again only in one of this many cycles.
    private static let retryCycles: Int64 = 6

    private let windowMilliseconds: Int64
    /// With fewer turns that take requests during the measurement, too few would be saved.
    private let turnsMin: Int
    private var cycle: Int64 = 0
    private var measured: (requests: Int, turns: Int) = (0, 0)
    /// By how many requests the stream has lately fallen behind `keptShare`.
    private var shortfall: Double = 0
    private var lastTurnAt: WallTime = .zero
    private var nextCycle: Int64 = 0
    private var hasFailed: Bool = false

    /// `gatherMilliseconds` is about the delay that the rests on a request's way may add up to.
    init(gatherMilliseconds: Int64, turnsMin: Int) {
        windowMilliseconds = min(gatherMilliseconds, Self.windowMillisecondsMax)
        self.turnsMin = turnsMin
    }

    /// Records a turn that took `requests`, and returns the milliseconds from its start to the earliest next turn.
    /// `flushingNodes` is the number of nodes if all store its changes, as for the registry.
    mutating func interval(after requests: Int, flushingNodes: Int, now: WallTime) -> Int64 {
        defer { lastTurnAt = now }
        let (current, elapsed): (Int64, Int64) = now.milliseconds.quotientAndRemainder(
            dividingBy: Self.cycleMilliseconds)
        if current < cycle { nextCycle = current }
        if current != cycle {
            cycle = current
            measured = (0, 0)
            shortfall = 0
        }
        guard elapsed >= Self.measureMilliseconds else {
            measured = (measured.requests + requests, measured.turns + min(1, requests))
            return 0
        }
        guard measured.turns >= turnsMin, cycle >= nextCycle else { return 0 }
        guard keepsRate(requests, in: now - lastTurnAt) else {
            let wasSlowedAtOnce: Bool = elapsed < 2 * Self.measureMilliseconds
            let hasFailedAgain: Bool = hasFailed && cycle == nextCycle
            let pause: Int64 = wasSlowedAtOnce || hasFailedAgain ? Self.retryCycles : 1
            nextCycle = (cycle / pause + 1) * pause
            hasFailed = true
            return 0
        }
        return windowMilliseconds * Int64(min(10, max(3, flushingNodes * 2 / 3))) / 10
    }

    /// A steady stream keeps this share of its measured rate, give or take `shortfallMin` requests or a few windows.
    /// More turns make the measurement more exact.
    private var keptShare: Double { max(0.75, 1 - 3 / Double(measured.turns).squareRoot()) }

    private mutating func keepsRate(_ requests: Int, in milliseconds: Int64) -> Bool {
        let rate: Double = keptShare * Double(measured.requests) / Double(Self.measureMilliseconds)
        shortfall = max(0, shortfall + rate * Double(milliseconds) - Double(requests))
        return shortfall < max(Self.shortfallMin, rate * Double(3 * windowMilliseconds))
    }
}
