/// The schedule of one of a node's threads: when it has its next turn, and how long it stands still.
struct SimulatedThread: Sendable {
    private var turnAt = Int64.max
    /// The thread is paused until this time, and then processes its whole mailbox.
    private(set) var stillUntil: Int64 = 0
    /// When its latest pause began.
    private(set) var stillSince: Int64 = 0

    func isStill(at time: Int64) -> Bool { stillUntil > time }

    /// Asks for a turn. Returns the time for which it must be scheduled, or nil if one comes by then anyway.
    mutating func wake(at wanted: Int64) -> Int64? {
        let at = max(wanted, stillUntil)
        guard at < turnAt else { return nil }
        turnAt = at
        return at
    }

    /// Uses up the turn that is due. Returns false if none is, because the agenda keeps turns that were superseded.
    mutating func takeTurn(at time: Int64) -> Bool {
        guard turnAt <= time else { return false }
        forgetTurn()
        return true
    }

    mutating func forgetTurn() { turnAt = .max }

    mutating func pause(at time: Int64, for milliseconds: Int64) {
        if !isStill(at: time) { stillSince = time }
        stillUntil = max(stillUntil, time + milliseconds)
    }

    mutating func resume(at time: Int64) { stillUntil = min(stillUntil, time) }

    /// A new process knows nothing of the pauses of the one before.
    mutating func forgetPause() { stillUntil = 0 }
}
