internal import APNs
internal import Activities
internal import Cluster
internal import Codes
internal import Configuration
internal import Delivery
internal import Gateway
internal import LiveActivity
internal import Loops
internal import Messaging
internal import Storage
internal import Telemetry
internal import Wire

/// The thread that owns the ZeroMQ ports and `NodeCore`. It handles messages, store commits and lane reports in
/// turns, and blocks only to wait for more of them. Pipeline.swift shows one turn.
actor CoreLoop {
    /// What the loop is doing.
    enum Phase {
        case running
        /// The loop only waits for pending store batches to become durable.
        case finishing
        case stopped
    }

    /// The mailboxes through which the store and the APNs loops report to this loop.
    struct Mailboxes: Sendable {
        let commits: Mailbox<Commit>
        let reports: Mailbox<[LaneReport]>
    }

    nonisolated let thread: LoopThread
    nonisolated var unownedExecutor: UnownedSerialExecutor { thread.asUnownedSerialExecutor() }

    /// The settings from start-up, plus the reloaded ones that need no restart.
    private(set) var settings: Settings
    /// Reads the configuration again.
    let readSettings: ReadSettings
    let startFiles: StartFiles
    /// The provider keys and schemas as they were last taken, so that a reload can name those that were replaced.
    var appFiles: StartFiles
    var configuration: ConfigurationState
    let nodeName: String
    let log: Logger
    let audit: AuditLog
    let port: ProducerPort
    /// Nil when the node has no HTTP listener.
    let web: WebEnd?
    /// Nil in a cluster of one.
    let mesh: MeshPort?
    let allowList: AllowList?
    /// This node's public key and the allow-list of other nodes; nil without certificates.
    let identity: (own: PublicKey, nodes: AllowList?)?
    /// Each producer's resource use and limits on this node.
    let book: Lock<ProducerBook>
    /// The same accounting for other nodes' mesh connections.
    let members: Lock<ProducerBook>
    let store: Store
    let apns: APNsService
    private let poll = SocketPoll()
    private let woken: SocketPoll.Place
    private let produced: SocketPoll.Place
    private let meshed: (control: SocketPoll.Place, data: SocketPoll.Place)?

    let commits: Mailbox<Commit>
    let reports: Mailbox<[LaneReport]>
    let channelAnswers: Mailbox<ChannelResult>

    let core: NodeCore
    /// Keeps the callers' sessions, checks their requests and routes them to the owner.
    var gateway: Gateway
    /// The gateway's settings, shared with the web thread, which also lints payloads.
    private let rules: Lock<GatewaySettings>
    /// A reused buffer for the gateway's effects.
    var gatewayEffects: [GatewayEffect] = []
    /// The generation of the allow-list that the gateway's sessions were last checked against.
    var judgedGeneration: UInt64 = 0
    var connectionsLookedAt: Int64 = 0
    var outbox = MeshOutbox()
    var peers = MeshPeers()
    var pingTimes = PingTimes()
    var meshSweepAt: Int64 = 0
    var counters = LoopCounters()
    /// The reachability of APNs as last reported to the core.
    private var reach = Reach.idle
    var troubleWatch = TroubleWatch()
    /// The last logged fault of the database's housekeeping, kept so that it is logged only once.
    var housekeepingTold: Code?
    var trace = EventTrace()
    var eventLog: EventLog = EventLog()
    var traffic: TrafficHistory = TrafficHistory()
    var shelf = DocumentShelf()
    var sentStates = SentStates()
    var answerNanoseconds = LatencyHistogram()
    /// A reused buffer for the core's effects.
    var effects: [NodeEffect] = []
    var released = OfferQueue()
    /// The next piece of `released` to hand to the APNs loops.
    var offers: [LaneOffer] = []
    /// Withdrawn tickets that could not be passed to the APNs loops yet.
    var withdrawn: [UInt64] = []
    /// Whether an earlier run in this process moved an outdated data directory aside.
    let hasBegunAnew: Bool
    /// Called when the node must restart; the argument says whether it keeps its data directory.
    private let whenOver: CarillonNode.WhenOver
    /// Signalled when the hand-over of shards is complete or impossible.
    nonisolated let handedOver = Wakeup()
    /// Whether the cluster had removed this node by then.
    nonisolated let hasLeft = Lock(false)
    /// The settings of the latest reload that was taken.
    nonisolated let reloaded = Lock<Settings?>(nil)
    /// Signalled when the loop has ended.
    nonisolated let ended = Wakeup()
    /// Runs the requests about channels, and the steps of a stop.
    nonisolated let tasks = TaskThread(name: "tasks")
    /// Runs reloads, which a slow file system may hold up for long.
    nonisolated let reloads = TaskThread(name: "reload")
    var commitBatch: [Commit] = []
    var reportBatch: [[LaneReport]] = []
    var channelBatch: [ChannelResult] = []
    /// Decides when the loop begins to read callers' requests.
    var startGate: StartGate
    /// Whether the last wait has left the producers' messages to gather.
    private(set) var isGathering = false
    var phase = Phase.running
    var lastBatch: UInt64 = 0
    var durableBatch: UInt64 = 0
    /// The newest batch that the store has reported on, durable or not.
    var reportedBatch: UInt64 = 0
    private var finishBy: Int64 = 0
    /// In milliseconds since boot.
    let startedAtMilliseconds = Clock.bootMilliseconds()
    /// When this node founded a cluster although its key is old, which suggests a lost disk. In milliseconds since
    /// boot.
    var refoundedAt: Int64?
    /// What was restored from disk; nil until this node serves some of it.
    var recovery: RecoveryReport?

    init(_ parts: consuming sending Parts) {
        thread = parts.thread
        settings = parts.settings
        readSettings = parts.readSettings
        appFiles = StartFiles(appsOf: parts.settings)
        startFiles = StartFiles(parts.settings, node: parts.nodeName)
        configuration = ConfigurationState(schemaMarks: parts.schemas.marks)
        nodeName = parts.nodeName
        log = parts.log
        audit = parts.audit
        port = parts.port
        web = parts.web
        mesh = parts.mesh
        allowList = parts.allowList
        identity = parts.identity
        book = parts.book
        members = parts.members
        store = parts.store
        apns = parts.apns
        commits = parts.mailboxes.commits
        reports = parts.mailboxes.reports
        channelAnswers = Mailbox(capacity: 65_536, wakeup: parts.thread.wakeup)
        rules = parts.rules
        let callers = parts.rules.withLock { $0 }
        gateway = Gateway(callers)
        startGate = StartGate(startedAtMilliseconds: startedAtMilliseconds)
        woken = poll.add(parts.thread.wakeup)
        produced = parts.port.add(to: poll)
        meshed = parts.mesh?.add(to: poll)
        core = parts.core
        core.use(
            callers.access,
            now: Moment(wallMilliseconds: Clock.wallMilliseconds(), bootMilliseconds: Clock.bootMilliseconds()))
        hasBegunAnew = parts.hasBegunAnew
        whenOver = parts.whenOver
    }

    /// What a core loop is made of.
    struct Parts: ~Copyable {
        let thread: LoopThread
        let settings: Settings
        let schemas: AppSchemas
        let readSettings: ReadSettings
        let nodeName: String
        let log: Logger
        let audit: AuditLog
        let port: ProducerPort
        let web: WebEnd?
        let mesh: MeshPort?
        let allowList: AllowList?
        let identity: (own: PublicKey, nodes: AllowList?)?
        let book: Lock<ProducerBook>
        let members: Lock<ProducerBook>
        let store: Store
        let apns: APNsService
        let rules: Lock<GatewaySettings>
        let core: NodeCore
        let mailboxes: Mailboxes
        let hasBegunAnew: Bool
        let whenOver: CarillonNode.WhenOver
    }

    /// Applies reloaded settings, schemas and provider keys.
    func use(_ settings: Settings, _ schemas: AppSchemas, _ keys: APNsService.Keys) {
        self.settings = settings
        reloaded.withLock { $0 = settings }
        configuration.schemaMarks = schemas.marks
        let new = GatewaySettings(settings, node: nodeName, schemas)
        rules.withLock { $0 = new }
        gateway.use(new)
        core.use(new.access, now: moment())
        book.withLock { $0.use(DoorLimits.byName(settings.producers)) }
        apns.use(keys)
        core.useApps(of: OwnerSettings(settings), now: moment())
        // The next turn carries out what the core wants.
        thread.wakeup.signal()
    }

    /// Starts the thread, which runs turns until the loop is stopped.
    nonisolated func start() {
        thread.start { [self] in
            assumeIsolated { loop in
                loop.run()
            }
        }
    }

    private func run() {
        while phase != .stopped {
            // Run one full turn after `finish` is called, so that input that was already queued is handled.
            let wasFinishing = phase == .finishing
            turn()
            thread.runJobs()
            if wasFinishing { finishIfDone() }
        }
        port.close()
        mesh?.close()
        ended.signal()
    }

    /// Sleeps until there is input or the next deadline is due.
    func wait() {
        let now = moment()
        let gathers = gateway.gathering.until - min(now.bootMilliseconds, gateway.gathering.until)
        isGathering = gathers > 0 && gateway.stage == .serving
        let milliseconds = sleepMilliseconds(now: now)
        // Requests that are left unread would end every wait at once.
        let leavesRequests = isGathering || !startGate.opens(core, now: now)
        poll.wait(
            milliseconds: isGathering ? min(milliseconds, Int(gathers)) : milliseconds,
            ignoring: leavesRequests ? produced : nil)
        counters.turns += 1
        if poll.isReadable(woken) { thread.wakeup.clear() }
    }

    /// The longest sleep of the loop, in milliseconds: a bound for whatever has no deadline.
    static let sleepMilliseconds: Int64 = 250

    /// How long the loop may sleep, in milliseconds.
    func sleepMilliseconds(now: Moment) -> Int {
        // Poll: the sending threads free mailbox space within about a millisecond, but do not signal it.
        if core.lanesAreFull { return 1 }
        // A finishing loop ends after a turn without work, so start that turn soon.
        if phase == .finishing { return 1 }
        let longest = min(Self.sleepMilliseconds, connectionLook)
        let deadline = min(core.nextDeadline ?? .max, gateway.nextDeadline ?? .max)
        guard deadline > now.bootMilliseconds else { return 0 }
        return Int(min(longest, deadline - now.bootMilliseconds))
    }

    /// Which sockets the last `wait` found readable. The others are skipped, because each read is a system call.
    var producersWait: Bool { poll.isReadable(produced) }
    var controlWaits: Bool { meshed.map { poll.isReadable($0.control) } ?? false }
    var dataWaits: Bool { meshed.map { poll.isReadable($0.data) } ?? false }

    nonisolated func moment() -> Moment {
        Moment(wallMilliseconds: Clock.wallMilliseconds(), bootMilliseconds: Clock.bootMilliseconds())
    }

    /// Tells the core when APNs becomes unreachable or reachable. Checking once a turn is enough, because lease
    /// renewals keep turns frequent.
    func watchReach(now: Moment) {
        let current = apns.reach
        guard current != reach else { return }
        reach = current
        core.handle(.reach(current), now: now)
    }

    func giveUpDirectory() {
        let fault = Fault(.storageOutdated, at: settings.node(nodeName)?.dataDirectory ?? nodeName)
        log.error(
            "data directory outdated", stage: .replicate, ["code": .string(fault.code.id), "error": .text(fault)])
        whenOver(false)
    }

    /// Restarts the node after another process has run under its identity, so that peers accept it again.
    func beginNextRun() {
        log.error(
            "superseded by a duplicate node",
            [
                "code": .string(Code.nodeDoubled.id),
                "text": .string("another process ran as \(nodeName); restarting to rejoin the cluster"),
            ])
        whenOver(true)
    }

    // MARK: From other threads

    /// Begins an orderly stop. `handedOver` is signalled when the hand-over of shards is complete or impossible.
    func handOver(isFinal: Bool) {
        gateway.beginStop(isFinal: isFinal, core)
        carryOutGateway(now: moment())
    }

    func endHandOver() {
        let isOut = core.hasLeft
        hasLeft.withLock { $0 = isOut }
        handedOver.signal()
    }

    func refuseEvents() { gateway.refuseEvents() }

    /// Ends the loop once nothing comes in any more and everything handed to the disk is durable, or after
    /// `milliseconds`.
    func finish(withinMilliseconds milliseconds: Int64) {
        refuseEvents()
        phase = .finishing
        finishBy = Clock.bootMilliseconds() + milliseconds
    }

    private func finishIfDone() {
        let isQuiet = commitBatch.isEmpty && reportBatch.isEmpty && channelBatch.isEmpty
        if isQuiet && durableBatch >= lastBatch || Clock.bootMilliseconds() >= finishBy { phase = .stopped }
    }
}

/// What the loop itself counts; the core counts the rest.
struct LoopCounters {
    var receipts: UInt64 = 0
    /// Receipts that found their producer's queue full.
    var receiptsDropped: UInt64 = 0
    var storeFull: UInt64 = 0
    var dispatchFull: UInt64 = 0
    /// Mesh messages that could not be read.
    var meshUndecodable: UInt64 = 0
    /// Mesh messages whose claimed sender did not match their certificate.
    var impostors: UInt64 = 0
    /// Turns of the core thread.
    var turns: UInt64 = 0
    /// Control messages that could not be sent.
    var controlUnsent: UInt64 = 0
    /// Messages for a member whose name now belongs to a different member.
    var namesakes: UInt64 = 0
    /// Withdrawals that had to be retried because an APNs loop could not take them.
    var withdrawalsRepeated: UInt64 = 0
}
