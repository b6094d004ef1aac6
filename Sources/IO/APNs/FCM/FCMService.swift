internal import CarillonDelivery
import CarillonPrimitives
package import Codes
internal import Loops

/// The FCM statistics of one app, over all loops.
package struct FCMStatistics: Sendable {
    package let project: String
    package var sending: ProviderStatistics.App
    /// Why nothing can be sent, in words; nil while FCM accepts requests or none is made.
    package var failure: String?
}

/// The Android side of a node. It has threads, lanes, connections and a budget of its own, so that neither provider
/// can delay the other. Its threads begin when they are first needed.
///
/// Threads: any.
package final class FCMService: Sendable {
    /// Service accounts that were read and can be used, by app index.
    package struct Keys: Sendable {
        fileprivate var access: [UInt16: FCMAccess] = [:]

        package init(_ apps: [Int: FCMApp]) throws(Fault) {
            for (index, app) in apps.sorted(by: { $0.key < $1.key }) { access[UInt16(index)] = try FCMAccess(app) }
        }
    }

    /// The FCM rate limit of one Firebase project. All its apps share it, and `app` is the lowest index among them.
    package struct Quota: Sendable {
        package let app: UInt16
        package let project: String
        package let perSecond: Double
    }

    private struct State {
        var keys: Keys
        var contexts: [UInt16: FCMContext] = [:]
        var onReports: (@Sendable ([LaneReport]) -> Void)?
        var loops: [SendLoop] = []
    }

    /// How long requests must have failed before `FCMStatistics.failure` says so.
    private static let failureMilliseconds: Int64 = 15_000
    /// A message that was held back still counts as paced for this long, which allows for its response.
    private static let pacedFlightMilliseconds: Int64 = 500
    private static let foreignTokensMin: UInt64 = 3

    package let budget: LockedSendBudget
    private let state: Lock<State>
    private let settings: APNsSettings
    private let fence: SendFence
    private let resolver: Resolver
    private let reporter: Reporter

    init(
        _ settings: APNsSettings, fence: SendFence, resolver: Resolver,
        onNotice: @escaping @Sendable (ProviderNotice) -> Void
    ) throws(Fault) {
        let keys = try Keys(settings.android)
        self.settings = settings
        self.fence = fence
        self.resolver = resolver
        state = Lock(State(keys: keys))
        budget = LockedSendBudget(perApp: APNsSettings(apps: []).appBudget, provider: .fcm)
        reporter = Reporter { notice in
            if let fault = Self.reworded(notice.fault) {
                onNotice(ProviderNotice(notice.level, fault, app: notice.app))
            }
        }
        noteExposures(keys)
    }

    var runningLoops: [SendLoop] { state.withLock { $0.loops } }

    /// The keys (`PushItem.keyHandle`) that wait for an Android device's rate limit. It may be a tenth of a second old.
    package var pacedKeyHandles: Set<UInt64> {
        let since: Int64 = Clock.bootMilliseconds() - Self.pacedFlightMilliseconds
        return Set(runningLoops.flatMap { $0.metrics.withLock { $0.pacedUntil }.filter { $0.value > since }.keys })
    }

    /// The Firebase project ID of each app that sends to Android, by app index.
    package var projectNames: [UInt16: String] { state.withLock { $0.keys.access.mapValues(\.account.project) } }

    /// Identifies the service account's key that each app uses now, by app index. It has no secret.
    package var keyIdentities: [UInt16: [UInt8]] { state.withLock { $0.keys.access.mapValues(\.account.identity) } }

    /// The quota of each project. If its apps are configured with different ones, the lowest applies.
    package var quotas: [Quota] {
        projects(state.withLock { $0.keys }).map { apps in
            Quota(
                app: apps[0].key, project: apps[0].value.account.project,
                perSecond: apps.map(\.value.app.perSecond).min() ?? 0)
        }
    }

    func start(onReports: @escaping @Sendable ([LaneReport]) -> Void) {
        state.withLock { $0.onReports = onReports }
        use(state.withLock { $0.keys })
    }

    /// Returns `keys`, except that the apps with these indexes keep the service accounts in use.
    package func keeping(_ apps: [Int], in keys: Keys) -> Keys {
        var kept: Keys = keys
        for app in apps.map(UInt16.init) { kept.access[app] = state.withLock { $0.keys.access[app] } }
        return kept
    }

    /// Switches to these service accounts. An unchanged one keeps its access token.
    func use(_ keys: Keys) {
        noteExposures(keys)
        let payers: [(UInt16, UInt16)] = projects(keys).flatMap { apps in apps.dropFirst().map { ($0.key, apps[0].key) }
        }
        budget.withBudget { $0.payers = Dictionary(uniqueKeysWithValues: payers) }
        state.withLock { state in
            state.keys = keys
            guard state.onReports != nil else { return }
            if !keys.access.isEmpty { startLoops(&state) }
            for (index, context) in state.contexts where keys.access[index] == nil {
                context.source.withLock { $0.take()?.stop() }
            }
            for (index, access) in keys.access { use(access, for: index, &state) }
            for loop in state.loops { loop.thread.wakeup.signal() }
        }
    }

    /// Passes offers to the loops, and returns those that did not fit. The loops start even without a service account,
    /// so that they can report the offers as failed.
    func offer(_ batch: [LaneOffer]) -> [LaneOffer] {
        let loops: [SendLoop] = state.withLock { state in
            startLoops(&state)
            return state.loops
        }
        return loops.isEmpty ? batch : loops.offer(batch)
    }

    /// Stops fetching access tokens, and returns the sending loops, which the caller must stop.
    func stop() -> [SendLoop] {
        state.withLock { state in
            state.onReports = nil
            for context in state.contexts.values { context.source.withLock { $0?.stop() } }
            return state.loops
        }
    }

    func statistics() -> [UInt16: FCMStatistics] {
        let (contexts, loops): ([UInt16: FCMContext], [SendLoop]) = state.withLock { ($0.contexts, $0.loops) }
        let parts: [UInt16: [LoopMetrics.App]] = loops.metricsByApp
        let now: Int64 = Clock.bootMilliseconds()
        return contexts.compactMapValues { context in
            guard let source = context.source.withLock({ $0 }) else { return nil }
            var app = ProviderStatistics.App(
                sumOf: parts[context.index] ?? [], among: contexts.count, now)
            app.budget = budget.withBudget { $0.usage(of: context.index, now: BootTime(milliseconds: now)) }
            app.tokenAgeMilliseconds = source.ageMilliseconds
            return FCMStatistics(
                project: source.access.account.project, sending: app, failure: Self.failure(of: app, source))
        }
    }

    private func use(_ access: FCMAccess, for index: UInt16, _ state: inout State) {
        let former: AccessTokenSource? = state.contexts[index]?.source.withLock { $0 }
        guard former?.access.account.isSame(as: access.account) != true else { return }
        former?.stop()
        let source = AccessTokenSource(access)
        source.start { [reporter] in reporter.raise(.token, .error, $0, app: index) }
        if let known = state.contexts[index] { return known.source.withLock { $0 = source } }
        let context = FCMContext(
            index: index, source: source, connections: settings.apps.first?.connections ?? 1, reporter: reporter)
        state.contexts[index] = context
        for loop in state.loops { loop.newApps.withLock { $0.append(context) } }
    }

    private func startLoops(_ state: inout State) {
        guard state.loops.isEmpty, let onReports = state.onReports else { return }
        state.loops = (0..<settings.loops).map {
            SendLoop(number: $0, settings: settings, fence: fence, budget: budget)
        }
        for loop in state.loops {
            loop.start(contexts: [], settings: settings, resolver: resolver, onReports: onReports)
        }
    }

    private func projects(_ keys: Keys) -> [[(key: UInt16, value: FCMAccess)]] {
        Dictionary(grouping: keys.access.sorted { $0.key < $1.key }, by: \.value.account.project).values.sorted {
            $0[0].key < $1[0].key
        }
    }

    private func noteExposures(_ keys: Keys) {
        for (index, access) in keys.access {
            if let fault = access.account.exposure { reporter.raise(.keyFile, .warning, fault, app: index) }
        }
    }

    private static func failure(of app: ProviderStatistics.App, _ source: AccessTokenSource) -> String? {
        if let fault = source.fault ?? app.connectFault {
            return [fault.place, fault.detail.isEmpty ? fault.code.slug : fault.detail].filter { !$0.isEmpty }.joined(
                separator: ": ")
        }
        if let problem = app.problem, problem.milliseconds > failureMilliseconds || problem.reason.contains("refuses") {
            return problem.reason.replacing("APNs", with: "FCM")
        }
        let foreign: UInt64 = app.refused.filter { $0.reason == FCMClassifier.otherProject }.map(\.count).reduce(0, +)
        if app.accepted == 0, foreign >= foreignTokensMin {
            return "FCM answers SENDER_ID_MISMATCH for every token; the service account may be of another project"
        }
        return app.refusals.flatMap {
            $0.isWide && $0.milliseconds > failureMilliseconds && $0.reason != FCMClassifier.tooLarge
                ? "FCM answers \($0.reason)" : nil
        }
    }

    /// Rewords a fault of the shared connection code, which names APNs, for FCM. Returns nil if it concerns only APNs.
    private static func reworded(_ fault: Fault) -> Fault? {
        switch fault.code {
        case .clockSkew, .clockAgrees: return nil
        case .fcmKeyInvalid, .fcmKeyExposed, .fcmUnavailable, .fcmReachable: return fault
        case .apnsReachable: return Fault(.fcmReachable, at: fault.place)
        default:
            let detail: String = fault.detail.isEmpty ? String(fault.code.meaning.dropLast()) : fault.detail
            return Fault(.fcmUnavailable, detail.replacing("APNs", with: "FCM"), at: fault.place)
        }
    }
}
