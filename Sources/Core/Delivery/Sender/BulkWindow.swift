import CarillonPrimitives

/// Limits a route's requests in flight for large audiences (`PushItem.isBulk`) while they delay small pushes.
///
/// Requests beyond the current rate times the usual latency only queue: in socket buffers, at the host, and as
/// responses that the sending loop must read first. The window keeps that queue near `ResponseDelay`'s target. It
/// removes waiting rather than work, so it costs little throughput.
struct BulkWindow {
    /// The requests that have departed since the last decision. Earlier ones say nothing about its effect.
    private struct Round {
        var since: BootTime = .distantPast
        var peak: Int = 0
        var responses: Int = 0
        var milliseconds: Int64 = 0
    }

    /// The window shrinks only above this much queueing, so that noise around the target leaves it alone.
    private static let shrinkAboveMilliseconds: Double = ResponseDelay.targetMilliseconds * 1.5
    /// If shrinking this many times in a row has not helped, the host itself may have slowed down. The window then
    /// drops to its floor, where the usual latency is measured again.
    private static let shrinksMax: Int = 2

    let delay: ResponseDelay
    /// The most requests that may be in flight; nil while large audiences need not yield.
    private(set) var size: Int?
    private let floor: Int
    private var inFlight: Int = 0
    private var round = Round()
    private var shrinks: Int = 0

    init(floor: Int, delay: ResponseDelay) {
        self.floor = floor
        self.delay = delay
    }

    var room: Int { size.map { max(0, $0 - inFlight) } ?? .max }

    /// Small pushes take turns with large audiences in the lanes, so a few requests may exceed the floor.
    private var isLoaded: Bool { inFlight > floor + floor / 4 }

    /// Removes the limit if small pushes no longer need it.
    mutating func expire(now: BootTime) {
        if !delay.asksToYield(now: now) {
            size = nil
            shrinks = 0
        }
    }

    mutating func noteRequest(now: BootTime) {
        inFlight += 1
        round.peak = max(round.peak, inFlight)
        if isLoaded { delay.noteLoad(now: now) }
    }

    /// Notes the end of a request, with or without a response.
    mutating func noteEnd(now: BootTime) {
        if isLoaded { delay.noteLoad(now: now) }
        inFlight -= 1
    }

    /// Notes a response, and decides on the size once a whole window of them has arrived.
    mutating func noteResponse(departedAt: BootTime, now: BootTime) {
        guard departedAt >= round.since else { return }
        round.responses += 1
        round.milliseconds += now - departedAt
        guard round.responses >= max(floor, round.peak) else { return }
        let latency = Double(round.milliseconds) / Double(round.responses)
        delay.noteLoaded(meanMilliseconds: latency)
        if delay.asksToYield(now: now) { resize(latency: latency) }
        round = Round(since: now)
    }

    private mutating func resize(latency: Double) {
        let usual: Double = delay.usualMilliseconds
        let target: Double = ResponseDelay.targetMilliseconds
        let queueing: Double = max(0, latency - usual)
        shrinks = queueing > Self.shrinkAboveMilliseconds && round.peak > floor ? shrinks + 1 : 0
        if shrinks > Self.shrinksMax {
            size = floor
        } else if shrinks > 0 {
            // By Little's law, this many requests sustain the round's rate with just the target's queueing.
            let enough = Int(Double(round.peak) * (usual + target) / latency)
            size = max(floor, enough, min(round.peak, size ?? 0) / 2)
        } else if let current = size, round.peak >= current, queueing < target {
            // Double without any queueing, and approach the target gently.
            let slack: Double = 1 - queueing / target
            size = current + Int(Double(current) * slack * slack)
        }
    }
}

/// How one route's large audiences yield to small pushes, for metrics.
package struct Yielding: Sendable, Hashable {
    /// The size of the `BulkWindow`; 0 while there is no limit.
    package var window: Int = 0
    /// The host's mean latency without load, in milliseconds.
    package var usualMilliseconds: Int = 0
    /// How many small pushes have missed the target under load.
    package var latePushes: Int = 0

    package init() {}

    /// Adds the values of another route or sending loop.
    package mutating func add(_ other: Yielding) {
        window += other.window
        usualMilliseconds = max(usualMilliseconds, other.usualMilliseconds)
        latePushes += other.latePushes
    }
}
