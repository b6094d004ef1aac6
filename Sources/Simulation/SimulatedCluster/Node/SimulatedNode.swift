internal import CarillonCluster
internal import CarillonDelivery
internal import CarillonGateway
import CarillonOwner
internal import CarillonPipeline
import CarillonPrimitives
import CarillonTransfer
internal import Wire

/// One machine: its core, store and sending threads with their mailboxes, its disk and its clocks. It belongs to a
/// single world, which passes it by reference. Events, faults and the network name it by its `index`.
final class SimulatedNode {
    let index: Int
    /// Counts the node's starts. Anything scheduled for an earlier run is dropped.
    private(set) var run = 0
    private(set) var isUp = false
    private(set) var pipeline: Pipeline
    var outbox = MeshOutbox()
    var startGate = StartGate(startedAtMilliseconds: .zero)
    /// The core takes no turn before this time, because `TurnSpacing` lets it rest.
    var restsUntil: Int64 = 0
    private var rest = RestCheck()
    var lines = ProducerLines()
    /// Which kind of name each unanswered publish is for, by origin (plan `pairs`).
    var halves: [UInt64: Key.Kind] = [:]
    /// The room that each request of this turn found, by origin (plan `limits`).
    var roomByOrigin: [UInt64: RequestRoom] = [:]
    /// The shards of the partitions that have made offers in this run, by key handle.
    var partitions: [UInt64: UInt16] = [:]
    /// When it last told another node that it does not coordinate, or left a request for a lease unread.
    var turnedAwayAt: Int64 = 0
    /// How many names this run had forgotten at the end of its last turn.
    var forgotten: UInt64 = 0
    /// The keys that it could forget at the end of this turn (plan `memory`).
    var forgettable: [Producer] = []
    private(set) var loop: SendingLoop
    var disk = SimulatedDisk()
    var clock: SimulatedClock
    var hiddenPause = HiddenPause()
    var inbox = CoreInbox()
    private var mail: [SendingMail] = []
    /// How many offers `mail` has, and may have.
    private(set) var queuedOffers: Int = 0
    private(set) var mailboxCapacity: Int = 0
    var offerChecks = OfferChecks()
    var coreThread = SimulatedThread()
    var loopThread = SimulatedThread()
    /// All threads are paused until this time.
    private var frozenUntil: Int64 = 0
    var diskFaults = DiskFaults()
    /// A copy of the data directory, and when it was made.
    var backup: (disk: SimulatedDisk, madeAt: Int64)?
    /// The ID that the node had when its data directory was replaced by an old backup.
    var outdated: NodeID?
    /// When the disk was last lost for good, and the newest events that it held.
    private(set) var lostAt = Int64.min / 2
    private(set) var lostEvents: [Int: EventMark] = [:]
    /// Maps the sender's connections to APNs' connection numbers, for this run.
    var connections: [LinkID: UInt64] = [:]
    /// Whether APNs is reachable, as last reported to the core.
    private var reach = Reach.idle
    /// The connection for managing channels.
    var managing: UInt64 = 0
    private var managed: Int32 = 1
    /// The lease that the core last announced, and the world time of that announcement.
    private(set) var lease = SendingLease(untilBootMilliseconds: .distantPast)
    private(set) var leaseSaidAt: Int64 = 0
    /// What this run has released, against its budgets.
    var spending = Spending()
    /// Whether the node was told to leave the cluster for good.
    var leaves = false
    /// When this run began.
    private(set) var startedAt: Int64 = 0
    /// When the sending loop last read its mailbox. `mailReadBeforeChoice` is the value this had at `choseAt`.
    private var mailReadAt = Int64.min
    private(set) var mailReadBeforeChoice = Int64.min
    /// When the sending loop chose the first item of its next flush.
    private(set) var choseAt: Int64 = 0

    init(index: Int, pipeline: Pipeline, loop: SendingLoop, clock: SimulatedClock) {
        self.index = index
        self.pipeline = pipeline
        self.loop = loop
        self.clock = clock
    }

    var name: String { Seat.name(index) }
    var core: NodeCore { pipeline.core }
    var gateway: Gateway { pipeline.gateway }

    /// The ID in the core's own record; nil while it has none.
    var id: NodeID? { core.identity?.id }

    /// The moment that this node's clocks show.
    func now(_ time: Int64) -> Moment { clock.moment(at: time) }

    func isRunning(_ run: Int) -> Bool { isUp && self.run == run }

    func mayServe(at time: Int64) -> Bool { isUp && core.hasLease(now: now(time)) }

    /// Whether its lease would be over, had a step of the wall clock not hidden a pause.
    func overstaysUnawares(at time: Int64) -> Bool {
        let until = lease.untilBootMilliseconds
        let boot = now(time).boot
        return until > boot && hiddenPause.explains(until - boot, at: time)
    }

    // MARK: The process

    /// Begins a run with a new core, gateway and sending loop. The core is empty until `restore`.
    func boot(_ seat: Seat, producers: [Producer], at time: Int64, dice: inout Dice) {
        isUp = true
        run += 1
        startedAt = time
        clock.wake(at: time)
        let now = now(time)
        pipeline = seat.makePipeline(random: dice.next(), producers: producers)
        mailboxCapacity = seat.mailboxCapacity
        offerChecks = OfferChecks()
        let budgets = core.settings.admission
        loop = SendingLoop(seed: dice.next(), now: now, mutant: seat.mutant, budgets: budgets)
        if seat.scenario.isStory {
            _ = loop.sender.addOtherEnvironment(.production, app: 0, pool: PoolSettings(), now: now)
        }
        outbox = MeshOutbox()
        startGate = StartGate(startedAtMilliseconds: now.boot)
        restsUntil = 0
        lines = ProducerLines(seed: UInt64(truncatingIfNeeded: now.boot.milliseconds))
        forgotten = 0
        coreThread.forgetPause()
        loopThread.forgetPause()
        frozenUntil = 0
        lease = SendingLease(untilBootMilliseconds: .distantPast)
        reach = .idle
        spending = Spending(from: now.boot.milliseconds, budgets: budgets)
        connections = [:]
        partitions = [:]
        managed = 1
    }

    /// Gives the core the rows of the disk. Returns why it refuses the first that it does not take, if any.
    func restore(randomBytes: [UInt8], now: Moment) -> String? {
        for place in disk.sortedPlaces {
            guard let value = disk.rows[place] else { continue }
            core.restore(kind: place.kind, key: place.key, value: value)
        }
        return core.finishRestore(randomBytes: randomBytes, now: now).first.map { "\($0)" }
    }

    /// The process dies with everything that was not durable.
    func crash() {
        isUp = false
        disk.crash()
        inbox = CoreInbox()
        mail = []
        queuedOffers = 0
        forgetTurns()
    }

    func forgetTurns() {
        coreThread.forgetTurn()
        loopThread.forgetTurn()
    }

    // MARK: The core's thread

    var restlessTurns: Int { rest.restlessTurns }

    func countTurn(isNextDue: Bool) {
        let tokens: Int = core.owner.status.tokenCount
        let waiting: Int = core.owner.status.waitingCount
        rest.countTurn(
            isNextDue: isNextDue, tokens: tokens, waiting: waiting, unread: inbox.requests.count,
            unloaded: core.loadBacklog)
    }

    func announce(_ lease: SendingLease, at time: Int64) {
        self.lease = lease
        leaseSaidAt = time
        loop.budget.withBudget { $0.use(lease, now: now(time).boot) }
    }

    func loseLine(_ line: UInt64, of producer: Int, now: Moment) {
        pipeline.gateway.ended(line)
        lines.close(for: producer, now: now.boot.milliseconds)
    }

    /// Returns the number of a new stream on the connection for managing channels.
    func openManagementStream() -> Int32 {
        defer { managed += 2 }
        return managed
    }

    // MARK: The sending loop

    var hasMail: Bool { !mail.isEmpty }

    func postToLoop(_ letter: SendingMail) {
        mail.append(letter)
        if case .offers(let offers) = letter { queuedOffers += offers.count }
    }

    /// Lets the loop read its mailbox and run.
    func runLoop(at time: Int64) {
        let now: Moment = now(time)
        mailReadAt = time
        queuedOffers = 0
        for letter in mail { loop.handle(letter, now: now) }
        mail.removeAll(keepingCapacity: true)
        loop.run(now: now)
    }

    func receive(_ news: AppleNews, at time: Int64) {
        let now = now(time)
        loop.receive(news, now: now)
        loop.run(now: now)
    }

    /// Notes that the loop has chosen items. Only the first choice before a flush counts.
    func noteChoice(at time: Int64) {
        guard mailReadBeforeChoice == .min else { return }
        mailReadBeforeChoice = mailReadAt
        choseAt = time
    }

    func forgetChoice() { mailReadBeforeChoice = .min }

    /// Returns the reachability of APNs if it has changed since the last call.
    func takeChangedReach() -> Reach? {
        let current = loop.sender.reach
        guard current != reach else { return nil }
        reach = current
        return current
    }

    // MARK: The disk

    /// The earliest time at which a commit can complete.
    var commitsFrom: Int64 { max(frozenUntil, diskFaults.hangsUntil) }

    /// Copies the data directory, unless the last copy is recent.
    func renewBackup(at time: Int64) {
        if backup.map({ time - $0.madeAt > 8_000 }) ?? true { backup = (disk.copy, time) }
    }

    /// Replaces the disk by an empty one, and remembers the newest events that it held.
    func loseDisk(at time: Int64, producers: [Producer]) {
        lostAt = time
        lostEvents = [:]
        for producer in producers { lostEvents[producer.index] = disk.newest(producer) }
        disk = SimulatedDisk()
    }

    // MARK: Faults

    /// Holds up the thread that writes the disk. The caller pauses the other two.
    func freeze(at time: Int64, for milliseconds: Int64) { frozenUntil = max(frozenUntil, time + milliseconds) }

    func maySuspend(at time: Int64) -> Bool { isUp && frozenUntil <= time && !clock.isPaused(at: time) }

    /// Ends all pauses and disk faults, and sets the clocks nearly right.
    func heal(at time: Int64, dice: inout Dice) {
        diskFaults.heal(at: time)
        frozenUntil = min(frozenUntil, time)
        coreThread.resume(at: time)
        loopThread.resume(at: time)
        clock.wake(at: time)
        let before = now(time).wall
        clock.set(at: time, skewMilliseconds: dice.between(-50, 50), ratePPM: dice.between(-100, 100))
        hiddenPause.record(stepped: now(time).wall - before, at: time, leaseSaidAt: leaseSaidAt)
    }
}
