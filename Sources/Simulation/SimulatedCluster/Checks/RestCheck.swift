/// Part of I25: a core comes to rest. It counts the turns in a row that end with the next one already due.
///
/// A backlog takes many such turns, the more so where a plan makes them small. So reading more tokens resets the count,
/// and a turn is not counted if it adopts a shard, or shortens the queue of keys that wait to send or of unread
/// requests. That turn does not reset the count, which a core that keeps refilling a queue therefore still reaches.
struct RestCheck {
    private(set) var restlessTurns: Int = 0
    private var last: (tokens: Int, waiting: Int, unread: Int, adopted: UInt64) = (0, 0, 0, 0)

    mutating func countTurn(isNextDue: Bool, tokens: Int, waiting: Int, unread: Int, adopted: UInt64 = 0) {
        if !isNextDue || tokens > last.tokens {
            restlessTurns = 0
        } else if waiting >= last.waiting, unread >= last.unread, adopted <= last.adopted {
            restlessTurns += 1
        }
        last = (tokens, waiting, unread, adopted)
    }
}
