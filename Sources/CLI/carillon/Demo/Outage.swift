/// What the demo has seen since it killed a node. Times are milliseconds since boot.
struct Outage {
    /// A node that serves the match, and the time of the first ack in its epoch.
    struct Owner: Equatable {
        let name: String
        let epoch: Int64
        let since: Int64
    }

    /// For how long the killed node stays away after the failover.
    private static let restMilliseconds: Int64 = 3000

    let victim: String
    let killedAt: Int64
    private let epoch: Int64
    private(set) var successor: Owner?
    /// From the kill to the next update that APNs accepted for the channel.
    private(set) var gapMilliseconds: Int64?
    private(set) var isRestarted: Bool = false

    init(victim: String, epoch: Int64, killedAt: Int64) {
        self.victim = victim
        self.epoch = epoch
        self.killedAt = killedAt
    }

    /// Whether another node serves the match, and APNs has had an update.
    var isOver: Bool { successor != nil && gapMilliseconds != nil }

    mutating func observe(owner: Owner?, hasNewUpdate: Bool, now: Int64) {
        if gapMilliseconds == nil, hasNewUpdate { gapMilliseconds = now - killedAt }
        if successor == nil, let owner, owner.name != victim, owner.epoch > epoch { successor = owner }
    }

    func isRestartDue(now: Int64) -> Bool {
        guard let successor, isOver, !isRestarted else { return false }
        return now - successor.since >= Self.restMilliseconds
    }

    mutating func recordRestart() { isRestarted = true }
}
