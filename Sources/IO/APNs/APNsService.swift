public import CarillonDelivery
import CarillonPrimitives
internal import CarillonTelemetry
public import Codes
public import LiveActivity
internal import Loops

/// The APNs side of a node: takes versions of records for destinations, brings them to APNs in order, and reports
/// what became of them.
///
/// Start it once, offer batches, stop it once. Threads: `apns-0`… send, `apns-manage` manages channels,
/// those called `apns-resolver` resolve names; everything public may be called from any thread.
public final class APNsService: Sendable {
    private enum Phase {
        case fresh
        case running
        case stopped
    }

    private let settings: APNsSettings
    /// The list only grows.
    private let known: Lock<[AppContext]>
    private var contexts: [AppContext] { known.withLock { $0 } }
    private let reporter: Reporter
    private let loops: [SendLoop]
    private let fence: SendFence
    /// What the apps may send.
    package let budget: LockedSendBudget
    private let management: ManagementLoop
    private let resolver: Resolver
    private let phase = Lock(Phase.fresh)

    /// Checks the settings and loads keys and CA files; nothing is sent yet.
    ///
    /// `onNotice` gets what an operator should know, once per change of state, on any thread. Fails with the first
    /// thing that cannot work: `apns-settings-invalid`, a `provider-key-…` code, or `tls-settings`.
    public convenience init(
        settings: APNsSettings, onNotice: @escaping @Sendable (APNsNotice) -> Void = { _ in }
    ) throws(Fault) {
        let fallback = Resolver.Fallback(warn: { onNotice(APNsNotice(.warning, $0)) })
        try self.init(settings: settings, resolver: Resolver(fallback: fallback), onNotice: onNotice)
    }

    init(settings: APNsSettings, resolver: Resolver, onNotice: @escaping @Sendable (APNsNotice) -> Void) throws(Fault) {
        self.settings = settings
        self.resolver = resolver
        reporter = Reporter(onNotice)
        let contexts = try AppContext.make(settings, reporter)
        known = Lock(contexts)
        let fence = SendFence(SendingLease(untilBootMilliseconds: settings.leasedUntilBootMilliseconds))
        self.fence = fence
        let budget = LockedSendBudget(perApp: settings.appBudget)
        self.budget = budget
        loops = (0..<settings.loops).map { SendLoop(number: $0, settings: settings, fence: fence, budget: budget) }
        management = ManagementLoop(contexts: contexts, settings: settings, resolver: resolver)
    }

    /// Starts the threads. `onReports` gets what became of offers, in batches, on the threads `apns-0`…: it must not
    /// block. Call once.
    public func start(onReports: @escaping @Sendable ([LaneReport]) -> Void) {
        let first = phase.withLock { phase in
            defer { if phase == .fresh { phase = .running } }
            return phase == .fresh
        }
        guard first else { return }
        management.start()
        for loop in loops {
            loop.start(contexts: contexts, settings: settings, resolver: resolver, onReports: onReports)
        }
    }

    /// Takes a batch in, and returns what did not fit because a loop's mailbox is full or the service is stopping:
    /// offer it again later. One destination always goes to the same loop, in the order of the offers.
    public func offer(_ batch: [LaneOffer]) -> [LaneOffer] {
        if loops.count == 1 { return loops[0].offers.post(batch) ? [] : batch }
        var shares = [[LaneOffer]](repeating: [], count: loops.count)
        for offer in batch { shares[loop(of: offer.destination)].append(offer) }
        var rest: [LaneOffer] = []
        for (index, share) in shares.enumerated() where !loops[index].offers.post(share) { rest += share }
        return rest
    }

    /// The most offers that wait for one sending loop.
    package var longestQueue: Int { loops.reduce(0) { max($0, $1.offers.count) } }

    /// Apps and their provider keys that were read anew and can be used.
    public struct Keys: Sendable {
        fileprivate let contexts: [AppContext]
    }

    /// Reads the provider keys again, for the apps that the service has, in their order, and for new apps behind them;
    /// nothing changes yet. Fails with the first one that cannot work. The apps at the positions `keeping` go on with
    /// the keys that they have, whatever their files hold now.
    public func readKeys(_ apps: [APNsApp], otherEnvironments: [Int: APNsApp] = [:], keeping: Set<Int> = [])
        throws(Fault) -> Keys
    {
        var settings = settings
        settings.apps = apps
        settings.otherEnvironments = otherEnvironments
        return Keys(contexts: try AppContext.make(settings, reporter, former: contexts, keeping: keeping))
    }

    /// Serves these apps with these keys from now on. Connections on which an app has sent with another key or bundle
    /// ID are replaced. Call it after `start`.
    public func use(_ keys: Keys) {
        known.withLock { (all: inout [AppContext]) in
            for (context, read) in zip(all, keys.contexts) {
                context.use(read.tokens, bundleID: read.bundleID)
                if let other = read.other { context.other?.use(other.tokens, bundleID: other.bundleID) }
            }
            let added = Array(keys.contexts.dropFirst(all.count))
            all += added
            management.add(added)
            for loop in loops { loop.newApps.withLock { $0 += added } }
        }
        for loop in loops { loop.thread.wakeup.signal() }
    }

    /// Sets the lease. Sending stops as soon as it ends: queued items stay queued, and connections with unsent requests
    /// are closed so that those cannot arrive late.
    public func lease(_ lease: SendingLease) {
        budget.withBudget { $0.use(lease, now: Clock.bootMilliseconds()) }
        fence.set(lease)
        for loop in loops { loop.thread.wakeup.signal() }
    }

    /// Drops all earlier offers with these tickets without reports; requests in flight may still arrive. Returns false
    /// if a loop's mailbox refused the command, in which case call it again.
    public func withdraw(tickets: [UInt64]) -> Bool {
        guard !tickets.isEmpty else { return true }
        var isTaken = true
        for loop in loops {
            isTaken = loop.commands.post(.withdraw(tickets: tickets, position: loop.offers.posted)) && isTaken
        }
        return isTaken
    }

    /// Chooses a loop by FNV-1a of the address. The hash is stable across restarts, so that logs stay comparable.
    private func loop(of destination: Destination) -> Int {
        let hash = destination.withAddress { FNV1a.hash($0, from: FNV1a.offsetBasis ^ UInt64(destination.app)) }
        return Int((hash >> 32) % UInt64(loops.count))
    }

    /// Carries out a channel operation of an app and returns what came of it, within connection and request time-out
    /// together.
    ///
    /// Fails with a code of area A or H; `apns-answer-lost` means that a create may have made a channel.
    public func manage(_ operation: ChannelOperation, app: UInt16) async throws(Fault) -> ChannelAnswer {
        guard phase.withLock({ $0 }) == .running else { throw Fault(.apnsStopped) }
        let watch = Int(app) < contexts.count ? contexts[Int(app)].management : nil
        do throws(Fault) {
            let response = try await management.perform(operation, app: app)
            watch?.succeeded()
            return response
        } catch {
            watch?.failed(operation, error, bootMilliseconds: Clock.bootMilliseconds())
            throw error
        }
    }

    /// Requests under way on all loops, at most a tenth of a second ago.
    public var inFlight: Int { loops.reduce(0) { $0 + $1.metrics.withLock(\.inFlight) } }

    /// Whether APNs is reachable, combined over all loops by `Reach.merged(with:)`.
    public var reach: Reach { loops.reduce(.idle) { $0.merged(with: $1.reach.withLock { $0 }) } }

    /// Whether the sending and management threads are responsive, regardless of APNs. `now` is the time since boot.
    public func loopsTurn(nowMilliseconds now: Int64) -> Bool {
        management.heartbeat.isHeard(nowMilliseconds: now)
            && loops.allSatisfy { $0.heartbeat.isHeard(nowMilliseconds: now) }
    }

    /// A sample of the recent responses to requests with these tickets.
    public func responses(tickets: Set<UInt64>) -> [TracedResponse] {
        loops.flatMap { loop in loop.responses.withLock { $0.filter { tickets.contains($0.subject.ticket) } } }
    }

    /// What was done so far.
    public func statistics() -> APNsStatistics {
        let snapshots = loops.map { loop in loop.metrics.withLock { $0 } }
        var statistics = APNsStatistics()
        statistics.clockSkewSeconds = reporter.skewSeconds
        statistics.loops = zip(loops, snapshots).map { loop, metrics in
            APNsStatistics.Loop(
                offersWaiting: loop.offers.count, lanes: metrics.lanes, counters: metrics.counters)
        }
        let boot = Clock.bootMilliseconds()
        statistics.apps = contexts.map { context in
            Self.sum(snapshots.flatMap(\.apps).filter { $0.index == context.index }, context, boot)
        }
        for app in statistics.apps.indices {
            statistics.apps[app].budget = budget.withBudget { $0.usage(of: UInt16(app), now: boot) }
        }
        return statistics
    }

    private static func sum(_ parts: [LoopMetrics.App], _ context: AppContext, _ boot: Int64) -> APNsStatistics.App {
        var app = APNsStatistics.App()
        var metrics = AppMetrics()
        for part in parts {
            metrics.merge(part.metrics)
            app.connections += part.connections
            app.connects += part.pool.connects
            app.failedConnects += part.pool.failedConnects
            app.goAways += part.pool.goAways
            if let watch = part.otherEnvironment {
                if let failure = watch.failure, boot - failure.at < otherFailureMilliseconds {
                    app.otherEnvironmentFailure = part.connectFault?.description ?? failure.reason
                }
                continue
            }
            if part.connections.isEmpty { app.connectFault = app.connectFault ?? part.connectFault }
            if let last = part.lastReplaced, last.atMilliseconds > app.lastReplaced?.atMilliseconds ?? .min {
                app.lastReplaced = last
            }
            if let problem = part.problem, problem.isRecent(bootMilliseconds: boot),
                problem.milliseconds > app.problem?.milliseconds ?? .min
            {
                app.problem = APNsStatistics.Problem(milliseconds: problem.milliseconds, reason: problem.reason)
            }
        }
        app.refusals = refusals(parts, boot)
        app.management = context.management.problem(bootMilliseconds: boot)
        app.managementReplaced = context.management.replacements
        app.replaced = Sickness.allCases.map { sickness in
            (sickness.word, parts.reduce(0) { $0 + $1.pool.replaced[Int(sickness.rawValue)] })
        }
        app.requests = metrics.requests
        app.accepted = metrics.accepted
        app.refused = metrics.refusals
        app.unprocessed = metrics.unprocessed
        app.responsesLost = metrics.responsesLost
        app.timeouts = metrics.timeouts
        app.heldBack = metrics.heldBack
        app.latencyNanosecondsP50 = metrics.latency.percentile(0.5)
        app.latencyNanosecondsP99 = metrics.latency.percentile(0.99)
        app.latencyNanosecondCounts = metrics.latency.counts
        let token = context.tokens.metrics(bootMilliseconds: boot)
        app.tokenAgeMilliseconds = token.ageMilliseconds
        app.tokensSigned = token.signings
        return app
    }

    /// How long a failure in the other environment is reported if nothing more is sent there.
    private static let otherFailureMilliseconds: Int64 = 300_000

    /// Older refusals are no longer reported. This exceeds a lane's longest back-off of 15 minutes.
    private static let refusalMilliseconds: Int64 = 1_000_000

    /// Non-nil if APNs refuses all of an app's broadcasts or all of its pushes, over all loops.
    private static func refusals(_ parts: [LoopMetrics.App], _ boot: Int64) -> APNsStatistics.Refusals? {
        let found = [\LoopMetrics.App.broadcasts, \.pushes].compactMap { way -> APNsStatistics.Refusals? in
            let record = parts.reduce(RefusalRecord()) { $0.merged(with: $1[keyPath: way]) }
            guard let streak = record.streak,
                let time = record.refusedMilliseconds(now: boot, within: refusalMilliseconds)
            else { return nil }
            return APNsStatistics.Refusals(milliseconds: time, reason: streak.reason, isWide: streak.isWide)
        }
        return found.max { ($0.isWide ? 1 : 0, $0.milliseconds) < ($1.isWide ? 1 : 0, $1.milliseconds) }
    }

    /// Ends the service: offers are refused, requests under way may finish within `deadlineMilliseconds`, what still
    /// waits is left to the store. Blocks until the sending threads have ended; the last reports come before it
    /// returns.
    public func stop(deadlineMilliseconds: Int64) {
        let wasRunning = phase.withLock { phase in
            defer { phase = .stopped }
            return phase == .running
        }
        guard wasRunning else { return }
        let deadline = Clock.bootMilliseconds() + max(0, deadlineMilliseconds)
        for loop in loops { loop.stop(deadlineMilliseconds: deadline) }
        for loop in loops { loop.wait() }
        management.stop()
        resolver.stop()
    }
}
