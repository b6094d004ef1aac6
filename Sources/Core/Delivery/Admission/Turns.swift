/// Start-time fair queueing among the payers that share an app's budget: every payer with something to send gets an
/// equal share, however many keys it queues. A payer's cheap keys have a share of their own, so that a goal on its
/// channel does not wait behind a hundred of its audiences.
struct Turns: Sendable {
    /// A key's position in the queue, with the payer and cost that were charged for it. They are recorded here because
    /// the key's own may change while it waits.
    struct Turn: Sendable {
        fileprivate(set) var number: Int64 = 0
        fileprivate let payer: UInt32
        fileprivate let cost: Int32

        fileprivate var share: UInt64 { UInt64(payer) << 1 | (cost > Turns.cheapMax ? 1 : 0) }
    }

    /// The highest cost of a cheap key: a channel, or the devices of one person.
    private static let cheapMax = 16

    /// The latest turn that was released: the queue's virtual time.
    private var current: Int64 = 0
    /// The next turn of each share. A payer has two shares, one for its cheap keys and one for the others.
    private var next: [UInt64: Int64] = [:]

    /// Returns the payer's next turn, and moves its following turn back by `cost`.
    mutating func take(_ payer: UInt32, cost: Int) -> Turn {
        var turn = Turn(payer: payer, cost: Int32(clamping: min(max(cost, 0), TokenBucket.costMax)))
        turn.number = max(current, next[turn.share] ?? current)
        next[turn.share] = turn.number + Int64(turn.cost)
        return turn
    }

    /// Advances to the turn of a released key, so that new keys cannot get an earlier turn.
    mutating func reached(_ turn: Turn?) { current = max(current, turn?.number ?? 0) }

    /// Refunds the charge for a key that the reserve released early. The queue did not advance for it, so steady use of
    /// the reserve would otherwise delay its payer's turns without bound. A turn that has passed is not refunded.
    mutating func refund(_ turn: Turn?) {
        guard let turn, turn.number >= current, let following = next[turn.share] else { return }
        next[turn.share] = max(current, following - Int64(turn.cost))
    }

    /// Forgets the payers' past usage. Called when the queue is empty.
    mutating func rest() {
        guard !next.isEmpty else { return }
        current = next.values.reduce(current, max)
        next.removeAll(keepingCapacity: true)
    }
}
