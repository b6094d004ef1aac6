/// Part of I25: a core comes to rest. It counts the turns in a row that end with the next one already due.
///
/// A backlog takes many such turns, the more so where a plan makes them small. So reading more tokens resets the count,
/// and a turn is not counted if it shortens a queue: of keys that wait to send, of unread requests, or of shards to
/// load and their requests. That turn does not reset the count, so a core that keeps refilling a queue still fails.
struct RestCheck {
    private(set) var restlessTurns: Int = 0
    private var last: (tokens: Int, waiting: Int, unread: Int, unloaded: Int) = (0, 0, 0, 0)

    mutating func countTurn(isNextDue: Bool, tokens: Int, waiting: Int, unread: Int, unloaded: Int = 0) {
        if !isNextDue || tokens > last.tokens {
            restlessTurns = 0
        } else if waiting >= last.waiting, unread >= last.unread, unloaded >= last.unloaded {
            restlessTurns += 1
        }
        last = (tokens, waiting, unread, unloaded)
    }
}
