internal import CLinux
internal import CarillonAPI
internal import CarillonAPNs
import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
import CarillonCoordination
import CarillonDelivery
internal import CarillonGateway
internal import CarillonMembership
import CarillonOwner
import CarillonPrimitives
internal import CarillonStorage
internal import CarillonTelemetry
import CarillonTransfer
internal import Codes
internal import Loops
internal import Messaging
internal import Wire

/// Finds and logs the health conditions that this node can see.
final class HealthMonitor {
    private let core: NodeCore
    private let reloader: Reloader
    private let producers: ProducerListener
    private let mesh: MeshTransport
    private let store: Store
    private let apns: ProviderService
    private let allowLists: [AllowList]
    private let log: Logger
    /// When the node restarted after moving an outdated data directory aside; nil if it did not.
    private let begunAnewAt: BootTime?
    private var conditionWatch = ConditionWatch()
    private var cpu = CPUWatch()
    private var hostMemory: HostMemory?
    /// The error code last logged for failing database maintenance, so that it is logged only once; nil while that
    /// works.
    private var housekeepingTold: Code?
    /// When this node bootstrapped a new cluster with a CURVE key file more than a day old, which suggests a lost disk.
    /// In milliseconds since boot; nil if that has not happened.
    private var refoundedAt: Int64?
    private var hasFounded: Bool = false
    private var setAsideCleanup: SetAsideCleanup

    init(
        core: NodeCore, reloader: Reloader, producers: ProducerListener, mesh: MeshTransport, store: Store,
        apns: ProviderService, allowLists: [AllowList], log: Logger, begunAnewAt: BootTime?
    ) {
        self.core = core
        self.reloader = reloader
        self.producers = producers
        self.mesh = mesh
        self.store = store
        self.apns = apns
        self.allowLists = allowLists
        self.log = log
        self.begunAnewAt = begunAnewAt
        setAsideCleanup = SetAsideCleanup(store: store)
    }

    private var settings: Settings { reloader.settings }

    private var outliers: [String: [String]] {
        guard core.coordinatorID == core.id else { return [:] }
        return Dictionary(core.outliers.map { (core.displayName(of: $0.key), $0.value) }) { first, _ in first }
    }

    /// All current health conditions that this node can detect.
    func conditions(_ view: ClusterView, _ gateway: Gateway, _ sending: ProviderStatistics, now: Moment)
        -> [HealthCondition]
    {
        var facts = view.facts(core)
        facts.apps = appFacts(sending, now: now)
        facts.pausedApps = core.state.appPauses.filter(\.isPaused).map(\.app)
        let descriptors = DescriptorUsage.current()
        facts.descriptors = (descriptors.limit, DescriptorLimit.needed(settings))
        facts.openDescriptors = descriptors.open
        facts.outliers = outliers
        facts.unknownApps = core.owner.loader.appsWithoutSettings(now: now)
        facts.withheld = core.owner.status.withheldEvents(longerThan: NodeHealth.lateMilliseconds, now: now)
        if let problem = store.statistics().housekeepingProblem {
            let time = now.boot.milliseconds - problem.since
            facts.housekeeping = (problem.chore, problem.fault.code, time, store.statistics().logBytes)
        }
        facts.commitMilliseconds = store.statistics().usualCommitMicroseconds / 1000
        facts.directoryIsGone = !store.statistics().isInPlace
        facts.room = (store.statistics().freeBytes, store.statistics().volumeBytes)
        facts.tokens = core.owner.settings.apps.enumerated().compactMap { index, app in
            let (all, refused) = core.owner.status.tokenCounts(app: UInt16(index))
            return all > 0 ? (app, refused, all) : nil
        }
        let missed = core.owner.inspector.recentMisses(atMost: 3, now: now)
        facts.missed = (missed.count, missed.rows.map { $0.key.name })
        facts.cpuWaitPercent = cpu.waitingPercent
        facts.hostMemory = hostMemory
        facts.isLeftBehind = core.isLeftBehind
        facts.frozen = core.owner.status.frozenCards
        facts.shardsTooNew = core.shardsTooNew
        facts.rowsTooNew = core.owner.loader.rowsTooNew
        facts.usages = usages(gateway)
        facts.memory = core.memory.own
        facts.reachesAPNs = apns.reach == .reached
        facts.clockSkewSeconds = sending.clockSkewSeconds
        facts.timestampsAhead = core.owner.status.timestampsAhead(now: now)
        producers.addFacts(to: &facts, now: now)
        facts.keysFaults = allowLists.compactMap { $0.unreadable?.description }
        facts.mistakes = reloader.configuration.refusal?.faults.count ?? 0
        facts.waitingSettings = reloader.configuration.waiting
        facts.isRestored = core.settings.isRestored
        facts.givenUp = givenUp(now: now)
        for index in facts.members.indices {
            let name = facts.members[index].name
            facts.members[index].isConnected = !gateway.gaps.contains(name, now: now.boot)
        }
        facts.stuck = StuckShards.groups(core.stuckShards(now: now), core.describe).map { group in
            (group.shards.count, group.missing)
        }
        mesh.addFacts(to: &facts, now: now)
        facts.setup.awaitsFirstElection = hasFounded && core.stateIndex == 0
        facts.refoundedMilliseconds = refoundedAt.map { now.boot.milliseconds - $0 }
        noteRefusal(in: &facts, now: now)
        return NodeHealth.conditions(facts).map(Remedies(facts).added).deferringToSetupMistakes
    }

    func usages(_ gateway: Gateway) -> [CapacityUsage] {
        let reports: [String: [QuotaTracker.Report]] = Dictionary(grouping: producers.reports, by: \.name)
        let connections: [CapacityUsage] = settings.producers.map { producer in
            let count: Int = reports[producer.name]?.first?.connections ?? 0
            return CapacityUsage(
                .producerConnections, of: producer.name, count: count, most: producer.limits.connections)
        }
        let sessions = CapacityUsage(
            .sessions, count: gateway.sessionCount, most: settings.limits.producers)
        return core.owner.status.usages + [sessions] + connections
    }

    private func noteRefusal(in facts: inout NodeFacts, now: Moment) {
        facts.duplicates = core.duplicates.map { ($0.member.name, $0.control, $0.member.control) }
        guard let refusal = core.refusal(now: now) else { return }
        let isDuplicate = refusal.reason == .running || refusal.reason == .nameTaken
        if isDuplicate { facts.duplicateOf = refusal.detail } else { facts.refusal = refusal.detail }
    }

    /// Called when this node bootstraps a cluster. Sets `refoundedAt` if its CURVE key file is more than a day old,
    /// because an earlier cluster may then exist whose disks are not mounted.
    func noteFounding() {
        hasFounded = true
        guard let node = settings.node(reloader.nodeName), !settings.cluster.insecure else { return }
        var status = stat()
        guard stat(settings.secretKeyFile(of: node), &status) == 0 else { return }
        let age = Clock.wallMilliseconds() / 1000 - Int64(status.st_mtim.tv_sec)
        if age > Self.oldKeySeconds { refoundedAt = Clock.bootMilliseconds() }
    }

    /// A node's CURVE key file that is older than this at a bootstrap is presumed to come from an earlier cluster.
    private static let oldKeySeconds: Int64 = 86_400

    func isDue(now: Moment) -> Bool { conditionWatch.isDue(now: now.boot) }

    /// Logs each health condition once it has lasted for two checks, and again when it ends.
    func check(_ gateway: Gateway, now: Moment) {
        let boot = now.boot
        watchStore()
        setAsideCleanup.follow(core, log: log, now: now)
        hostMemory = HostMemory.current
        if let waited = RunQueue.waitedMilliseconds { cpu.record(waited: waited, now: boot) }
        let view = ClusterView(core, settings, reloader.nodeName, now: now)
        let (begun, ended) = conditionWatch.check(conditions(view, gateway, apns.statistics(), now: now), now: boot)
        for problem in begun {
            log.log(
                problem.code.isUnhealthy ? .error : .warning, "health condition raised",
                [
                    "code": .string(problem.code.id), "about": .string(problem.about),
                    "text": .string("\(problem.text). \(problem.advice)"),
                ])
        }
        for problem in ended {
            log.notice("health condition cleared", ["code": .string(problem.code.id), "about": .string(problem.about)])
        }
    }

    /// Logs once when housekeeping of the database begins to fail, and once when it works again.
    private func watchStore() {
        let statistics = store.statistics()
        let fault = statistics.housekeepingProblem?.fault
        guard fault?.code != housekeepingTold else { return }
        housekeepingTold = fault?.code
        guard let fault else { return log.notice("database maintenance resumed", stage: .replicate) }
        log.error(
            "database maintenance failed", stage: .replicate,
            [
                "code": .string(fault.code.id), "error": .text(fault), "log_bytes": .count(statistics.logBytes),
                "batch_bytes": .count(statistics.batchBytes),
            ])
    }

    /// The text of the `dataGivenUp` health condition without the node's name, such as "set aside its data directory,
    /// …". Nil if this node has discarded no data within the last hour.
    private func givenUp(now: Moment) -> String? {
        func isRecent(_ milliseconds: BootTime) -> Bool { now.boot - milliseconds < Self.givenUpMilliseconds }
        if let gaveWay = core.gaveWayAt, isRecent(gaveWay) {
            return "discarded its changes since recovery because another node was also recovered"
        }
        return begunAnewAt.map(isRecent) == true
            ? "set aside its data directory, which conflicted with its peers' data" : nil
    }

    private static let givenUpMilliseconds: Int64 = 3_600_000

    private func appFacts(_ statistics: ProviderStatistics, now: Moment) -> [NodeFacts.AppFact] {
        let late = Dictionary(grouping: core.lateStates(longerThan: NodeHealth.lateMilliseconds, now: now)) {
            Int($0.app)
        }
        let channels = Dictionary(grouping: core.channelProblems(now: now)) { Int($0.app) }
        let keys = core.owner.status.keyCount
        let silent = Dictionary(grouping: core.owner.counters.startsByType.silent(now: now)) { Int($0.kind.app) }
        let sending = statistics.apps
        let exhausted = sending.indices.filter {
            sending[$0].budget.waiting > 0 || statistics.android[UInt16($0)]?.sending.budget.waiting ?? 0 > 0
        }
        core.owner.noteBudgetExhausted(apps: Set(exhausted.map { UInt16($0) }))
        return zip(settings.apps, sending).enumerated().map { index, app in
            var fact = NodeFacts.AppFact(name: app.0.name, keys: keys)
            fact.otherEnvironmentFailure = app.1.otherEnvironmentFailure
            fact.androidFailure = statistics.android[UInt16(index)]?.failure
            if app.0.sendsToAndroid { fact.services = "APNs or FCM" }
            if let problem = app.1.problem { fact.failing = (problem.milliseconds, problem.reason) }
            fact.connectFault = app.1.connectFault
            if let last = app.1.lastReplaced, now.wall - last.atMilliseconds < Self.replacedMilliseconds {
                fact.replaced = (last.connection, last.reason)
            }
            if let last = app.1.managementReplaced.last,
                now.wall - last.atMilliseconds < Self.replacedMilliseconds
            {
                fact.managementReplaced = (last.connection, last.reason)
            }
            if let refused = app.1.refusals { fact.refused = (refused.milliseconds, refused.reason, refused.isWide) }
            if let problem = app.1.management { fact.unmanaged = (problem.milliseconds, problem.reason) }
            if let found = channels[index]?.first {
                fact.missing = (found.missing, found.firstMissing?.name ?? "", found.milliseconds)
                fact.renewed = (found.replaced, found.lastReplaced?.name ?? "")
            }
            fact.massRefused = core.owner.status.tokensMassRefused(app: UInt16(truncatingIfNeeded: index), now: now)
            fact.silentStarts = silent[index, default: []].map { kind, counts in
                (String(decoding: kind.attributesType, as: UTF8.self), counts.overdue, counts.sent)
            }
            fact.startsMassRefused = core.owner.status.startTokensMassRefused(
                app: UInt16(truncatingIfNeeded: index), now: now)
            guard let late = late[index]?.first else { return fact }
            fact.late = late.keyCount
            fact.lateChannels = late.channels
            fact.waiting = late.waiting
            if app.1.budget.waiting > 0, app.1.budget.throttledPerSecond == nil { fact.waiting = late.keyCount }
            if let quota = statistics.android[UInt16(index)]?.sending.budget, quota.waiting > 0 {
                fact.waiting = late.keyCount
                fact.awaitsQuota = true
            }
            fact.lateDestinations = late.destinations
            fact.tokens = core.owner.status.tokenCount
            fact.delay = late.delay
            fact.first = (late.example.name, late.milliseconds, late.reason)
            return fact
        }
    }

    /// For how many milliseconds after a connection to APNs was replaced that is reported as a health condition.
    private static let replacedMilliseconds: Int64 = 300_000
}
