internal import Wire

/// What is wrong with a machine's drive. These faults outlast restarts and the replacement of the data directory.
struct DiskFaults: Sendable {
    /// The disk is slow until this time.
    var slowUntil: Int64 = 0
    /// Writes fail until this time, with `state` as the reason.
    private(set) var failsUntil: Int64 = 0
    private(set) var state = DiskState.failing
    /// When a commit first succeeded after the last one that failed; nil until then. Retries back off.
    private(set) var workingSince: Int64? = 0
    /// Writes hang until this time.
    private(set) var hangsUntil: Int64 = 0
    /// How many commits succeed before one is made to fail; nil if no failure is planned.
    private var commitsBeforeFailure: Int?

    mutating func fail(_ state: DiskState, until end: Int64) {
        guard state != .hanging else {
            hangsUntil = end
            // The hanging commit succeeds in the end, and the one queued behind it fails.
            commitsBeforeFailure = 1
            return
        }
        failsUntil = end
        self.state = state
    }

    mutating func heal(at time: Int64) {
        slowUntil = 0
        failsUntil = 0
        hangsUntil = min(hangsUntil, time)
        commitsBeforeFailure = nil
    }

    /// Draws how many milliseconds a commit takes that begins now.
    func commitMilliseconds(at time: Int64, _ dice: inout Dice) -> Int64 {
        let usual = dice.between(1, 12)
        return slowUntil > time ? usual + dice.between(50, 900) : usual
    }

    /// Counts a commit, and returns true if it is the one planned to fail.
    mutating func countCommitAndCheckFailure() -> Bool {
        guard let left = commitsBeforeFailure else { return false }
        commitsBeforeFailure = left > 0 ? left - 1 : nil
        return left == 0
    }

    mutating func noteCommit(failed: Bool, at time: Int64) { workingSince = failed ? nil : workingSince ?? time }
}
