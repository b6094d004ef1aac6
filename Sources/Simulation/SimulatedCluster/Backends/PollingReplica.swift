/// One process of a polling backend. It states the latest data that it knows about once a second. Now and then its
/// data is stuck for a while, or a call is delayed on its way.
struct PollingReplica {
    /// A `put` or `end`.
    struct Call {
        let reading: Feed.Reading
        let revision: Int64
        /// Whether the replica has given up on it, and goes on without its response.
        var isStraggler: Bool = false
    }

    private let revisesEveryPoll: Bool
    /// Whether it calls as soon as its data changes.
    private let isEager: Bool
    private var known: Call?
    private var stuckUntil: Int64 = 0
    private var nextAt: Int64 = 0
    private var isWaiting: Bool = false
    private var stragglers: [(at: Int64, call: Call)] = []

    init(revisesEveryPoll: Bool, isEager: Bool = false) {
        self.revisesEveryPoll = revisesEveryPoll
        self.isEager = isEager
    }

    /// Returns the calls that reach the cluster now.
    mutating func step(latest: Feed.Reading, now: Int64, _ dice: inout Dice) -> [Call] {
        let late: [Call] = stragglers.filter { $0.at <= now }.map(\.call)
        stragglers.removeAll { $0.at <= now }
        let hasNews: Bool = isEager && now >= stuckUntil && latest.number != known?.reading.number
        guard !isWaiting, now >= nextAt || hasNews else { return late }
        nextAt = now + dice.between(300, 1_500)
        if now >= stuckUntil {
            known = Call(reading: latest, revision: revisesEveryPoll ? now : Int64(latest.number))
            if dice.chance(perMille: 50) { stuckUntil = now + dice.between(3_000, 15_000) }
        }
        guard var call = known else { return late }
        guard dice.chance(perMille: 150) else {
            isWaiting = true
            return late + [call]
        }
        // Some come after the minute in which an end refuses every call.
        call.isStraggler = true
        stragglers.append((now + dice.below(dice.chance(perMille: 200) ? 100_000 : 15_000), call))
        return late
    }

    mutating func complete(_ call: Call) { isWaiting = isWaiting && call.isStraggler }
}
