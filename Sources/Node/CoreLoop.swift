internal import APNs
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

/// The thread that owns every ZeroMQ socket and `NodeCore`. It takes messages, commits and reports in turns, and never
/// waits for anything but the next of them. What it does in a turn stands in Pipeline.swift.
actor CoreLoop {
    /// What the loop is doing.
    enum Phase {
        case running
        /// What the node owns is handed to others; events are taken all the while.
        case handing
        /// New events are refused; what is under way goes on.
        case draining
        /// Only what was handed to the disk is awaited.
        case finishing
        case stopped

        /// Whether new events are taken.
        var takesEvents: Bool { self == .running || self == .handing }
    }

    /// What other threads need to hand things in.
    struct Mailboxes: Sendable {
        let commits: Mailbox<Commit>
        let reports: Mailbox<[LaneReport]>
    }

    nonisolated let thread: LoopThread
    nonisolated var unownedExecutor: UnownedSerialExecutor { thread.asUnownedSerialExecutor() }

    /// As the node was started, and of what was read since then that which counts at once.
    private(set) var settings: Settings
    /// Reads the configuration again.
    let readSettings: ReadSettings
    let startFiles: StartFiles
    var configuration = ConfigurationState()
    let nodeName: String
    let log: Logger
    let audit: AuditLog
    let port: ProducerPort
    /// Nil when nothing is reached over HTTP.
    let web: WebEnd?
    /// Nil in a cluster of one.
    let mesh: MeshPort?
    let allowList: AllowList?
    /// Who the node is and which nodes it knows; nil without certificates.
    let identity: (own: PublicKey, nodes: AllowList?)?
    /// What each producer has of this node.
    let book: Lock<ProducerBook>
    /// What each other node was refused.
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

    var core: NodeCore
    /// Who is asking, and who answers him.
    var gateway: Gateway
    /// What it goes by, for who judges payloads besides it.
    private let rules: Lock<GatewaySettings>
    /// What it wants done; the memory is used again.
    var gatewayEffects: [GatewayEffect] = []
    /// The allow-list by which the gateway's sessions were judged last.
    var judgedGeneration: UInt64 = 0
    var connectionsLookedAt: Int64 = 0
    var outbox = MeshOutbox()
    var peers: MeshPeers
    var pingTimes = PingTimes()
    var meshSweepAt: Int64 = 0
    /// How long questions were answered in the turn that began then.
    var counters = LoopCounters()
    /// What the core was told last.
    private var reach = Reach.idle
    var troubleWatch = TroubleWatch()
    /// The trouble of the database's housekeeping that the log tells of.
    var housekeepingTold: Code?
    var trace = EventTrace()
    var shelf = DocumentShelf()
    var sentStates = SentStates()
    var answerNanoseconds = LatencyHistogram()
    var effects: [NodeEffect] = []
    var released = OfferQueue()
    /// The piece of it that is handed over next.
    var offers: [LaneOffer] = []
    /// Tickets that the lanes could not be told to forget yet.
    var withdrawn: [UInt64] = []
    /// The run before this one put an older data directory aside.
    let hasBegunAnew: Bool
    /// Called when the node has to begin anew, with its data directory or without.
    private let whenOver: CarillonNode.WhenOver
    /// Everything is handed over, or cannot be.
    nonisolated let handedOver = Wakeup()
    /// The loop has ended.
    nonisolated let ended = Wakeup()
    var commitBatch: [Commit] = []
    var reportBatch: [[LaneReport]] = []
    var channelBatch: [ChannelResult] = []
    /// Whether callers are heard.
    var isOpen = false
    var phase = Phase.running
    var lastBatch: UInt64 = 0
    var durableBatch: UInt64 = 0
    /// The store turned a batch away, and the core has not written it again yet.
    var storeIsBehind = false
    /// The newest batch that the store has reported on, durable or not.
    var reportedBatch: UInt64 = 0
    private var finishBy: Int64 = 0
    /// In milliseconds since boot.
    let startedAtMilliseconds = Clock.bootMilliseconds()
    /// When this node made a cluster although it is an old one, in milliseconds since boot.
    var refoundedAt: Int64?
    /// What was found on disk, once this node serves some of it.
    var recovery: RecoveryReport?

    init(_ parts: consuming sending Parts) {
        thread = parts.thread
        settings = parts.settings
        readSettings = parts.readSettings
        startFiles = StartFiles(parts.settings, node: parts.nodeName)
        nodeName = parts.nodeName
        log = parts.log
        audit = parts.audit
        port = parts.port
        web = parts.web
        mesh = parts.mesh
        peers = MeshPeers(
            seeds: Dictionary(
                parts.core.settings.seeds.map { ($0.name, $0.control) }, uniquingKeysWith: { first, _ in first }))
        allowList = parts.allowList
        identity = parts.identity
        book = parts.book
        members = parts.members
        store = parts.store
        apns = parts.apns
        effects = parts.effects
        commits = parts.mailboxes.commits
        reports = parts.mailboxes.reports
        channelAnswers = Mailbox(capacity: 65_536, wakeup: parts.thread.wakeup)
        rules = parts.rules
        let callers = parts.rules.withLock { $0 }
        gateway = Gateway(callers)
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
        let effects: [NodeEffect]
        let mailboxes: Mailboxes
        let hasBegunAnew: Bool
        let whenOver: CarillonNode.WhenOver
    }

    /// Takes what counts at once of a configuration that was read again, with its files.
    func use(_ settings: Settings, _ schemas: AppSchemas, _ keys: APNsService.Keys) {
        self.settings = settings
        let new = GatewaySettings(settings, node: nodeName, schemas)
        rules.withLock { $0 = new }
        gateway.use(new)
        core.use(new.access, now: moment())
        book.withLock { $0.use(settings.producers) }
        apns.use(keys)
        core.useApps(of: CoreSettings(settings), now: moment(), into: &effects)
        // The next turn carries out what the core wants.
        thread.wakeup.signal()
    }

    /// Runs until the loop is stopped; on the thread.
    nonisolated func start() {
        thread.start { [self] in
            assumeIsolated { loop in
                loop.run()
            }
        }
    }

    private func run() {
        while phase != .stopped {
            // What came in before it was told to end is found by a whole turn after that.
            let wasFinishing = phase == .finishing
            turn()
            thread.runJobs()
            if wasFinishing { finishIfDone() }
        }
        port.close()
        mesh?.close()
        ended.signal()
    }

    /// Sleeps until something may be done.
    func wait() {
        poll.wait(milliseconds: sleepMilliseconds(now: moment()))
        if poll.isReadable(woken) { thread.wakeup.clear() }
    }

    /// Where the last wait found messages; nothing else is asked, since each question is a call of the kernel.
    var producersWait: Bool { poll.isReadable(produced) }
    var controlWaits: Bool { meshed.map { poll.isReadable($0.control) } ?? false }
    var dataWaits: Bool { meshed.map { poll.isReadable($0.data) } ?? false }

    nonisolated func moment() -> Moment {
        Moment(wallMilliseconds: Clock.wallMilliseconds(), bootMilliseconds: Clock.bootMilliseconds())
    }

    /// Tells the core when the way to APNs is lost or found again. Turns are never far apart: leases are renewed.
    func watchReach(now: Moment) {
        let current = apns.reach
        guard current != reach else { return }
        reach = current
        core.handle(.reach(current), now: now, into: &effects)
    }

    func giveUpDirectory() {
        let fault = Fault(.storageOutdated, at: settings.node(nodeName)?.dataDirectory ?? nodeName)
        log.error("old data directory", stage: .replicate, ["code": .string(fault.code.id), "error": .text(fault)])
        whenOver(false)
    }

    /// Another process was this node for a while, and is gone.
    func beginNextRun() {
        log.error(
            "overtaken",
            [
                "code": .string(Code.nodeDoubled.id),
                "text": .string("another process was \(nodeName) meanwhile; this one begins anew to be heard again"),
            ])
        whenOver(true)
    }

    // MARK: From other threads

    /// Tells producers where else to go and hands over what the node owns; `handedOver` says when that is done, or
    /// cannot be. New events are taken all the while, and find their new owners. `isFinal`: the node leaves for good.
    func handOver(isFinal: Bool) {
        guard phase == .running else { return }
        phase = .handing
        gateway.sendAway(core)
        core.handle(.drain(isFinal: isFinal), now: moment(), into: &effects)
    }

    /// Refuses new events.
    func drain() {
        if phase.takesEvents { phase = .draining }
        gateway.takesEvents = false
    }

    /// Ends the loop once nothing comes in any more and everything handed to the disk is durable, or after
    /// `milliseconds`.
    func finish(withinMilliseconds milliseconds: Int64) {
        drain()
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
    /// Mesh messages that named another sender than their certificate.
    var impostors: UInt64 = 0
    /// Control messages that could not be sent.
    var controlUnsent: UInt64 = 0
    /// Messages for a member whose name another one has by now.
    var namesakes: UInt64 = 0
    /// Withdrawals that a sending loop could not be told at once.
    var withdrawalsRepeated: UInt64 = 0
}
