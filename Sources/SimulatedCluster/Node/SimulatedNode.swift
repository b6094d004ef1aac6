internal import Cluster
internal import Delivery
internal import Gateway
internal import Wire

/// A message in the mailbox of a simulated node's core thread.
enum CoreMail: Sendable {
    /// For the core itself.
    case input(NodeInput)
    /// A producer's request that came in here.
    case client(UInt64)
    /// A request forwarded by another node.
    case forward(Forward, MeshHeader)
    /// The answer to a request that this node forwarded, or a receipt.
    case forwarded(Forwarded, MeshHeader)
}

/// One machine: its core, store and sending threads with their mailboxes, its disk and its clocks. It is a class
/// because copying it would be expensive; it belongs to a single world.
final class SimulatedNode {
    let index: Int
    /// Counts the node's starts. Anything scheduled for an earlier run is dropped.
    var run = 0
    var isUp = false
    var core: NodeCore
    var gateway: Gateway
    var outbox = MeshOutbox()
    var startGate = StartGate(startedAtMilliseconds: 0)
    /// The requests of producers that wait for `startGate`.
    var unread: [UInt64] = []
    /// How many turns in a row have ended with the next one already due.
    var restlessTurns = 0
    /// The connections of producers to this run, by producer.
    var lines: [Int: UInt64] = [:]
    /// The connections whose producers say `hello` before their next request.
    var ungreeted: Set<UInt64> = []
    /// Which kind of name each unanswered publish is for, by origin (plan `pairs`).
    var halves: [UInt64: Key.Kind] = [:]
    /// When it last told another node that it does not coordinate, or left a request for a lease unread.
    var turnedAwayAt: Int64 = 0
    /// How many names this run had forgotten at the end of its last turn.
    var forgotten: UInt64 = 0
    var loop: SendingLoop
    var disk = SimulatedDisk()
    var clock: SimulatedClock
    var inbox: [CoreMail] = []
    var mail: [SendingMail] = []
    /// When the next turn of each thread is planned.
    var turnAt = Int64.max
    var loopAt = Int64.max
    /// The core thread is paused until this time, and then processes its whole mailbox.
    var coreStillUntil: Int64 = 0
    /// When the core's latest pause began.
    var coreStillSince: Int64 = 0
    var loopStillUntil: Int64 = 0
    /// All threads are paused until this time.
    var frozenUntil: Int64 = 0
    /// The disk is slow until this time.
    var diskSlowUntil: Int64 = 0
    /// Writes fail until this time, with `diskState` as the reason.
    var diskFailsUntil: Int64 = 0
    var diskState = DiskState.failing
    /// Writes hang until this time.
    var diskHangsUntil: Int64 = 0
    /// How many commits succeed before one is made to fail; nil if no failure is planned.
    var commitsBeforeFailure: Int?
    /// A copy of the data directory, and when it was made.
    var backup: (disk: SimulatedDisk, madeAt: Int64)?
    /// The ID that the node had when its data directory was replaced by an old backup.
    var outdated: NodeID?
    /// When the disk was last lost for good, and the newest events that it held.
    var lostAt = Int64.min / 2
    var lostEvents: [Int: EventMark] = [:]
    /// Maps the sender's connections to APNs' connection numbers, for this run.
    var connections: [LinkID: UInt64] = [:]
    /// Whether APNs is reachable, as last reported to the core.
    var reach = Reach.idle
    /// The connection for managing channels.
    var managing: UInt64 = 0
    var managed: Int32 = 1
    /// The lease that the core last announced, and the world time of that announcement.
    var lease = SendingLease(untilBootMilliseconds: .min)
    var leaseSaidAt: Int64 = 0
    /// What this run has released, against its budgets.
    var spending = Spending()
    /// Whether the node was told to leave the cluster for good.
    var leaves = false
    /// When this run began.
    var startedAt: Int64 = 0
    /// When the sending loop last read its mailbox. `mailReadBeforeChoice` is the value this had at `choseAt`.
    var mailReadAt = Int64.min
    var mailReadBeforeChoice = Int64.min
    /// When the sending loop chose the first item of its next flush.
    var choseAt: Int64 = 0

    init(index: Int, core: NodeCore, gateway: Gateway, loop: SendingLoop, clock: SimulatedClock) {
        self.index = index
        self.core = core
        self.gateway = gateway
        self.loop = loop
        self.clock = clock
    }

    /// The earliest time at which a commit can complete.
    var commitsFrom: Int64 { max(frozenUntil, diskHangsUntil) }

    /// Counts a commit, and returns true if it is the one planned to fail.
    func countCommitAndCheckFailure() -> Bool {
        guard let left = commitsBeforeFailure else { return false }
        commitsBeforeFailure = left > 0 ? left - 1 : nil
        return left == 0
    }

    /// The moment that this node's clocks show.
    func now(_ time: Int64) -> Moment { clock.moment(at: time) }
}
