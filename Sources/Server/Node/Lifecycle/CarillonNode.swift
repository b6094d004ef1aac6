internal import CLinux
internal import CarillonAPNs
import CarillonActivityTypes
internal import CarillonCluster
package import CarillonConfiguration
internal import CarillonGateway
import CarillonPrimitives
internal import CarillonStorage
package import CarillonTelemetry
package import CarillonWeb
package import Codes
internal import Loops
internal import Messaging
internal import Wire

/// A running node, which starts and stops the core, store, APNs and web threads in the right order.
///
/// The core loop starts only after all stored rows are loaded, and the web listeners start after the core loop. The
/// store is stopped only after the core loop has ended. If a thread is stuck, the node is leaked instead of freed.
///
/// Threads: call `start` and `stop`, and release the node, on one thread that is not one of the node's own.
package final class CarillonNode: Sendable {
    /// Version of the software.
    package static let version = ProgramVersion.current.description

    /// A callback that asks for the node to be restarted within this process. `keepsDirectory` is false if its data
    /// directory is outdated and must be moved aside first.
    package typealias WhenOver = @Sendable (_ keepsDirectory: Bool) -> Void

    /// The longest wait for a handoff before a stop, in milliseconds.
    private static let handoffMilliseconds: Int32 = 16_000
    /// The longest wait for a handoff when the node leaves for good, in milliseconds.
    private static let leaveMilliseconds: Int32 = 55_000
    /// The longest wait for HTTP requests in progress after the handoff, in milliseconds.
    private static let requestsMilliseconds: Int64 = 3_000
    /// How long to wait for one of the node's threads to respond or exit before it counts as stuck, in milliseconds.
    static let responseMilliseconds: Int64 = 20_000

    let loop: CoreLoop
    let store: Store
    let apns: ProviderService
    let web: WebService?
    private let context: MessagingContext
    let authenticator: Authenticator?
    private let log: Logger
    /// The bound ZeroMQ endpoint for producers, with the actual port if the system chose one.
    package let endpoint: String
    /// The settings of the latest successful reload; nil if there was none.
    package var reloadedSettings: Settings? { loop.handle.reloadedSettings }
    private var tasks: TaskThread { loop.handle.tasks }

    private init(
        loop: CoreLoop, store: Store, apns: ProviderService, web: WebService?, context: MessagingContext,
        authenticator: Authenticator?, log: Logger, endpoint: String
    ) {
        self.loop = loop
        self.store = store
        self.apns = apns
        self.web = web
        self.context = context
        self.authenticator = authenticator
        self.log = log
        self.endpoint = endpoint
    }

    /// Starts the node `name` of the configuration: recovers the data on disk, connects to APNs and opens the ports. If
    /// it throws, nothing is left running.
    ///
    /// `isRestored` is the operator's declaration (`--restored`) that all nodes' data directories come from backups.
    /// `whenOver` is called when the node must restart: call `abandon` and start it again. If its data directory turned
    /// out to be outdated, call `putAside` in between and start with `hasBegunAnew`. `readSettings` is called for each
    /// reload; if it is nil, the configuration never changes.
    package static func start(
        _ settings: Settings, name: String, log: Logger, isRestored: Bool = false, hasBegunAnew: Bool = false,
        readSettings: ReadSettings? = nil, simulator: SimulatorAccess.Control? = nil,
        credentials: NodeCredentials = NodeCredentials(), whenOver: @escaping WhenOver = { _ in }
    ) throws(Fault) -> CarillonNode {
        guard let node = settings.node(name) else {
            let known = settings.nodes.map(\.name).joined(separator: ", ")
            throw Fault(.unknownNode, "no section [node.\(name)]; configured nodes: \(known)", at: settings.file)
        }
        DescriptorLimit.raise(log)
        if settings.cluster.insecure { warnOfInsecure(node, log: log) }
        SimulatorFiles.wait(settings, log: log)
        let schemas = try AppSchemas(settings)
        let phoneKeys = try PhoneKeys(settings, node: name)
        let rules = Lock(GatewaySettings(settings, node: name, schemas))
        log.noteProxy(settings)
        let apns = try ProviderService(settings: APNsSettings(settings)) { log.emit($0, apps: rules.withLock(\.apps)) }
        let webhooks = try Webhooks(settings, log: log)
        try DataMigration.runAtStart(settings, node, log: log)
        let store = try Store.open(
            directory: node.dataDirectory, settings: StoreSettings(settings, acceptsLoss: isRestored), name: name)
        let transport = try ProducerTransport(settings, node, credentials, log: log)
        var coreSettings = NodeCoreSettings(settings, node)
        coreSettings.isRestored = isRestored
        coreSettings.ceilings += apns.fcm.ceilings
        coreSettings.core.firebaseProjects = apns.fcm.projectNames
        let description = NodeDescription(node, producers: transport.endpoint, speaks: settings.cluster.meshProtocol)
        let core = try transport.closingOnFault { () throws(Fault) in
            try recover(store, coreSettings, description, log: log)
        }
        let mesh = try transport.closingOnFault { () throws(Fault) in try transport.openMesh(node, log: log) }
        let endpoint = transport.endpoint
        let context = transport.context
        let authenticator = transport.authenticator
        let thread = LoopThread(name: "core")
        let web = try transport.openWeb(settings, node, rules, simulator: simulator, thread: thread, log: log)
        let mailboxes = CoreLoop.Mailboxes(
            commits: Mailbox(capacity: 1 << 20, wakeup: thread.wakeup),
            reports: Mailbox(capacity: 1 << 20, wakeup: thread.wakeup))
        let loop = CoreLoop(
            CoreLoop.Parts(
                thread: thread, settings: settings, schemas: schemas,
                readSettings: {
                    authenticator?.reloadSoon()
                    return readSettings?() ?? .success(LoadedSettings(settings: settings))
                }, nodeName: name, log: log.with("core"), audit: transport.audit, port: transport.port,
                web: web.map { HTTPBridge($0) }, mesh: mesh, allowList: transport.allowList, credentials: credentials,
                identity: transport.identity, quotaTracker: transport.quotaTracker, members: transport.members,
                store: store, apns: apns, rules: rules, core: core, mailboxes: mailboxes, webhooks: webhooks,
                hasBegunAnew: hasBegunAnew, whenOver: whenOver))
        store.start { batch, failure in mailboxes.commits.post(.transaction(upTo: batch, failure: failure)) }
        apns.start { reports in mailboxes.reports.post(reports) }
        webhooks.start()
        web?.use(phoneKeys)
        loop.start()
        web?.start()
        logStart(of: node, named: name, endpoint: endpoint, log: log)
        return CarillonNode(
            loop: loop, store: store, apns: apns, web: web, context: context, authenticator: authenticator, log: log,
            endpoint: endpoint)
    }

    private static func logStart(of node: NodeSettings, named name: String, endpoint: String, log: Logger) {
        log.notice(
            "node started",
            [
                "node": .string(name), "endpoint": .string(endpoint), "http": .string(node.http),
                "control": .string(node.control), "data": .string(node.data), "version": .string(version),
            ])
    }

    private static func warnOfInsecure(_ node: NodeSettings, log: Logger) {
        log.warning("insecure = true: anyone who can connect has admin rights", ["endpoint": .string(node.producers)])
    }

    /// Creates a `NodeCore` and restores every stored row into it. It learns only later which of the shards it serves.
    private static func recover(
        _ store: Store, _ settings: NodeCoreSettings, _ description: NodeDescription, log: Logger
    ) throws(Fault) -> NodeCore {
        try MemoryFit(node: description.name, voters: settings.voters).check(store, log: log)
        var generator = SystemRandomNumberGenerator()
        let core = NodeCore(settings: settings, description: description, random: generator.next())
        try store.load { core.restore(kind: $0, key: $1, value: $2) }
        let now = Moment(wallMilliseconds: Clock.wallMilliseconds(), bootMilliseconds: Clock.bootMilliseconds())
        let random = (0..<64).map { _ in UInt8.random(in: 0...255, using: &generator) }
        let faults = core.finishRestore(randomBytes: random, now: now)
        guard core.id != nil else { throw faults.first ?? Fault(.noRandomness) }
        for fault in faults {
            log.error("stored row skipped", stage: .replicate, ["code": .string(fault.code.id), "error": .text(fault)])
        }
        return core
    }

    /// Stops the node at once, without handing off its shards, before a restart within this process. Returns false when
    /// a thread is stuck; no other node may then start in this process.
    package func abandon() -> Bool {
        let hasEnded = endLoop(within: 0, timeout: Self.responseMilliseconds)
        apns.stop(deadlineMilliseconds: 0)
        guard hasEnded else { return giveUp("core") }
        guard endOtherThreads(timeout: Self.responseMilliseconds) else { return false }
        log.notice("node restarting")
        return true
    }

    /// Moves a stopped node's database aside, so that the node starts empty. Only the latest such database is kept.
    package static func putAside(_ settings: Settings, name: String) throws(Fault) {
        guard let node = settings.node(name) else { return }
        try Store.putAside(directory: node.dataDirectory)
    }

    /// A summary of the data that the node restored from disk at startup; nil until it serves some of that data.
    package func recovery() -> RecoveryReport? {
        let found = Lock<RecoveryReport?>(nil)
        tasks.wait(milliseconds: Self.responseMilliseconds) { [loop] in
            let report = await loop.recovery
            found.withLock { $0 = report }
        }
        return found.withLock { $0 }
    }

    /// Whether the node has left the cluster for good, through a `stop` with `isFinal` whose handoff finished in time.
    package var hasLeft: Bool { loop.handle.hasLeft }

    /// Whether the run asked for a restart before peers had confirmed its data directory, so that it took no part.
    package var endedUnconfirmed: Bool { loop.handle.endedUnconfirmed }

    /// Reads certificates and configuration again, as on SIGHUP, and logs the result.
    @discardableResult
    package func reload() -> ReloadReport {
        let done = Lock(ReloadReport())
        loop.handle.reloads.wait(milliseconds: Self.responseMilliseconds) { [loop] in
            let report = await loop.reloadBySignal()
            done.withLock { $0 = report }
        }
        return done.withLock { $0 }
    }

    /// Hands this node's shards off to other nodes, and waits until that is done or impossible. Returns false if the
    /// core thread does not respond.
    private func handOff(isFinal: Bool, timeout: Int64) -> Bool {
        guard tasks.wait(milliseconds: timeout, { [loop] in await loop.handOff(isFinal: isFinal) }) else {
            return false
        }
        // The core gives up on a handoff sooner by itself. This timeout matters only if the core thread is stuck.
        loop.handle.waitForHandoff(milliseconds: Int64(isFinal ? Self.leaveMilliseconds : Self.handoffMilliseconds))
        return true
    }

    /// Tells load balancers and HTTP clients to use other nodes. The node keeps serving until `stop`.
    package func beginStop() { web?.beginStop() }

    /// Stops gracefully. The node hands off its shards while still serving, refuses new events, waits up to
    /// `milliseconds` for requests in flight, stores their outcomes and closes. Acknowledged events that were not sent
    /// are sent after the next start. With `isFinal` the node leaves for good, and first moves its replicas to other
    /// nodes.
    ///
    /// Returns false when a thread is stuck. The process must then exit to end it, which is safe.
    @discardableResult
    package func stop(withinMilliseconds milliseconds: Int64 = 10_000, isFinal: Bool = false) -> Bool {
        stop(withinMilliseconds: milliseconds, isFinal: isFinal, timeout: Self.responseMilliseconds)
    }

    /// Stops gracefully. A thread that does not respond within `timeout` milliseconds counts as stuck.
    func stop(withinMilliseconds milliseconds: Int64, isFinal: Bool, timeout: Int64) -> Bool {
        log.notice(isFinal ? "node leaving the cluster" : "node stopping")
        beginStop()
        var isWell = handOff(isFinal: isFinal, timeout: timeout)
        if isWell { web?.finishRequests(withinMilliseconds: Self.requestsMilliseconds) }
        if isWell { isWell = tasks.wait(milliseconds: timeout) { [loop] in await loop.refuseEvents() } }
        apns.stop(deadlineMilliseconds: milliseconds)
        if isWell { isWell = endLoop(within: 5000, timeout: timeout) }
        guard isWell else { return giveUp("core") }
        guard endOtherThreads(timeout: timeout) else { return false }
        log.notice("node stopped")
        return true
    }

    /// Stops the web, store, authenticator and webhook threads. Returns false if one of the first three takes longer
    /// than `timeout` milliseconds, as it can on a hanging disk.
    private func endOtherThreads(timeout: Int64) -> Bool {
        defer { loop.webhooks.stop() }
        guard tasks.wait(milliseconds: timeout, { [web] in web?.stop() }) else { return giveUp("web") }
        guard tasks.wait(milliseconds: timeout, { [store] in store.stop() }) else { return giveUp("store") }
        return tasks.wait(milliseconds: timeout) { [authenticator] in authenticator?.stop() }
            || giveUp("authenticator")
    }

    private func endLoop(within milliseconds: Int64, timeout: Int64) -> Bool {
        tasks.wait(milliseconds: timeout) { [loop] in await loop.finish(withinMilliseconds: milliseconds) }
            && loop.handle.join(milliseconds: milliseconds + timeout)
    }

    /// Logs that `thread` is stuck, and leaks the node so that nothing which the thread may still use is freed. Always
    /// returns false, for the caller to pass on.
    private func giveUp(_ thread: String) -> Bool {
        log.error(
            "thread stuck",
            ["thread": .string(thread), "text": "exiting without this thread; acknowledged events are on disk"])
        _ = Unmanaged.passRetained(self)
        return false
    }
}
