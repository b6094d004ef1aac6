internal import CLinux
internal import Codes
internal import Delivery
internal import HTTP2
internal import Loops

/// The work of a sending loop: Delivery's lanes and pools decide, and this type carries it out over HTTP/2.
///
/// A turn reads all input, runs those state machines, submits their requests, and flushes each connection once.
/// Threads: only the loop's, where it is also created and destroyed.
final class SendWorker {
    private static let wakeupTag = UInt64.max
    /// Lanes whose rest is over need not be woken to the millisecond.
    private static let laneTickMilliseconds: Int64 = 10
    private static let publishMilliseconds: Int64 = 100
    private static let leaseLookMilliseconds: Int64 = 100
    /// A turn with this many requests and answers is worth its system calls without waiting for more.
    private static let fullTurn = 48

    let loop: SendLoop
    let settings: APNsSettings
    let resolver: Resolver
    let poller = Poller()
    let timeoutNanoseconds: Int64
    var identifiers = RequestIdentifiers()
    let lanes: LaneTable
    var flights = FlightTable()
    var origins: [Origin] = []
    /// The index of the origin whose lanes are being dispatched.
    var departure = 0
    private var appCount: Int
    var links: [UInt64: Link] = [:]
    /// By app index, for apps whose large requests may be getting lost.
    var sizeLimits: [UInt16: SizeLimit] = [:]
    /// Connections that are not ready yet, by their tags.
    var openings: [UInt64: PendingLink] = [:]
    /// Counts links and openings alike: a link keeps the tag of its opening.
    var lastTag: UInt64 = 0
    var pending: [Link] = []
    var dirty: [Link] = []
    var reports: [LaneReport] = []
    var now = Moment.now()
    var nanoseconds = Clock.monotonicNanoseconds()
    /// Requests and answers of this turn.
    var turnCount = 0
    var lastDateNanoseconds: Int64 = 0
    private var ready: [Poller.Readiness] = []
    private var offers: [LaneOffer] = []
    private var commands: [SendLoop.Command] = []
    private var withdrawals: [(tickets: [UInt64], position: UInt64)] = []
    /// Offers taken in since the start.
    private var offersTaken: UInt64 = 0
    private var lastTurnCount = 0
    private var lastTurnNanoseconds: Int64 = 0
    private var laneTickedAt: Int64 = 0
    private var publishedAt: Int64 = 0
    /// Something changed that the figures do not show yet.
    var isUnpublished = true
    private var reach = Reach.idle
    private var stopDeadline: Int64?

    init(_ loop: SendLoop, contexts: [AppContext], settings: APNsSettings, resolver: Resolver) {
        self.loop = loop
        self.settings = settings
        self.resolver = resolver
        timeoutNanoseconds = settings.requestTimeoutMilliseconds * 1_000_000
        var laneSettings = LaneSettings(lanesMax: settings.lanesMax)
        laneSettings.provesTokens = settings.provesTokens
        lanes = LaneTable(settings: laneSettings, seed: identifiers.nextHalves().0)
        appCount = contexts.count
        for context in contexts { addOrigins(context) }
        poller.add(loop.thread.wakeup.descriptor, tag: Self.wakeupTag)
    }

    /// Runs until the loop is stopped.
    func run(_ onReports: @Sendable ([LaneReport]) -> Void) {
        for origin in origins { origin.pool.start(now: now) }
        settle()
        while !isDone {
            turn()
            handOver(onReports)
        }
        closeAll()
        handOver(onReports)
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
        }
        takeCommands()
        takeOffers()
        settle()
        tick()
        if !loop.fence.isOpen { cutUndelivered() } else if stopDeadline == nil { dispatch() }
        flush()
        confirmTokens()
        watchReach()
        if turnCount > 0 {
            lastTurnCount = turnCount
            lastTurnNanoseconds = Clock.monotonicNanoseconds()
            isUnpublished = true
        }
        if isUnpublished, now.bootMilliseconds - publishedAt >= Self.publishMilliseconds { publish() }
    }

    private func readClocks() {
        now = loop.fence.now
        nanoseconds = Clock.monotonicNanoseconds()
    }

    /// Under light but steady load each wake-up costs more than the request that it is for: wait a moment for others
    /// to join. The first request after a pause is never held.
    private func gather() {
        guard !ready.isEmpty, lastTurnCount < Self.fullTurn, stopDeadline == nil else { return }
        let since = Clock.monotonicNanoseconds() - lastTurnNanoseconds
        let rest = settings.coalescingMicroseconds * 1000 - since
        guard rest > 0 else { return }
        var time = timespec(tv_sec: 0, tv_nsec: Int(rest))
        nanosleep(&time, nil)
    }

    private func waitMilliseconds() -> Int32 {
        var next = Int64.max
        let isOpen = loop.fence.isOpen
        func consider(_ time: Int64?) { if let time { next = min(next, max(time, 0)) } }
        consider(lanes.nextDeadline.map { max($0, laneTickedAt + Self.laneTickMilliseconds) })
        for origin in origins {
            consider(origin.pool.nextDeadline)
            guard readyCount(origin) > 0, stopDeadline == nil, isOpen else { continue }
            if origin.heldUntilMilliseconds > 0 {
                consider(origin.heldUntilMilliseconds)
            } else if origin.pool.room > 0 {
                return 0
            }
        }
        for pending in openings.values { consider(pending.opening.nextDeadline) }
        if let departure = flights.oldestDeparture {
            consider(now.bootMilliseconds + (departure + timeoutNanoseconds - nanoseconds) / 1_000_000 + 1)
        }
        if isUnpublished { consider(publishedAt + Self.publishMilliseconds) }
        // The end of a lease triggers no wake-up, so poll while there are requests that might have to be cut.
        if flights.count > 0 { consider(now.bootMilliseconds + Self.leaseLookMilliseconds) }
        consider(stopDeadline)
        guard next < .max else { return 60_000 }
        return Int32(min(max(next - Clock.bootMilliseconds(), 0), 60_000))
    }

    private func takeOffers() {
        loop.offers.take(into: &offers)
        // An app is added before anything is offered for it, so this order finds the app of every offer.
        takeNewApps()
        turnCount += offers.count
        for offer in offers {
            runWithdrawals(upTo: offersTaken)
            offersTaken += 1
            guard Int(offer.destination.app) < appCount else {
                reports.append(LaneReport(offer.item, to: offer.destination, .failed(status: 0, reason: "unknown app")))
                continue
            }
            lanes.offer(offer.item, to: offer.destination, now: now)
        }
        offers.removeAll(keepingCapacity: true)
        runWithdrawals(upTo: offersTaken)
    }

    private func takeNewApps() {
        let added = loop.newApps.withLock { (apps: inout [AppContext]) -> [AppContext] in
            defer { apps = [] }
            return apps
        }
        guard !added.isEmpty else { return }
        let first = origins.count
        for context in added { addOrigins(context) }
        for origin in origins[first...] { origin.pool.start(now: now) }
        appCount += added.count
        isUnpublished = true
    }

    private func runWithdrawals(upTo position: UInt64) {
        while let first = withdrawals.first, first.position <= position {
            withdrawals.removeFirst()
            lanes.withdraw(tickets: first.tickets, now: now)
        }
    }

    private func takeCommands() {
        loop.commands.take(into: &commands)
        for command in commands {
            switch command {
            case .resolved(let tag, let result): resolved(tag, result)
            case .withdraw(let tickets, let position): withdrawals.append((tickets, position))
            }
        }
    }

    private func tick() {
        if let deadline = lanes.nextDeadline, deadline <= now.bootMilliseconds {
            lanes.tick(now: now)
            laneTickedAt = now.bootMilliseconds
        }
        for origin in origins where origin.pool.nextDeadline ?? .max <= now.bootMilliseconds {
            origin.pool.tick(now: now)
        }
        expire()
        for (tag, pending) in openings where pending.opening.nextDeadline ?? .max <= now.bootMilliseconds {
            advance(tag, pending)
        }
        settle()
    }

    /// Handles connection events and the effects of lanes and pools until none is left.
    func settle() {
        while true {
            if let link = pending.popLast() {
                link.isPending = false
                handle(link)
            } else if !lanes.effects.isEmpty {
                runLaneEffects()
            } else if let index = origins.firstIndex(where: { !$0.pool.effects.isEmpty }) {
                runPoolEffects(index)
            } else {
                return
            }
        }
    }

    private func flush() {
        while let link = dirty.popLast() {
            link.isDirty = false
            holdBack(link)
            link.connection.flush(into: &link.events)
            note(link)
            watch(link)
            settle()
        }
    }

    /// Tells token sources and the reporter of successes once per turn instead of once per answer.
    private func confirmTokens() {
        for origin in origins where origin.believedGeneration > 0 {
            origin.context.tokens.accepted(generation: origin.believedGeneration)
            origin.believedGeneration = 0
        }
        for origin in origins where origin.hasAccepted {
            origin.context.reporter.served(app: origin.context.index)
            origin.hasAccepted = false
        }
    }

    /// Publishes reachability. Only proven origins count: the others use the same hosts but connect only on demand.
    private func watchReach() {
        let now = origins.reduce(Reach.idle) { $1.trust == .proven ? $0.merged(with: $1.pool.reach) : $0 }
        guard now != reach else { return }
        reach = now
        loop.reach.withLock { $0 = now }
    }

    private func handOver(_ onReports: @Sendable ([LaneReport]) -> Void) {
        guard !reports.isEmpty else { return }
        let batch = reports
        reports = []
        reports.reserveCapacity(min(batch.count, 4096))
        onReports(batch)
    }

    // MARK: The end

    private var isDone: Bool {
        guard let stopDeadline else { return false }
        return flights.count == 0 || now.bootMilliseconds >= stopDeadline
    }

    private func closeAll() {
        for origin in origins { origin.pool.shutDown(now: now) }
        settle()
        for link in links.values.sorted(by: { $0.tag < $1.tag }) {
            end(link)
        }
        settle()
    }

    // MARK: Figures

    private func record(of origin: Origin, broadcast: Bool) -> RefusalRecord {
        let outlet = Outlet(app: origin.context.index, broadcast: broadcast)
        return origin.outlets.contains(outlet) ? lanes.record(of: outlet) ?? RefusalRecord() : RefusalRecord()
    }

    /// An origin's trouble, if it concerns the app. Doubtful and stuck origins never count, and the origin for new
    /// tokens does not if the host has accepted a request of the app since.
    private func trouble(of origin: Origin) -> PoolTrouble? {
        guard let trouble = origin.pool.trouble, origin.trust != .proven else { return origin.pool.trouble }
        let isServed = origins.contains { other in
            other.context.index == origin.context.index && other.endpoint == origin.endpoint
                && other.acceptedAt > trouble.lastBootMilliseconds
        }
        return isServed || origin.isDoubtful ? nil : trouble
    }

    private func publish() {
        isUnpublished = false
        publishedAt = now.bootMilliseconds
        var figures = LoopFigures()
        figures.lanes = lanes.count
        figures.counters = lanes.counters
        figures.inFlight = flights.count
        figures.apps = origins.map { origin in
            LoopFigures.App(
                index: origin.context.index, figures: origin.figures, pool: origin.pool.counters,
                connections: origin.links.filter(\.isOpen).map {
                    APNsStatistics.Connection(
                        streamsInUse: $0.connection.openStreams, streamsAllowed: origin.pool.allowed($0.id) ?? 0)
                }, trouble: trouble(of: origin), lastReplaced: origin.lastReplaced,
                broadcasts: record(of: origin, broadcast: true), pushes: record(of: origin, broadcast: false))
        }
        loop.figures.withLock { $0 = figures }
    }
}
