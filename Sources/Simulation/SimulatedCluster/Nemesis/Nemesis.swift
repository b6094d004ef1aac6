/// Remembers what has just happened where, so that faults hit at the worst moment.
struct Nemesis: Sendable {
    private(set) var leader: Int?
    private var leaderTerm: UInt64 = 0
    private(set) var takenOverBy: Int?
    private(set) var acknowledgedBy: Int?
    private(set) var failovers = 0
    /// Disks that may still be lost for good.
    var disksToLose = 2
    /// No aimed strike happens before this time, so that the cluster can recover in between.
    var restsUntil: Int64 = 0

    /// Records that a node has become coordinator. Returns true if the term is new.
    mutating func elected(_ node: Int, _ term: UInt64) -> Bool {
        guard term > leaderTerm else { return false }
        leader = node
        leaderTerm = term
        return true
    }

    mutating func takeOver(_ node: Int) {
        takenOverBy = node
        failovers += 1
    }

    mutating func acknowledged(by node: Int) {
        acknowledgedBy = node
    }

    /// Decides whether to pause a sending loop between its lease check and its write.
    func pausesBetweenCheckAndWrite(_ dice: inout Dice, aimed: Bool) -> Bool {
        aimed && dice.chance(perMille: 4)
    }
}
