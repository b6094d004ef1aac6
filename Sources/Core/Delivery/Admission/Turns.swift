/// Start-time fair queueing among the producers (*payers*) that share an app's budget: each gets an equal share,
/// however many keys it queues. A payer's keys with few destinations get a separate share, so that a goal on its
/// channel does not wait behind a hundred of its larger activities.
struct Turns: Sendable {
    /// A key's position in the queue, with the producer (`payer`) and cost that were charged for it. They are recorded
    /// here because the key's own may change while it waits.
    struct Turn: Sendable {
        fileprivate(set) var number: Int64 = 0
        fileprivate let payer: UInt32
        fileprivate let cost: Int32

        fileprivate var share: UInt64 { UInt64(payer) << 1 | (cost > Turns.cheapMax ? 1 : 0) }
    }

    /// The highest cost at which a key is queued in its producer's share for cheap keys. It covers a channel, or the
    /// devices of one person.
    private static let cheapMax = 16

    /// The highest `Turn.number` that was released so far, which is the fair queue's virtual time.
    private var current: Int64 = 0
    /// The next `Turn.number` by `Turn.share`. A producer has two shares, one for its cheap keys and one for the
    /// others.
    private var next: [UInt64: Int64] = [:]

    /// Returns the queue position for a key of the producer `payer`, and delays that producer's next key by `cost`.
    mutating func assign(_ payer: UInt32, cost: Int) -> Turn {
        var turn = Turn(payer: payer, cost: Int32(clamping: min(max(cost, 0), TokenBucket.costMax)))
        turn.number = max(current, next[turn.share] ?? current)
        next[turn.share] = turn.number + Int64(turn.cost)
        return turn
    }

    /// Advances to the turn of a released key, so that new keys cannot get an earlier turn.
    mutating func reached(_ turn: Turn?) { current = max(current, turn?.number ?? 0) }

    /// Refunds the charge for a key that the reserve released early. The queue did not advance for it, so steady use of
    /// the reserve would otherwise delay the producer's turns without bound. A turn that has passed is not refunded.
    mutating func refund(_ turn: Turn?) {
        guard let turn, turn.number >= current, let following = next[turn.share] else { return }
        next[turn.share] = max(current, following - Int64(turn.cost))
    }

    /// Forgets the producers' past usage. Called when the queue is empty.
    mutating func rest() {
        guard !next.isEmpty else { return }
        current = next.values.reduce(current, max)
        next.removeAll(keepingCapacity: true)
    }
}
