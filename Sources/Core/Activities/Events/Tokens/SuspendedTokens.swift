import CarillonDelivery
import CarillonPrimitives

/// The retry schedule of update tokens whose APNs environment (sandbox or production) is unavailable.
struct SuspendedTokens {
    static let pauseMilliseconds: Int64 = 10_000
    /// The most tokens retried in a second. Each retry writes rows, which must not slow down the app's working
    /// environment.
    private static let perSecondMax: Int = 500

    private var queue = FIFO<(token: Destination, dueAt: BootTime)>()
    private var queued: Set<Destination> = []
    private var nextBatchAt: BootTime = .distantPast

    mutating func add(_ token: Destination, now: BootTime) {
        if queued.insert(token).inserted { queue.append((token, now + Self.pauseMilliseconds)) }
    }

    mutating func takeDue(now: BootTime) -> [Destination] {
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
