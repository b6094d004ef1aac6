package import CarillonDelivery
import CarillonPrimitives
internal import CarillonTelemetry
package import Codes
package import LiveActivity
internal import Loops

/// The sending side of a node: takes offers, sends them to APNs or FCM in order for each destination, and reports their
/// outcomes.
///
/// Start it once, offer batches, stop it once. Threads: `apns-0`… send, `apns-manage` manages channels,
/// those called `apns-resolver` resolve names; everything public may be called from any thread.
package final class ProviderService: Sendable {
    private enum Phase {
        case fresh
        case running
        case stopped
    }

    private let settings: APNsSettings
    /// The shared state of each app, by app index. A reload may append apps, but never removes one.
    private let known: Lock<[AppContext]>
    private var contexts: [AppContext] { known.withLock { $0 } }
    private let reporter: Reporter
    private let loops: [SendLoop]
    private var allLoops: [SendLoop] { loops + fcm.runningLoops }
    private let fence: SendFence
    /// The apps' rate limits for APNs, which all sending loops share.
    package let budget: LockedSendBudget
    /// Takes the offers for Android devices.
    package let fcm: FCMService
    private let management: ManagementLoop
    private let resolver: Resolver
    private let phase = Lock(Phase.fresh)

    /// Checks the settings and loads keys and CA files; nothing is sent yet.
    ///
    /// `onNotice` gets what an operator should know, once per change of state, on any thread. Fails with the first
    /// thing that cannot work: `apns-settings-invalid`, a `provider-key-…` code, or `tls-settings`.
    package convenience init(
        settings: APNsSettings, onNotice: @escaping @Sendable (ProviderNotice) -> Void = { _ in }
    ) throws(Fault) {
        let fallback = Resolver.Fallback(warn: { onNotice(ProviderNotice(.warning, $0)) })
        try self.init(settings: settings, resolver: Resolver(fallback: fallback), onNotice: onNotice)
    }

    init(settings: APNsSettings, resolver: Resolver, onNotice: @escaping @Sendable (ProviderNotice) -> Void)
        throws(Fault)
    {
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
        fcm = try FCMService(settings, fence: fence, resolver: resolver, onNotice: onNotice)
        management = ManagementLoop(contexts: contexts, settings: settings, resolver: resolver)
    }

    /// Starts the threads; later calls do nothing. `onReports` gets the outcomes of offers in batches. It runs on the
    /// sending threads, so it must not block.
    package func start(onReports: @escaping @Sendable ([LaneReport]) -> Void) {
        let first = phase.withLock { phase in
            defer { if phase == .fresh { phase = .running } }
            return phase == .fresh
        }
        guard first else { return }
        management.start()
        fcm.start(onReports: onReports)
        for loop in loops {
            loop.start(contexts: contexts, settings: settings, resolver: resolver, onReports: onReports)
        }
    }

    /// Passes offers to the sending loops. Returns those that were refused because a loop's mailbox is full or the
    /// service is stopping, to be offered again later. Offers for one destination go to the same loop, in order.
    package func offer(_ batch: [LaneOffer]) -> [LaneOffer] {
        guard batch.indices.contains(where: { batch[$0].destination.provider == .fcm }) else {
            return loops.offer(batch)
        }
        return loops.offer(batch.filter { $0.destination.provider == .apns })
            + fcm.offer(batch.filter { $0.destination.provider == .fcm })
    }

    /// The number of offers in the fullest mailbox of any sending loop.
    package var longestQueue: Int { allLoops.reduce(0) { max($0, $1.offers.count) } }

    /// Apps and their provider keys that were reloaded and validated, ready for `use`.
    package struct Keys: Sendable {
        fileprivate let contexts: [AppContext]
        /// The reloaded FCM service accounts; nil keeps the current ones.
        package var fcm: FCMService.Keys?
    }

    /// Reloads the provider keys without using them yet. `apps` lists the current apps in their order, followed by any
    /// new ones. Fails with the first key that cannot work. The apps at the positions in `keeping` keep their current
    /// keys, whatever their files hold now.
    package func readKeys(_ apps: [APNsApp], otherEnvironments: [Int: APNsApp] = [:], keeping: Set<Int> = [])
        throws(Fault) -> Keys
    {
        var settings = settings
        settings.apps = apps
        settings.otherEnvironments = otherEnvironments
        return Keys(contexts: try AppContext.make(settings, reporter, former: contexts, keeping: keeping))
    }

    /// Switches to the apps and keys that `readKeys` returned. Connections on which an app has sent with another
    /// signing key or bundle ID are replaced. Call it after `start`.
    package func use(_ keys: Keys) {
        if let accounts = keys.fcm { fcm.use(accounts) }
        known.withLock { (all: inout [AppContext]) in
            for (context, read) in zip(all, keys.contexts) {
                context.use(read.tokens, bundleID: read.bundleID)
                if let other = read.other { context.other?.use(other.tokens, bundleID: other.bundleID) }
            }
            let added = Array(keys.contexts.dropFirst(all.count))
            all += added
            management.add(added)
            for loop in loops { loop.newApps.withLock { $0 += added as [any SendingApp] } }
        }
        for loop in loops { loop.thread.wakeup.signal() }
    }

    /// Identifies the signing keys that each app uses now, by app index. It has no secret.
    package var keyIdentities: [[UInt8]] {
        contexts.map { context in
            let own: [UInt8] = context.tokens.signer.identity
            let other: [UInt8] = context.other?.tokens.signer.identity ?? own
            return other == own ? own : own + other
        }
    }

    /// Sets the lease. Sending stops as soon as it ends: queued items stay queued, and connections with unsent requests
    /// are closed so that those cannot arrive late.
    package func lease(_ lease: SendingLease) {
        budget.withBudget { $0.use(lease, now: .now()) }
        fcm.budget.withBudget { $0.use(lease, now: .now()) }
        fence.set(lease)
        for loop in allLoops { loop.thread.wakeup.signal() }
    }

    /// Drops all earlier offers of these keys (`PushItem.keyHandle`) without reports; requests in flight may still
    /// arrive. Returns false if a loop's mailbox refused the command, in which case call it again.
    package func withdraw(keyHandles: [UInt64]) -> Bool {
        guard !keyHandles.isEmpty else { return true }
        var isTaken = true
        for loop in allLoops {
            isTaken = loop.commands.post(.withdraw(keyHandles: keyHandles, position: loop.offers.posted)) && isTaken
        }
        return isTaken
    }

    /// Creates, reads, deletes or lists an app's APNs channels, within the sum of the connect and request timeouts.
    ///
    /// If it throws `apns-answer-lost`, a create may have made a channel all the same.
    package func manage(_ operation: ChannelOperation, app: UInt16) async throws(Fault) -> ChannelAnswer {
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

    /// The number of requests in flight on all loops. The value may be a tenth of a second old.
    package var inFlight: Int { allLoops.reduce(0) { $0 + $1.metrics.withLock(\.inFlight) } }

    /// Whether APNs is reachable, combined over all loops by `Reach.merged(with:)`.
    package var reach: Reach { loops.reduce(.idle) { $0.merged(with: $1.reach.withLock { $0 }) } }

    /// Whether the sending and management threads are responsive, regardless of APNs. `now` is the time since boot.
    package func loopsTurn(nowMilliseconds now: Int64) -> Bool {
        management.heartbeat.isHeard(nowMilliseconds: now)
            && allLoops.allSatisfy { $0.heartbeat.isHeard(nowMilliseconds: now) }
    }

    /// A sample of the recent responses to the pushes of these keys (`PushItem.keyHandle`).
    package func responses(keyHandles: Set<UInt64>) -> [TracedResponse] {
        allLoops.flatMap { loop in loop.responses.withLock { $0.filter { keyHandles.contains($0.subject.keyHandle) } } }
    }

    /// A snapshot of the counters, connections and problems of every app and sending loop.
    package func statistics() -> ProviderStatistics {
        let parts: [UInt16: [LoopMetrics.App]] = loops.metricsByApp
        var statistics = ProviderStatistics()
        statistics.clockSkewSeconds = reporter.skewSeconds
        statistics.loops = allLoops.map { loop in
            let metrics: LoopMetrics = loop.metrics.withLock { $0 }
            return ProviderStatistics.Loop(
                offersWaiting: loop.offers.count, lanes: metrics.lanes, counters: metrics.counters)
        }
        statistics.android = fcm.statistics()
        let boot = Clock.bootMilliseconds()
        statistics.apps = contexts.map { context in
            Self.sum(parts[context.index] ?? [], context, among: contexts.count, boot)
        }
        for app in statistics.apps.indices {
            statistics.apps[app].budget = budget.withBudget {
                $0.usage(of: UInt16(app), now: BootTime(milliseconds: boot))
            }
        }
        return statistics
    }

    private static func sum(_ parts: [LoopMetrics.App], _ context: AppContext, among appCount: Int, _ boot: Int64)
        -> ProviderStatistics.App
    {
        var app = ProviderStatistics.App(sumOf: parts, among: appCount, boot)
        app.management = context.management.problem(bootMilliseconds: boot)
        app.managementReplaced = context.management.replacements
        (app.tokenAgeMilliseconds, app.tokensSigned) = context.tokens.metrics(bootMilliseconds: boot)
        return app
    }

    /// Stops the service. New offers are refused, requests in flight may finish within `deadlineMilliseconds`, and
    /// items that still wait are not sent. Blocks until the sending threads have ended; the last reports come before it
    /// returns.
    package func stop(deadlineMilliseconds: Int64) {
        let wasRunning = phase.withLock { phase in
            defer { phase = .stopped }
            return phase == .running
        }
        guard wasRunning else { return }
        let deadline = BootTime.now() + max(0, deadlineMilliseconds)
        let running: [SendLoop] = loops + fcm.stop()
        for loop in running { loop.stop(deadlineMilliseconds: deadline) }
        for loop in running { loop.wait() }
        management.stop()
        resolver.stop()
    }
}
