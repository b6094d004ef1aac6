import CarillonPrimitives

/// Measures whether large audiences delay the responses to small pushes at one host.
///
/// It learns the host's usual latency from requests that had no large audience beside them. A host that is slow for
/// everyone therefore causes no delay here. Those requests can be slow because the node is busy, so faster responses
/// under load correct the estimate.
final class ResponseDelay {
    /// How much longer than usual a response may take, in milliseconds.
    static let targetMilliseconds: Double = 40
    /// The number of responses over which the usual latency is averaged.
    private static let samplesMax: Double = 256
    /// Large audiences stop yielding after this long without a small push.
    private static let smallMemoryMilliseconds: Int64 = 10_000
    /// They also start afresh after this long without load, which outlasts the pauses between a match's updates.
    private static let loadMemoryMilliseconds: Int64 = 60_000

    /// The mean latency without load, in milliseconds; 0 before the first response.
    private(set) var usualMilliseconds: Double = 0
    /// How many small pushes have missed the target under load.
    private(set) var lateCount: Int = 0
    private var samples: Double = 0
    private var loadedAt: BootTime = .distantPast
    private var smallAt: BootTime = .distantPast
    private var hasBeenLate: Bool = false

    /// Whether large audiences must keep to their `BulkWindow`.
    func asksToYield(now: BootTime) -> Bool {
        hasBeenLate && now < smallAt + Self.smallMemoryMilliseconds && now < loadedAt + Self.loadMemoryMilliseconds
    }

    /// Notes the mean latency of many requests under load, which the usual latency cannot exceed.
    func noteLoaded(meanMilliseconds: Double) { usualMilliseconds = min(usualMilliseconds, meanMilliseconds) }

    /// Notes that enough requests are in flight to queue behind each other.
    func noteLoad(now: BootTime) {
        hasBeenLate = asksToYield(now: now)
        loadedAt = now
    }

    func noteResponse(departedAt: BootTime, isSmall: Bool, now: BootTime) {
        if isSmall {
            hasBeenLate = asksToYield(now: now)
            smallAt = now
        }
        let excess = Double(now - departedAt) - usualMilliseconds
        if departedAt > loadedAt {
            samples = min(samples + 1, Self.samplesMax)
            usualMilliseconds += excess / samples
        } else if isSmall, samples > 0, excess > Self.targetMilliseconds {
            hasBeenLate = true
            lateCount += 1
        }
    }
}
