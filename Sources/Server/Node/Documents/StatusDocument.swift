internal import CarillonAPI
internal import CarillonAPNs
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
internal import CarillonGateway
internal import CarillonOverview
import CarillonOwner
internal import CarillonPipeline
import CarillonPrimitives
internal import CarillonTelemetry
import CarillonTransfer
internal import Loops
internal import Messaging
internal import Wire

/// Collects this node's `StatusReport`. Its metrics come from the table in `Metrics`.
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
    private let startedAtMilliseconds: BootTime

    init(
        core: NodeCore, reloader: Reloader, poll: LoopPoll, producers: ProducerListener, mesh: MeshTransport,
        store: StoreLink, senders: SenderLink, pipeline: Pipeline, history: EventHistory, health: HealthMonitor,
        webhooks: Webhooks, eventLog: EventLogInbox, credentials: CredentialInventory, log: Logger,
        startedAtMilliseconds: BootTime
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
        let readings: MetricReadings = readings(gateway, now: now)
        var status = StatusReport()
        status.format = 1
        status.node = reloader.nodeName
        status.nodeCount = settings.nodes.count
        if settings.isClusterOfOne { status.note = "single-node cluster: data is not replicated" }
        status.version = CarillonNode.version
        status.phase = gateway.stage == .serving ? "running" : "draining"
        status.timeMilliseconds = now.wall.milliseconds
        status.uptimeMilliseconds = now.boot - startedAtMilliseconds
        status.metrics = Metrics.top.values(readings)
        let sharesDefaults: Bool = core.present.allSatisfy {
            FeatureLevel(meshMinor: $0.member.minor).supports(.builtInDefaults)
        }
        status.configuration = reloader.configuration.report(
            settings, sharesDefaults: sharesDefaults, gaps: core.settingsGaps)
        status.credentials = credentials.report.byKind
        let view = ClusterView(core, settings, reloader.nodeName, now: now)
        view.add(to: &status, core, health.conditions(view, gateway, readings.apns, now: now), mesh.peers)
        status.mesh.metrics = Metrics.mesh.values(readings)
        mesh.addMetrics(to: &status.mesh)
        status.mesh.refused = callers(mesh.refusals, as: Metrics.meshRefusals)
        status.stages = stages(readings)
        status.store.metrics = Metrics.store.values(readings)
        status.store.disk = (core.diskProblem?.state ?? .well).name
        status.store.diskSinceMilliseconds = core.diskProblem.map { now.boot - $0.since }
        status.apps = apps(readings)
        status.android = androidApps(readings)
        status.budgets = budgets(readings, now: now)
        status.producers = callers(producers.reports, as: Metrics.producers)
        status.webhooks = webhooks.readings.map { .init(name: $0.name, metrics: Metrics.webhooks.values($0)) }
        status.listeners = producers.httpListeners.map { .init(name: $0.name, metrics: Metrics.listeners.values($0)) }
        // Rows that hold nothing would only lengthen the document, by six for each producer.
        status.limits = health.usages(gateway).filter { $0.count > 0 || $0.holder.isEmpty }.map {
            StatusReport.Limit(name: $0.capacity.rawValue, holder: $0.holder, metrics: Metrics.limits.values($0))
        }
        status.eventLog = Metrics.eventLog.values(eventLog)
        status.process = Metrics.process.values(ProcessUsage.current())
        status.memory = Metrics.memory.values(core.memory.own)
        return status.bytes
    }

    private func stages(_ readings: MetricReadings) -> StatusReport.Stages {
        var stages = StatusReport.Stages()
        stages.ingest = Metrics.ingest.values(readings)
        stages.route = Metrics.route.values(readings)
        stages.replicate = Metrics.replicate.values(readings)
        stages.admit = Metrics.admit.values(readings)
        stages.dispatch = Metrics.dispatch.values(readings)
        stages.settle.metrics = Metrics.settle.values(readings)
        stages.settle.startsByType = readings.owner.startsByType.counts.map { starts in
            StatusReport.Starts(
                app: settings.apps[Int(starts.kind.app)].name,
                type: String(decoding: starts.kind.attributesType, as: UTF8.self),
                metrics: Metrics.startsByType.values(starts))
        }
        return stages
    }

    private func apps(_ readings: MetricReadings) -> [StatusReport.App] {
        let channels: [String: Int] = core.owner.status.channelCounts
        return zip(settings.apps.indices, readings.apns.apps).map { index, apns in
            let app: AppSettings = settings.apps[index]
            let keys: Int = core.owner.status.keyCount(ofApp: UInt16(index))
            let devices: Int = core.owner.status.deviceCount(ofApp: UInt16(index))
            var report = StatusReport.App()
            report.name = app.name
            report.environment = app.environment.rawValue
            report.failingReason = apns.problem?.reason
            report.refused = refusals(apns.refused, as: Metrics.appRefusals)
            report.lastReplaced = apns.lastReplaced.map {
                .init(
                    connection: Int64(clamping: $0.connection), reason: $0.reason,
                    atMilliseconds: $0.atMilliseconds.milliseconds)
            }
            report.metrics = Metrics.apps.values((channels[app.name] ?? 0, keys, devices, apns))
            return report
        }
    }

    private func androidApps(_ readings: MetricReadings) -> [StatusReport.AndroidApp]? {
        let apps: [StatusReport.AndroidApp] = settings.apps.enumerated().compactMap { index, app in
            guard let fcm = readings.apns.android[UInt16(index)] else { return nil }
            var report = StatusReport.AndroidApp()
            report.name = app.name
            report.project = fcm.project
            report.failingReason = fcm.failure
            report.refused = refusals(fcm.sending.refused, as: Metrics.androidRefusals)
            report.metrics = Metrics.android.values(fcm)
            return report
        }
        return apps.isEmpty ? nil : apps
    }

    private func refusals(
        _ counts: [ProviderStatistics.ResponseCount], as section: MetricSection<ProviderStatistics.ResponseCount>
    ) -> [StatusReport.Refused] {
        counts.map { .init(status: Int64($0.status), reason: $0.reason, metrics: section.values($0)) }
    }

    private func budgets(_ readings: MetricReadings, now: Moment) -> [StatusReport.Budget] {
        let starts: [UInt16: Int] = core.owner.status.waitingStarts(now: now)
        let settings: Settings = settings
        return zip(settings.apps.indices, readings.apns.apps).map { index, apns in
            let app: AppSettings = settings.apps[index]
            let number = UInt16(index)
            let reading = BudgetReading(
                perSecond: settings.budgets.app.perSecond, clusterPerSecond: settings.clusterPerSecond(of: app),
                usage: apns.budget, waitingKeys: core.owner.status.keysWaitingForBudget(app: number),
                waitingStarts: starts[number] ?? 0, priority: core.owner.status.priorityUse(app: number, now: now))
            var budget = StatusReport.Budget()
            budget.app = app.name
            budget.metrics = Metrics.budgets.values(reading)
            if reading.priority.busiestCount > 0 { budget.priority10Key = reading.priority.busiestName }
            budget.android = readings.apns.android[number].map { quota($0, perMinute: app.fcmPerMinute) }
            return budget
        }
    }

    private func quota(_ fcm: FCMStatistics, perMinute: Int) -> StatusReport.Quota {
        let usage: BudgetUsage = fcm.sending.budget
        var quota = StatusReport.Quota()
        quota.project = fcm.project
        quota.perMinute = Int64(perMinute)
        quota.sharePerSecond = Int64((usage.sharePerSecond ?? 0).rounded())
        quota.throttledPerSecond = Int64((usage.throttledPerSecond ?? 0).rounded())
        quota.limitPerSecond = Int64(usage.limitPerSecond.rounded())
        quota.usedPerSecond = Int64(clamping: usage.usedPerSecond)
        quota.waitingRequests = Int64(clamping: usage.waiting)
        return quota
    }

    /// Callers by certificate name, each with its connections and the limits that it has exceeded.
    private func callers(_ reports: [QuotaTracker.Report], as section: MetricSection<QuotaTracker.Report>)
        -> [StatusReport.Named]
    {
        reports.prefix(Self.producersShown).map { .init(name: $0.name, metrics: section.values($0)) }
    }

    private func readings(_ gateway: Gateway, now: Moment) -> MetricReadings {
        let age = core.ageOfNewestUnsent(now: now)
        let counters = LoopCounters(
            receipts: producers.receipts, receiptsDropped: producers.receiptsDropped, storeFull: store.queueFullCount,
            dispatchFull: pipeline.queueFullCount, meshUndecodable: mesh.undecodable, impostors: mesh.impostors,
            turns: poll.turns)
        return MetricReadings(
            ageOfNewestUnsent: age, gateway: gateway.counters, sessions: gateway.sessionCount, credit: gateway.credit,
            requests: gateway.requestCount, forwards: gateway.forwardCount, port: producers.statistics,
            owner: core.owner.counters, held: MetricReadings.Held(core.owner), heldBack: core.heldBackCount,
            admission: core.owner.status.admissionCounters, node: core.counters, membership: core.membershipCounters,
            consensus: core.consensusCounters, shards: core.shardCounters, loop: counters,
            ackNanoseconds: history.responseNanoseconds, apns: senders.statistics(), store: store.statistics(),
            lostLogLines: log.droppedLines)
    }
}
