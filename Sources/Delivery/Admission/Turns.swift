/// Start-time fair queueing among the payers that share an app's budget: every payer with something to send gets an
/// equal share, however many keys it queues.
struct Turns: Sendable {
    /// The latest turn that was released: the queue's virtual time.
    private var current: Int64 = 0
    /// The next turn of each payer.
    private var next: [UInt32: Int64] = [:]

    /// Returns the payer's next turn, and moves its following turn back by `cost`.
    mutating func take(_ payer: UInt32, cost: Int) -> Int64 {
        let turn = max(current, next[payer] ?? current)
        next[payer] = turn + Int64(min(max(cost, 0), TokenBucket.costMax))
        return turn
    }

    /// Advances to the turn of a released key, so that new keys cannot get an earlier turn.
    mutating func reached(_ turn: Int64) { current = max(current, turn) }

    /// Forgets the payers' past usage. Called when the queue is empty.
    mutating func rest() {
        guard !next.isEmpty else { return }
        current = next.values.reduce(current, max)
        next.removeAll(keepingCapacity: true)
    }
}
