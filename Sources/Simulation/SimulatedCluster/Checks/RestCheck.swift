/// Part of I25: a core comes to rest. It counts the turns in a row that end with the next one already due.
///
/// A backlog takes many such turns, the more so where a plan makes them small. So reading more tokens resets the count,
/// and a turn that shortens the queue of keys that wait to send is not counted. That turn does not reset the count,
/// which a core that keeps refilling the queue therefore still reaches.
struct RestCheck {
    private(set) var restlessTurns: Int = 0
    private var last: (tokens: Int, waiting: Int) = (0, 0)

    mutating func countTurn(isNextDue: Bool, tokens: Int, waiting: Int) {
        if !isNextDue || tokens > last.tokens {
            restlessTurns = 0
        } else if waiting >= last.waiting {
            restlessTurns += 1
        }
        last = (tokens, waiting)
    }
}
