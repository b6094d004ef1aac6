import CarillonDelivery
import CarillonPrimitives

/// The retry schedule of update tokens whose environment is unavailable. Times are milliseconds since boot.
struct SuspendedTokens {
    static let pauseMilliseconds: Int64 = 10_000
    /// Each retry writes rows, which must not crowd out the app's own environment.
    private static let perSecondMax: Int = 500

    private var queue: FIFO<(token: Destination, dueAt: Int64)> = FIFO()
    private var queued: Set<Destination> = []
    private var nextBatchAt: Int64 = .min

    mutating func add(_ token: Destination, now: Int64) {
        if queued.insert(token).inserted { queue.append((token, now + Self.pauseMilliseconds)) }
    }

    mutating func takeDue(now: Int64) -> [Destination] {
        var due: [Destination] = []
        while now >= nextBatchAt, due.count < Self.perSecondMax, let first = queue.first, first.dueAt <= now {
            _ = queue.removeFirst()
            queued.remove(first.token)
            due.append(first.token)
        }
        if !due.isEmpty { nextBatchAt = now + 1_000 }
        return due
    }
}
