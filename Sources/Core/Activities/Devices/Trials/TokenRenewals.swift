import CarillonDelivery
import CarillonPrimitives

/// Paces the refreshing of the registration times of old device tokens that APNs has just accepted. Each refresh costs
/// a replicated write, and one topic start may find a million. If one is lost, the token's next start causes another.
struct TokenRenewals {
    private static let perStep: Int = 200
    private static let stepMilliseconds: Int64 = 100
    private static let waitingMax: Int = 4_000_000

    private var waiting = FIFO<Destination>()
    private var left: Int = 0
    private var nextStepAt: BootTime = .distantPast

    mutating func add(_ token: Destination) { if waiting.count < Self.waitingMax { waiting.append(token) } }

    /// Removes and returns the next token to refresh. Nil if none is waiting, or if `perStep` were already taken in
    /// this step.
    mutating func takeDue(now: BootTime) -> Destination? {
        guard !waiting.isEmpty else { return nil }
        if now >= nextStepAt {
            left = Self.perStep
            nextStepAt = now + Self.stepMilliseconds
        }
        guard left > 0 else { return nil }
        left -= 1
        return waiting.removeFirst()
    }
}
