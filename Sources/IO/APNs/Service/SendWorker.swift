internal import CLinux
internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes
internal import Loops

/// The work of a sending loop: a `Sender` decides, and this type carries it out over HTTP/2.
///
/// A turn reads all input, runs the `SenderTurn`, submits its requests, and flushes each connection once.
/// Threads: only the loop's, where it is also created and destroyed.
final class SendWorker: SenderIO {
    private static let wakeupTag = UInt64.max
    private static let publishMilliseconds: Int64 = 100
    private static let leasePollMilliseconds: Int64 = 100
    /// After a turn with at least this many offers, requests and responses, `gather` does not wait for more work.
    private static let fullTurn = 48
    /// An idle app gets its first connection only while fewer than this many are being opened. A thousand handshakes
    /// at once would all time out on a small machine.
    private static let openingsMax: Int = 32

    let loop: SendLoop
    let settings: APNsSettings
    let resolver: Resolver
    let poller = Poller()
    var identifiers = RequestIdentifiers()
    var sampler = ResponseSampler()
    let sender: Sender
    /// The sockets and provider client of each route, at the same index as in `Sender.routes`.
    var origins: [Origin] = []
    private var apps: [UInt16: any SendingApp] = [:]
    /// The apps that have no routes yet.
    private var unroutedApps: Set<UInt16> = []
    /// The app of the previous offer in this turn, and whether it has credentials for this provider.
    private var lastApp: (index: UInt16, isServed: Bool)?
    /// The origins that have had a response in this turn.
    var answeredOrigins: [Origin] = []
    var links: [UInt64: SendLink] = [:]
    /// Connections that are not ready yet, by their tags.
    var openings: [UInt64: PendingLink] = [:]
    /// The last poller tag given to an `Opening` (a connection attempt). The resulting `SendLink` keeps that tag.
    var lastTag: UInt64 = 0
    var pending: [SendLink] = []
    var dirty: [SendLink] = []
    let senderTurn = SenderTurn()
    /// Reports for offers that failed without reaching a lane, because their app is unknown or has no credentials.
    private var refusals: [LaneReport] = []
    var now = Moment.now()
    var nanoseconds = Clock.monotonicNanoseconds()
    /// How many offers, requests and responses the current turn has handled.
    var turnCount = 0
    var lastDateNanoseconds: Int64 = 0
    private var ready: [Poller.Readiness] = []
    private var commands: [SendLoop.Command] = []
    private var lastTurnCount = 0
    private var lastTurnNanoseconds: Int64 = 0
    private var publishedAt: BootTime = .zero
    /// Whether something has changed that the published metrics do not show yet.
    var isUnpublished = true
    private var reach = Reach.idle
    private var stopDeadline: BootTime?

    init(_ loop: SendLoop, contexts: [any SendingApp], settings: APNsSettings, resolver: Resolver) {
        self.loop = loop
        self.settings = settings
        self.resolver = resolver
        var laneSettings = LaneSettings(lanesMax: settings.lanesMax)
        laneSettings.provesTokens = settings.provesTokens
        if loop.provider == .fcm { laneSettings = .fcm(lanesMax: settings.lanesMax) }
        sender = Sender(
            lanes: laneSettings, timeoutMilliseconds: settings.requestTimeoutMilliseconds,
            seed: identifiers.nextHalves().0)
        sender.charge(to: loop.budget, loop: loop.number)
        add(contexts)
        poller.add(loop.thread.wakeup.descriptor, tag: Self.wakeupTag)
    }

    /// Runs until the loop is stopped.
    func run(_ onReports: @Sendable ([LaneReport]) -> Void) {
        routeIdleApps()
        while !isDone {
            turn()
            postReports(onReports)
        }
        closeAll()
        postReports(onReports)
        publish()
    }

    // MARK: Turns

    private func turn() {
        ready.removeAll(keepingCapacity: true)
        poller.wait(milliseconds: waitMilliseconds()) { ready.append($0) }
        gather()
        readClocks()
        turnCount = 0
        loop.thread.wakeup.clear()
        loop.heartbeat.beat()
        stopDeadline = loop.stopDeadlineMilliseconds.withLock { $0 }
        for readiness in ready where readiness.tag != Self.wakeupTag {
            if readiness.writable { holdBack(links[readiness.tag]) }
            read(readiness)
            isUnpublished = true
        }
        if sender.nextDeadline ?? .distantFuture <= now.boot { isUnpublished = true }
        senderTurn.run(self, isStopping: stopDeadline != nil)
        flush()
        confirmTokens()
        watchReach()
        if turnCount > 0 {
            lastTurnCount = turnCount
            lastTurnNanoseconds = Clock.monotonicNanoseconds()
            isUnpublished = true
        }
        guard isUnpublished, now.boot - publishedAt >= Self.publishMilliseconds else { return }
        trim(publish())
    }

    /// Frees the buffers that a burst has left on idle connections.
    private func trim(_ routes: [Int]) {
        sender.trim()
        for link in routes.flatMap({ origins[$0].links }) where link.connection.openStreams == 0 {
            link.connection.trim()
            if link.events.isEmpty { link.events = [] }
        }
    }

    private func readClocks() {
        now = loop.fence.now
        nanoseconds = Clock.monotonicNanoseconds()
    }

    /// Sleeps for up to `coalescingMicroseconds` under light but steady load, so that one turn handles several
    /// requests. A wake-up costs more than a single request. The first request after a pause is never delayed.
    private func gather() {
        guard !ready.isEmpty, lastTurnCount < Self.fullTurn, stopDeadline == nil else { return }
        let since = Clock.monotonicNanoseconds() - lastTurnNanoseconds
        let rest = settings.coalescingMicroseconds * 1000 - since
        guard rest > 0 else { return }
        var time = timespec(tv_sec: 0, tv_nsec: Int(rest))
        nanosleep(&time, nil)
    }

    private func waitMilliseconds() -> Int32 {
        var next = BootTime.distantFuture
        let isOpen = senderTurn.holdsLease(self)
        func consider(_ time: BootTime?) {
            if let time { next = min(next, max(time, .zero)) }
        }
        consider(sender.nextDeadline)
        for route in sender.activeRoutes where stopDeadline == nil && isOpen {
            let origin: Origin = origins[route]
            if origin.heldUntilMilliseconds == .zero {
                if sender.canDispatch(origin.route) { return 0 }
            } else if sender.waiting(for: origin.route) > 0 {
                consider(origin.heldUntilMilliseconds)
            }
        }
        for pending in openings.values { consider(pending.opening.nextDeadline) }
        if isUnpublished { consider(publishedAt + Self.publishMilliseconds) }
        // The end of a lease triggers no wake-up, so poll while there are requests whose connections might have to be
        // reset.
        if sender.inFlight > 0 { consider(now.boot + Self.leasePollMilliseconds) }
        consider(stopDeadline)
        guard next < .distantFuture else { return 60_000 }
        return Int32(min(max(next - BootTime.now(), 0), 60_000))
    }

    func readLease() -> (lease: SendingLease, now: Moment) { (loop.fence.current, .now()) }

    func takeOffers(into offers: inout [LaneOffer]) {
        loop.offers.take(into: &offers)
        // Take new apps after the offers: an app is added before its first offer, so every offer's app is then known.
        takeNewApps()
        lastApp = nil
        turnCount += offers.count
    }

    func admits(_ shared: SharedItem, to destination: Destination) -> Bool {
        if isServed(destination.app) || shared.item.isRecall { return true }
        let reason: String = loop.provider == .fcm ? FCMClassifier.notConfigured : "unknown app"
        refusals.append(LaneReport(shared.item, to: destination, .failed(status: 0, reason: reason)))
        return false
    }

    private func isServed(_ app: UInt16) -> Bool {
        if lastApp?.index != app {
            route(app)
            lastApp = (app, apps[app]?.isConfigured == true)
        }
        return lastApp?.isServed == true
    }

    private func add(_ contexts: [any SendingApp]) {
        for context in contexts {
            apps[context.index] = context
            unroutedApps.insert(context.index)
        }
    }

    private func route(_ app: UInt16) {
        if !unroutedApps.isEmpty, unroutedApps.remove(app) != nil, let context = apps[app] { addOrigins(context) }
    }

    private func routeIdleApps() {
        while openings.count < Self.openingsMax, stopDeadline == nil, let app = unroutedApps.min() {
            route(app)
            settle()
        }
    }

    private func takeNewApps() {
        let added = loop.newApps.withLock { (apps: inout [any SendingApp]) -> [any SendingApp] in
            defer { apps = [] }
            return apps
        }
        guard !added.isEmpty else { return }
        add(added)
        isUnpublished = true
    }

    func takeCommands(withdrawals: inout Withdrawals) {
        loop.commands.take(into: &commands)
        if !commands.isEmpty { isUnpublished = true }
        for command in commands {
            switch command {
            case .resolved(let tag, let result): resolved(tag, result)
            case .withdraw(let keyHandles, let position): withdrawals.add(keyHandles, position: position)
            }
        }
    }

    func advanceOpenings() {
        for (tag, pending) in openings where pending.opening.nextDeadline ?? .distantFuture <= now.boot {
            advance(tag, pending)
        }
        settle()
        routeIdleApps()
    }

    /// Handles connection events and the effects of the sender until none is left.
    func settle() {
        while true {
            if let link = pending.popLast() {
                link.isPending = false
                handle(link)
            } else {
                var effects = sender.takeEffects()
                if effects.isEmpty { return }
                isUnpublished = true
                effects.drain { carryOut($0) }
            }
        }
    }

    private func flush() {
        while let link = dirty.popLast() {
            link.isDirty = false
            holdBack(link)
            link.connection.flush(into: &link.events)
            queueEvents(link)
            watch(link)
            settle()
        }
    }

    /// Tells token sources and the reporter of successes once per turn instead of once per response.
    private func confirmTokens() {
        for origin in answeredOrigins { origin.client.endTurn() }
        answeredOrigins.removeAll(keepingCapacity: true)
    }

    private func watchReach() {
        let now = sender.reach
        guard now != reach else { return }
        reach = now
        loop.reach.withLock { $0 = now }
    }

    private func postReports(_ onReports: @Sendable ([LaneReport]) -> Void) {
        var reports = sender.takeReports()
        reports += refusals
        refusals = []
        if !reports.isEmpty { onReports(reports) }
    }

    // MARK: The end

    private var isDone: Bool {
        guard let stopDeadline else { return false }
        return sender.inFlight == 0 || now.boot >= stopDeadline
    }

    private func closeAll() {
        sender.shutDown(now: now)
        settle()
        for link in links.values.sorted(by: { $0.tag < $1.tag }) {
            end(link)
        }
        settle()
    }

    // MARK: Metrics

    private func record(of origin: Origin, broadcast: Bool) -> RefusalRecord {
        let laneGroup = LaneGroup(app: origin.host.app, broadcast: broadcast)
        return origin.route.laneGroups.contains(laneGroup)
            ? sender.lanes.record(of: laneGroup) ?? RefusalRecord() : RefusalRecord()
    }

    /// Updates the metrics that other threads read, and returns the routes that may have changed.
    @discardableResult
    private func publish() -> [Int] {
        isUnpublished = false
        publishedAt = now.boot
        let changed: [Int] = sender.takeChangedRoutes()
        let parts: [LoopMetrics.App] = changed.map { route in
            let origin: Origin = origins[route]
            return LoopMetrics.App(
                index: origin.host.app, metrics: origin.metrics, pool: origin.pool.counters,
                connections: origin.links.filter(\.isOpen).map {
                    ProviderStatistics.Connection(
                        streamsInUse: $0.connection.openStreams,
                        streamsAllowed: origin.pool.allowed($0.id.connection) ?? 0)
                }, problem: sender.problem(of: origin.route), lastReplaced: origin.lastReplaced,
                broadcasts: record(of: origin, broadcast: true), pushes: record(of: origin, broadcast: false),
                connectFault: origin.route.trust == .proven || origin.route.watch != nil ? origin.connectFault : nil,
                otherEnvironment: origin.route.watch, yielding: origin.route.yielding)
        }
        let totals = (
            sender.lanes.count, sender.lanes.counters, sender.inFlight, sender.pacedUntil.mapValues(\.milliseconds)
        )
        loop.metrics.withLock { metrics in
            (metrics.lanes, metrics.counters, metrics.inFlight, metrics.pacedUntil) = totals
            for (route, part) in zip(changed, parts) {
                if route < metrics.apps.count { metrics.apps[route] = part } else { metrics.apps.append(part) }
            }
        }
        return changed
    }
}
