internal import CarillonAPNs
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonDelivery
internal import CarillonGateway
import CarillonPrimitives
internal import CarillonStorage
internal import CarillonTelemetry
internal import Codes
internal import LiveActivity
internal import Loops
internal import Messaging
internal import Wire

/// The thread that owns the ZeroMQ ports and `NodeCore`. It handles messages, store commits and lane reports in
/// turns, and blocks only to wait for more of them. Pipeline.swift shows one turn.
///
/// Invariants:
/// - The actor's executor is the core thread, so only that thread touches the core, the gateway and the ports. Calls
///   from other threads, such as a reload or a stop, run between turns and never during one.
/// - Only `handle` and `webhooks` can be used directly from other threads.
/// - The loop ends only after `finish`, and runs at least one more full turn before it does.
actor CoreLoop {
    private enum Phase: Equatable {
        case running
        /// The loop is stopping. It waits for pending store batches and lane reports, at most until `by`, in
        /// milliseconds since boot.
        case finishing(by: Int64)
        case stopped
    }

    /// The mailboxes through which the store and the APNs loops report to this loop.
    struct Mailboxes: Sendable {
        let commits: Mailbox<Commit>
        let reports: Mailbox<[LaneReport]>
    }

    /// The components that `CarillonNode.start` creates and hands to the loop.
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
        /// The sockets for traffic between nodes; nil in a one-node cluster.
        let mesh: MeshPort?
        let allowList: AllowList?
        /// This node's public key and the allow-list of other nodes; nil without certificates.
        let identity: (own: PublicKey, nodes: AllowList?)?
        let book: Lock<ProducerBook>
        let members: Lock<ProducerBook>
        let store: Store
        let apns: ProviderService
        let rules: Lock<GatewaySettings>
        let core: NodeCore
        let mailboxes: Mailboxes
        let webhooks: Webhooks
        /// Whether an earlier run in this process moved an outdated data directory aside.
        let hasBegunAnew: Bool
        let whenOver: CarillonNode.WhenOver
    }

    nonisolated let handle: LoopHandle
    nonisolated var unownedExecutor: UnownedSerialExecutor { handle.thread.asUnownedSerialExecutor() }

    let core: NodeCore
    /// Keeps the callers' sessions, checks their requests and routes them to the owner.
    var gateway: Gateway
    var readiness: Readiness
    var pacer: TurnPacer
    var memory: MemoryMeter = MemoryMeter()

    let poll: LoopPoll
    let producers: ProducerListener
    /// The core thread's end of the HTTP listeners; nil when the node has none.
    let web: WebEnd?
    let mesh: MeshTransport
    let store: StoreLink
    let dispatcher: Dispatcher
    nonisolated let webhooks: Webhooks

    let history: EventHistory
    let health: HealthMonitor
    let documents: Documents
    let notices: NoticeLog
    var refusals: RefusalLog
    let audit: AuditLog
    private let reloader: Reloader

    /// Reused buffers for the effects of the core and the gateway.
    var effects: [NodeEffect] = []
    var gatewayEffects: [GatewayEffect] = []
    private var phase: Phase = .running

    init(_ parts: consuming sending Parts) {
        let (settings, log, apns) = (parts.settings, parts.log, parts.apns)
        let startedAt = Clock.bootMilliseconds()
        let allowLists = [parts.allowList, parts.identity?.nodes].compactMap { $0 }
        handle = LoopHandle(thread: parts.thread, whenOver: parts.whenOver)
        core = parts.core
        web = parts.web
        audit = parts.audit
        webhooks = parts.webhooks
        reloader = Reloader(
            settings: settings, schemas: parts.schemas, nodeName: parts.nodeName, rules: parts.rules, apns: apns,
            log: log, readSettings: parts.readSettings)
        gateway = Gateway(reloader.gatewaySettings)
        pacer = TurnPacer(gatherMilliseconds: settings.delivery.gatherMilliseconds)
        let hasProbes = settings.node(parts.nodeName)?.probes.isEmpty == false
        readiness = Readiness(name: parts.nodeName, waits: hasProbes && !settings.isClusterOfOne)
        core.use(reloader.gatewaySettings.access, now: Moment.now())
        poll = LoopPoll(wakeup: parts.thread.wakeup, port: parts.port, mesh: parts.mesh)
        producers = ProducerListener(
            port: parts.port, web: web, allowList: parts.allowList, book: parts.book, core: core, log: log,
            startedAtMilliseconds: startedAt)
        mesh = MeshTransport(mesh: parts.mesh, members: parts.members, core: core, log: log, settings: settings)
        store = StoreLink(store: parts.store, commits: parts.mailboxes.commits, log: log, settings: settings.storage)
        dispatcher = Dispatcher(
            apns: apns, reports: parts.mailboxes.reports, tasks: handle.tasks, wakeup: parts.thread.wakeup,
            settings: settings)
        refusals = RefusalLog(log: log)
        history = EventHistory(core: core, apns: apns)
        notices = NoticeLog(core: core, nodeName: parts.nodeName, log: log, settings: settings)
        health = HealthMonitor(
            core: core, reloader: reloader, producers: producers, mesh: mesh, store: parts.store, apns: apns,
            allowLists: allowLists, log: log, begunAnewAt: parts.hasBegunAnew ? startedAt : nil)
        let status = StatusDocument(
            core: core, reloader: reloader, poll: poll, producers: producers, mesh: mesh, store: store,
            dispatcher: dispatcher, history: history, health: health, webhooks: webhooks, log: log,
            startedAtMilliseconds: startedAt)
        let keys = KeysDocument(port: parts.port, book: parts.book, ownKey: parts.identity?.own, allowLists: allowLists)
        documents = Documents(core: core, reloader: reloader, history: history, status: status, keys: keys, web: web)
    }

    /// A summary of the data that the node restored from disk at startup; nil until it serves some of that data.
    var recovery: RecoveryReport? { notices.recovery }

    // MARK: Running

    /// Starts the thread, which runs turns until the loop is stopped.
    nonisolated func start() {
        handle.thread.start { [self] in
            assumeIsolated { loop in
                loop.run()
            }
        }
    }

    private func run() {
        while phase != .stopped {
            // Run one full turn after `finish` is called, so that input that was already queued is handled.
            let wasFinishing = phase != .running
            turn()
            handle.thread.runJobs()
            if wasFinishing { finishIfDone() }
        }
        producers.close()
        mesh.close()
        handle.didEnd()
    }

    /// Sleeps until there is input or the next deadline is due.
    func wait() {
        let now = Moment.now()
        let gathers = producers.gather(until: gateway.gathering.until, isServing: gateway.stage == .serving, now: now)
        let milliseconds = min(sleepMilliseconds(now: now), gathers ?? .max)
        // The producers' socket is ignored while its requests are left unread, or it would end every wait at once.
        poll.wait(milliseconds: milliseconds, ignoresProducers: gathers != nil || !producers.acceptsRequests(now: now))
    }

    /// The longest sleep in milliseconds, which bounds the delay of work that has no deadline of its own.
    private static let sleepMilliseconds: Int64 = 250

    /// How long the loop may sleep, in milliseconds.
    private func sleepMilliseconds(now: Moment) -> Int {
        // Offers are waiting for room in an APNs thread's mailbox. Room appears within about a millisecond, but nothing
        // signals it, so poll.
        if dispatcher.hasOffers { return 1 }
        // A finishing loop ends after a turn without work, so start that turn soon.
        if case .finishing = phase { return 1 }
        let longest = min(Self.sleepMilliseconds, producers.connectionLook)
        let deadline = min(core.nextDeadline ?? .max, gateway.nextDeadline ?? .max)
        guard deadline > now.bootMilliseconds else { return 0 }
        return Int(min(longest, deadline - now.bootMilliseconds))
    }

    // MARK: Stopping

    /// Begins an orderly stop. `handle` is signalled when the handoff of shards is complete or impossible.
    func handOff(isFinal: Bool) {
        gateway.beginStop(isFinal: isFinal, core)
        carryOutGateway(now: Moment.now())
    }

    func refuseEvents() { gateway.refuseEvents() }

    /// Refuses new events, and ends the loop once the lanes report nothing more and every submitted batch is durable.
    /// After `milliseconds` it ends regardless.
    func finish(withinMilliseconds milliseconds: Int64) {
        refuseEvents()
        phase = .finishing(by: Clock.bootMilliseconds() + milliseconds)
    }

    private func finishIfDone() {
        guard case .finishing(let deadline) = phase else { return }
        if store.isIdle && dispatcher.isIdle || Clock.bootMilliseconds() >= deadline { phase = .stopped }
    }

    // MARK: Reloading

    /// Reloads for SIGHUP, and writes the result to the audit log.
    nonisolated func reloadBySignal() async -> ReloadReport {
        let report = await reload(isTrial: false)
        audit.reloadBySignal(refusal: report.faults.first?.code.slug)
        return report
    }

    /// Reloads at an admin's request, and responds with the report.
    func reload(for origin: UInt64, isTrial: Bool) {
        Task.detached(executorPreference: handle.reloads) { [self] in
            let report = await reload(isTrial: isTrial)
            await tell(report, origin)
        }
    }

    private func tell(_ report: ReloadReport, _ origin: UInt64) {
        gateway.finish(
            origin, document: report.document(node: reloader.nodeName),
            refusal: report.isTaken ? nil : report.faults.first?.code.slug)
        carryOutGateway(now: Moment.now())
    }

    /// Reads the configuration and the files that it names, and applies them unless `isTrial`. Reading may be slow, so
    /// it runs off the core's thread.
    private nonisolated func reload(isTrial: Bool) async -> ReloadReport {
        let (number, reader) = await beginReading()
        var report = ReloadReport(isTrial: isTrial)
        let reading = reader.read(&report)
        // A successful trial ends here. A failed one goes on to `finishReading`, which remembers its errors, because
        // the node could not restart with this file.
        guard !isTrial || reading == nil else { return report }
        if await finishReading(number, reading, report) { return report }
        return await reload(isTrial: isTrial)
    }

    private func beginReading() -> (number: UInt64, reader: ConfigurationReader) { reloader.beginReading() }

    private func finishReading(_ number: UInt64, _ reading: ConfigurationReader.Reading?, _ report: ReloadReport)
        -> Bool
    {
        documents.clearCache()
        return reloader.finishReading(number, reading, report) { keys in
            let (settings, rules) = (reloader.settings, reloader.gatewaySettings)
            handle.didReload(settings)
            gateway.use(rules)
            if let reading { web?.use(reading.phoneKeys) }
            core.use(rules.access, now: Moment.now())
            producers.use(settings)
            mesh.use(settings)
            notices.use(settings)
            dispatcher.use(settings, keys)
            core.use(settings.ceilings + dispatcher.fcm.ceilings)
            var apps: OwnerSettings = OwnerSettings(settings)
            apps.firebaseProjects = dispatcher.fcm.projectNames
            core.useApps(of: apps, now: Moment.now())
            // Wake the loop, so that the next turn carries out the core's effects.
            handle.thread.wakeup.signal()
        }
    }
}
