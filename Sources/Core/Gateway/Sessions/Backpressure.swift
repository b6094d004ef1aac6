/// Reduces the producers' *credit* (how many publishes may be unanswered) while many responses wait for the disk, so
/// that producers pause before the node's queue is full.
struct Backpressure {
    /// The number of responses waiting for the disk at which credit shrinks to a quarter.
    let high: Int
    /// The number of waiting responses at which full credit is restored.
    let low: Int
    let fullCredit: Int
    private(set) var isTight = false

    init(waitingMax: Int, fullCredit: Int) {
        high = max(1, waitingMax / 2)
        low = max(0, waitingMax / 8)
        self.fullCredit = fullCredit
    }

    /// How many publishes each session may currently have unanswered.
    var credit: Int { isTight ? max(1, fullCredit / 4) : fullCredit }

    /// Notes how many responses wait for the disk, and returns whether that changed `credit`.
    mutating func observe(waiting: Int) -> Bool {
        let wasTight = isTight
        if waiting >= high { isTight = true }
        if waiting <= low { isTight = false }
        return wasTight != isTight
    }
}
