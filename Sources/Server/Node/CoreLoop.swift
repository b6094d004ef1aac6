internal import CarillonAPNs
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonDelivery
internal import CarillonGateway
internal import CarillonPipeline
import CarillonPrimitives
internal import CarillonStorage
internal import CarillonTelemetry
internal import Codes
internal import LiveActivity
internal import Loops
internal import Messaging
internal import Wire

/// The thread that owns the ZeroMQ ports and `NodeCore`. It handles messages, store commits and lane reports in
/// turns, and blocks only to wait for more of them. `Pipeline` orders a turn, and `NodeIO` does its I/O.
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
        let web: HTTPBridge?
        /// The sockets for traffic between nodes; nil in a one-node cluster.
        let mesh: MeshPort?
        let allowList: AllowList?
        let credentials: NodeCredentials
        /// This node's public key and the allow-list of other nodes; nil without certificates.
        let identity: (own: PublicKey, nodes: AllowList?)?
        let quotaTracker: Lock<QuotaTracker>
        let members: Lock<QuotaTracker>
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

    nonisolated let webhooks: Webhooks
    private let audit: AuditLog
    private let pipeline: Pipeline
    private(set) var io: NodeIO
    private let reloader: Reloader
    private var phase: Phase = .running

    init(_ parts: consuming sending Parts) {
        handle = LoopHandle(thread: parts.thread, whenOver: parts.whenOver)
        webhooks = parts.webhooks
        audit = parts.audit
        reloader = Reloader(
            settings: parts.settings, schemas: parts.schemas, nodeName: parts.nodeName, rules: parts.rules,
            apns: parts.apns, log: parts.log, credentials: parts.credentials, readSettings: parts.readSettings)
        pipeline = Pipeline(
            core: parts.core, gateway: Gateway(reloader.gatewaySettings),
            gatherMilliseconds: Int64(parts.settings.delivery.gatherMilliseconds))
        pipeline.useMailboxes(capacity: parts.settings.limits.dispatchQueue)
        parts.core.use(reloader.gatewaySettings.access, now: Moment.now())
        io = NodeIO(parts, pipeline: pipeline, reloader: reloader, handle: handle)
    }

    /// A summary of the data that the node restored from disk at startup; nil until it serves some of that data.
    var recovery: RecoveryReport? { io.notices.recovery }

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
        io.producers.close()
        io.mesh.close()
        io.eventLog.stop(now: Moment.now())
        handle.didEnd()
    }

    private func turn() {
        wait()
        let now: Moment = Moment.now()
        io.prepareTurn(now: now)
        let restEnd: Int64? = pipeline.turn(&io, now: now)?.milliseconds
        io.producers.flush()
        io.maintain(now: now)
        for request in io.takeReloads() { reload(for: request.origin, isTrial: request.isTrial) }
        if let restEnd { Clock.sleep(milliseconds: restEnd - Clock.bootMilliseconds()) }
    }

    /// Sleeps until there is input or the next turn is due.
    private func wait() {
        io.producers.flush()
        let now: Moment = Moment.now()
        var next: BootTime = pipeline.nextTurn(now: now.boot)
        // A finishing loop ends after a turn without work, so start that turn soon.
        if case .finishing = phase { next = min(next, now.boot + 1) }
        io.wait(milliseconds: next - now.boot, now: now)
    }

    // MARK: Stopping

    /// Begins an orderly stop. `handle` is signalled when the handoff of shards is complete or impossible.
    func handOff(isFinal: Bool) {
        pipeline.gateway.beginStop(isFinal: isFinal, pipeline.core)
        pipeline.performGatewayEffects(&io, now: Moment.now())
    }

    func refuseEvents() { pipeline.gateway.refuseEvents() }

    /// Refuses new events, and ends the loop once the lanes report nothing more and every submitted batch is durable.
    /// After `milliseconds` it ends regardless.
    func finish(withinMilliseconds milliseconds: Int64) {
        refuseEvents()
        phase = .finishing(by: Clock.bootMilliseconds() + milliseconds)
    }

    private func finishIfDone() {
        guard case .finishing(let deadline) = phase else { return }
        let isIdle: Bool = io.store.isIdle && io.senders.isIdle && !pipeline.hadReports
        if isIdle || Clock.bootMilliseconds() >= deadline { phase = .stopped }
    }

    // MARK: Reloading

    /// Reloads for SIGHUP, and writes the result to the audit log.
    nonisolated func reloadBySignal() async -> ReloadReport {
        let report = await reload(isTrial: false)
        audit.reloadBySignal(refusal: report.faults.first?.code.slug)
        return report
    }

    /// Reloads at an admin's request, and responds with the report.
    private func reload(for origin: UInt64, isTrial: Bool) {
        Task.detached(executorPreference: handle.reloads) { [self] in
            let report = await reload(isTrial: isTrial)
            await sendReport(report, origin)
        }
    }

    private func sendReport(_ report: ReloadReport, _ origin: UInt64) {
        pipeline.gateway.finish(
            origin, document: report.document(node: reloader.nodeName),
            refusal: report.isTaken ? nil : report.faults.first?.code.slug)
        pipeline.performGatewayEffects(&io, now: Moment.now())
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
        io.documents.clearCache()
        return reloader.finishReading(number, reading, report) { keys in
            let settings = reloader.settings
            let rules = reloader.gatewaySettings
            handle.didReload(settings)
            pipeline.gateway.use(rules)
            pipeline.useMailboxes(capacity: settings.limits.dispatchQueue)
            if let reading { io.web?.use(reading.phoneKeys) }
            let core: NodeCore = pipeline.core
            core.use(rules.access, now: Moment.now())
            io.producers.use(settings)
            io.mesh.use(settings)
            io.notices.use(settings)
            io.eventLog.use(settings)
            io.senders.use(keys)
            core.use(settings.ceilings + io.senders.fcm.ceilings)
            var apps = OwnerSettings(settings)
            apps.firebaseProjects = io.senders.fcm.projectNames
            core.useApps(of: apps, now: Moment.now())
            core.reload(settings.outline)
            // Wake the loop, so that the next turn carries out the core's effects.
            handle.thread.wakeup.signal()
        }
    }
}
