internal import CarillonAPNs
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
import CarillonDelivery
internal import CarillonGateway
internal import CarillonOverview
import CarillonOwner
internal import CarillonPipeline
import CarillonPrimitives
internal import CarillonTelemetry
import CarillonTransfer
internal import LiveActivity
internal import Loops
internal import Messaging
internal import Wire

/// The document that `carillon status` shows: one JSON object with `format` 1. Fields may be added but never removed.
///
/// Its numbers come from the table in `Metrics`. This type arranges the sections and adds the other fields.
struct StatusDocument {
    /// The maximum number of producers listed, because the document's size is limited.
    private static let producersShown = 1000

    private let core: NodeCore
    private let reloader: Reloader
    private let poll: LoopPoll
    private let producers: ProducerListener
    private let mesh: MeshTransport
    private let store: StoreLink
    private let senders: SenderLink
    private let pipeline: Pipeline
    private let history: EventHistory
    private let health: HealthMonitor
    private let webhooks: Webhooks
    private let eventLog: EventLogInbox
    private let credentials: CredentialInventory
    private let log: Logger
    private let startedAtMilliseconds: Int64

    init(
        core: NodeCore, reloader: Reloader, poll: LoopPoll, producers: ProducerListener, mesh: MeshTransport,
        store: StoreLink, senders: SenderLink, pipeline: Pipeline, history: EventHistory, health: HealthMonitor,
        webhooks: Webhooks, eventLog: EventLogInbox, credentials: CredentialInventory, log: Logger,
        startedAtMilliseconds: Int64
    ) {
        self.core = core
        self.reloader = reloader
        self.poll = poll
        self.producers = producers
        self.mesh = mesh
        self.store = store
        self.senders = senders
        self.pipeline = pipeline
        self.history = history
        self.health = health
        self.webhooks = webhooks
        self.eventLog = eventLog
        self.credentials = credentials
        self.log = log
        self.startedAtMilliseconds = startedAtMilliseconds
    }

    private var settings: Settings { reloader.settings }

    func bytes(_ gateway: Gateway, now: Moment) -> [UInt8] {
        var json = JSONWriter()
        json.beginObject()
        json.member("format", 1)
        json.member("node", reloader.nodeName)
        json.count("nodes", settings.nodes.count)
        if settings.isClusterOfOne {
            json.member("note", "single-node cluster: data is not replicated")
        }
        json.member("version", CarillonNode.version)
        json.member("phase", gateway.stage == .serving ? "running" : "draining")
        json.member("time_ms", now.wallMilliseconds)
        json.member("uptime_ms", now.bootMilliseconds - startedAtMilliseconds)
        let readings = readings(gateway, now: now)
        Metrics.top.writeMembers(readings, &json)
        reloader.configuration.write(settings, level: core.featureLevel, gaps: core.settingsGaps, &json)
        credentials.report.write(&json)
        let view = ClusterView(core, settings, reloader.nodeName, now: now)
        view.write(core, health.conditions(view, gateway, readings.apns, now: now), mesh.peers, &json)
        writeMesh(readings, &json)
        json.object("stages") { json in writeStages(readings, &json) }
        writeStore(readings, &json, now: now)
        writeApps(readings, &json)
        writeBudgets(readings, &json, now: now)
        write(producers.reports, as: Metrics.producers, &json)
        Metrics.webhooks.write(each: webhooks.readings, &json) { $1.member("name", $0.name) }
        Metrics.listeners.write(each: producers.httpListeners, &json) { $1.member("name", $0.name) }
        // Rows that hold nothing would only lengthen the document, by six for each producer.
        Metrics.limits.write(each: health.fillings(gateway).filter { $0.count > 0 || $0.holder.isEmpty }, &json) {
            $1.member("name", $0.capacity.rawValue)
            $1.member("holder", $0.holder)
        }
        Metrics.eventLog.write(eventLog, &json)
        Metrics.process.write(ProcessUsage.current(), &json)
        Metrics.memory.write(core.memory.own, &json)
        json.endObject()
        return json.bytes
    }

    private func writeMesh(_ readings: Readings, _ json: inout JSONWriter) {
        Metrics.mesh.write(readings, &json) { json in
            mesh.writeMetrics(&json)
            write(mesh.refusals, as: Metrics.meshRefusals, &json)
        }
    }

    private func writeStages(_ readings: Readings, _ json: inout JSONWriter) {
        for stage in [Metrics.ingest, Metrics.route, Metrics.replicate, Metrics.admit, Metrics.dispatch] {
            stage.write(readings, &json)
        }
        Metrics.settle.write(readings, &json) { json in
            Metrics.startsByType.write(each: readings.owner.startsByType.counts, &json) { starts, json in
                json.member("app", settings.apps[Int(starts.kind.app)].name)
                json.member("type", String(decoding: starts.kind.attributesType, as: UTF8.self))
            }
        }
    }

    private func writeStore(_ readings: Readings, _ json: inout JSONWriter, now: Moment) {
        let problem = core.diskProblem
        Metrics.store.write(readings, &json) { json in
            json.count("journal_rows", 0)  // Deprecated field of 0.1: the store has no journal table.
            json.member("disk", (problem?.state ?? .well).name)
            if let problem { json.member("disk_since_ms", now.bootMilliseconds - problem.since) }
        }
    }

    private func writeApps(_ readings: Readings, _ json: inout JSONWriter) {
        let channels = core.owner.status.channelCounts
        let apps = zip(settings.apps, readings.apns.apps).map { app, apns in
            (name: app.name, environment: app.environment.rawValue, channels: channels[app.name] ?? 0, apns: apns)
        }
        Metrics.apps.write(each: apps, &json) { app, json in
            json.member("app", app.name)
            json.member("environment", app.environment)
            writeProblem(of: app.apns, &json)
        }
        Metrics.writeAndroid(
            settings.apps.enumerated().compactMap { index, app in
                readings.apns.android[UInt16(index)].map { (app.name, $0) }
            }, &json)
    }

    private func writeBudgets(_ readings: Readings, _ json: inout JSONWriter, now: Moment) {
        let starts: [UInt16: Int] = core.owner.status.waitingStarts(now: now)
        let indices: [String: Int] = Dictionary(uniqueKeysWithValues: zip(settings.apps.map(\.name), 0...))
        let budgets = zip(settings.apps, readings.apns.apps).enumerated().map { index, app in
            BudgetReading(
                app: app.0.name, perSecond: settings.budgets.app.perSecond,
                clusterPerSecond: settings.clusterPerSecond(of: app.0), usage: app.1.budget,
                waitingKeys: core.owner.status.keysWaitingForBudget(app: UInt16(index)),
                waitingStarts: starts[UInt16(index)] ?? 0,
                priority: core.owner.status.priorityUse(app: UInt16(index), now: now))
        }
        Metrics.budgets.write(each: budgets, &json) { budget, json in
            json.member("app", budget.app)
            if budget.priority.busiestCount > 0 { json.member("priority_10_key", budget.priority.busiestName) }
            guard let index = indices[budget.app],
                let fcm = readings.apns.android[UInt16(index)]
            else { return }
            json.object("android") { json in write(fcm, perMinute: settings.apps[index].fcmPerMinute, &json) }
        }
    }

    /// Writes the JSON fields that show a Firebase project's quota, this node's share of it, and its current use.
    private func write(_ fcm: FCMStatistics, perMinute: Int, _ json: inout JSONWriter) {
        let usage: BudgetUsage = fcm.sending.budget
        json.member("project", fcm.project)
        json.count("per_minute", perMinute)
        json.count("share_per_second", Int((usage.sharePerSecond ?? 0).rounded()))
        json.count("throttled_per_second", Int((usage.throttledPerSecond ?? 0).rounded()))
        json.count("limit_per_second", Int(usage.limitPerSecond.rounded()))
        json.count("used_per_second", usage.usedPerSecond)
        json.count("waiting_requests", usage.waiting)
    }

    /// Writes the JSON fields that say why the app's pushes fail, what APNs has refused, and which connection to APNs
    /// was replaced last.
    private func writeProblem(of app: ProviderStatistics.App, _ json: inout JSONWriter) {
        if let problem = app.problem { json.member("failing_reason", problem.reason) }
        Metrics.appRefusals.write(each: app.refused, &json) { response, json in
            json.count("status", response.status)
            json.member("reason", response.reason)
        }
        guard let last = app.lastReplaced else { return }
        json.object("last_replaced") { json in
            json.count("connection", last.connection)
            json.member("reason", last.reason)
            json.member("at_ms", last.atMilliseconds)
        }
    }

    /// Writes a JSON list of callers by certificate name, each with its connections and the limits that it has
    /// exceeded.
    private func write(
        _ reports: [ProducerBook.Report], as section: MetricSection<ProducerBook.Report>, _ json: inout JSONWriter
    ) {
        section.write(each: Array(reports.prefix(Self.producersShown)), &json) { $1.member("name", $0.name) }
    }

    private func readings(_ gateway: Gateway, now: Moment) -> Readings {
        let age = core.ageOfNewestUnsent(now: now)
        let counters = LoopCounters(
            receipts: producers.receipts, receiptsDropped: producers.receiptsDropped, storeFull: store.queueFullCount,
            dispatchFull: pipeline.queueFullCount, meshUndecodable: mesh.undecodable, impostors: mesh.impostors,
            turns: poll.turns)
        return Readings(
            ageOfNewestUnsent: age, gateway: gateway.counters, sessions: gateway.sessionCount, credit: gateway.credit,
            requests: gateway.requestCount, forwards: gateway.forwardCount, port: producers.statistics,
            owner: core.owner.counters, held: Readings.Held(core.owner), heldBack: core.heldBackCount,
            admission: core.owner.status.admissionCounters, node: core.counters, membership: core.membershipCounters,
            consensus: core.consensusCounters, shards: core.shardCounters, loop: counters,
            ackNanoseconds: history.responseNanoseconds, apns: senders.statistics(), store: store.statistics(),
            lostLogLines: log.droppedLines)
    }
}

extension JSONWriter {
    @inline(never)
    mutating func count(_ name: String, _ value: some BinaryInteger) {
        member(name, Int64(clamping: value))
    }

    /// Writes a histogram as pairs of an upper bound in microseconds and the count in that bucket alone. The bounds in
    /// `buckets` are divided by `perMicrosecond` to get microseconds.
    mutating func counts(_ name: String, _ buckets: [(upTo: Int64, times: UInt64)], perMicrosecond: Int64 = 1000) {
        self.name(name)
        beginArray()
        for (upTo, times) in buckets {
            beginArray()
            integer((upTo + (perMicrosecond - 1)) / perMicrosecond)
            integer(Int64(clamping: times))
            endArray()
        }
        endArray()
    }

    mutating func object(_ name: String, _ body: (inout JSONWriter) -> Void) {
        self.name(name)
        beginObject()
        body(&self)
        endObject()
    }
}
