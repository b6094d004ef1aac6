public import CarillonPrimitives
internal import CarillonRandomness
internal import LiveActivity

/// The pure state machine of one sending loop, which joins the lanes with the connection pools and tracks every request
/// in flight. A node runs it over HTTP/2, and the simulation runs it in virtual time.
///
/// ### Invariants
/// - Requests are made only in `dispatch`. If there is a budget, each is charged to it first.
/// - Every `request` effect has an entry in `flights` until `answered` or `failed` is called for it. The first such
///   call informs both the lane and the pool, and any later one is ignored.
/// - A timeout only emits `cancel`. The request still occupies its lane and its stream until the shell reports its end.
/// - Routes are only appended, and each `LaneGroup` (group of lanes) belongs to one `PoolRoute` (its connection pool).
/// - A turn visits only the active routes of the `RouteAgenda`. The others have no ready lane and no effect.
///
/// ### Use
/// Offer items to `lanes`. In each turn, pass on the connections' events, call `tick`, and call `dispatch` while the
/// node holds its lease. After each of these, carry out `takeEffects` until it is empty. `takeReports` returns the
/// reports for the core. The next turn is due at `nextDeadline`, and at once while a route `canDispatch`.
public final class Sender {
    /// How long a response may take unless the configuration says otherwise, in milliseconds.
    public static let usualTimeoutMilliseconds: Int64 = 10_000
    /// The shortest time between two ticks of the lanes, whose backoffs need not end to the millisecond.
    private static let laneTickMilliseconds: Int64 = 10

    /// How many consecutive requests of a large batch use the same connection, which saves system calls.
    private static let runLength: Int = 128

    /// The lanes, which hold the items that wait for each destination. Offer new items here.
    public let lanes: LaneTable
    /// The routes of all apps. They are only appended, so an index stays valid.
    public private(set) var routes: [PoolRoute] = []

    private let timeoutMilliseconds: Int64
    /// The node's rate limits, to which every request is charged; nil if the rate is not limited.
    private var budget: (any SendBudgetAccess)?
    private var loopNumber: Int = 0
    private var flights = FlightTable()
    private var batches = BatchSizer()
    private let dialect: Dialect
    /// Connections that are being closed because they stopped answering.
    private var silenced: Set<LinkID> = []
    /// What is known about large requests getting lost on the network, by app index. An app has an entry only from a
    /// suspicious loss until a request of that size arrives.
    private var sizeLimits: [UInt16: SizeLimit] = [:]
    private var laneTickedAt = BootTime.distantPast
    private var random: SplitMix64
    private var effects: [SenderEffect] = []
    /// The last result of `reach`; nil if a route's reach has changed since.
    private var mergedReach: Reach?
    private var agenda: RouteAgenda { lanes.agenda }

    /// Makes a sender without apps. A request is cancelled when it has had no response for `timeoutMilliseconds`;
    /// `seed` decides the jitter of all waits.
    public init(lanes settings: LaneSettings, timeoutMilliseconds: Int64, seed: UInt64) {
        random = SplitMix64(seed: seed)
        lanes = LaneTable(settings: settings, seed: random.next())
        dialect = Dialect(settings.provider)
        self.timeoutMilliseconds = timeoutMilliseconds
    }

    /// Charges every request to `budget`. Each sender that shares it needs a `loop` number of its own.
    package func charge(to budget: any SendBudgetAccess, loop: Int) {
        self.budget = budget
        loopNumber = loop
    }

    /// Adds an app's routes, and returns their indices. One is for channels and proven tokens, and connects at once.
    /// The others are for the lanes whose `LaneGroup.Trust` is `new`, `doubtful` or `stuck`, and connect on demand. If
    /// `broadcastsApart`, broadcasts have a host of their own and so routes of their own.
    @discardableResult
    public func addApp(_ app: UInt16, pool: PoolSettings, broadcastsApart: Bool, now: Moment) -> Range<Int> {
        lanes.addApp(app)
        let first = routes.count
        // Starts for new tokens and updates for proven ones have separate routes, but delay each other.
        let tokenDelay = ResponseDelay()
        func add(_ trust: LaneGroup.Trust, broadcast kinds: [Bool]) {
            let laneGroups = kinds.map { LaneGroup(app: app, broadcast: $0, trust: trust) }
            agenda.addRoute(for: laneGroups)
            let isBroadcastHost: Bool = kinds == [true]
            routes.append(
                PoolRoute(
                    laneGroups, isBroadcastHost: isBroadcastHost, settings: pool,
                    delay: isBroadcastHost ? ResponseDelay() : tokenDelay, seed: random.next(), now: now))
        }
        let hosts = broadcastsApart ? [[false], [true]] : [[false, true]]
        for kinds in hosts { add(.proven, broadcast: kinds) }
        for trust in [LaneGroup.Trust.new, .doubtful] where lanes.settings.provesTokens {
            add(trust, broadcast: [false])
        }
        for kinds in hosts { add(.stuck, broadcast: kinds) }
        for route in routes[first...] {
            route.siblings = first..<routes.count
            route.pool.start(now: now)
        }
        return first..<routes.count
    }

    /// Adds and returns a route for the app's tokens of the APNs environment that is not its default. The route
    /// connects on demand.
    package func addOtherEnvironment(
        _ environment: Destination.Environment, app: UInt16, pool: PoolSettings, now: Moment
    ) -> PoolRoute {
        lanes.addOtherEnvironment(environment, app: app)
        let laneGroup = LaneGroup(app: app, broadcast: false, trust: .otherEnvironment)
        let route = PoolRoute(
            [laneGroup], isBroadcastHost: false, settings: pool, delay: ResponseDelay(), seed: random.next(), now: now)
        agenda.addRoute(for: [laneGroup])
        routes.append(route)
        return route
    }

    // MARK: Outputs

    /// Returns the pending actions for the shell in order, and clears them.
    public func takeEffects() -> [SenderEffect] {
        for index in activeRoutes where !routes[index].pool.effects.isEmpty {
            for effect in routes[index].pool.takeEffects() { pass(effect, of: index) }
        }
        defer { effects = [] }
        return effects
    }

    /// Returns the lanes' pending reports for the core in order, and clears them.
    public func takeReports() -> [LaneReport] { lanes.takeReports() }

    private func pass(_ effect: PoolEffect, of route: Int) {
        switch effect {
        case .connect(let id): effects.append(.connect(LinkID(route: route, connection: id)))
        case .close(let id, let reason):
            let link = LinkID(route: route, connection: id)
            if reason.isSilence { silenced.insert(link) }
            effects.append(.close(link, reason))
        case .ping(let id): effects.append(.ping(LinkID(route: route, connection: id)))
        case .report(let report) where routes[route].isWorthTelling(report): effects.append(.tell(route: route, report))
        case .drain, .report: break
        }
    }

    // MARK: State

    /// The indices of the routes that may have something to do, in ascending order.
    package var activeRoutes: [Int] { agenda.active.all }

    /// The indices of the routes whose counters, refusals or `problem` may have changed since the last call, ascending.
    package func takeChangedRoutes() -> [Int] {
        var changed: SortedIndices = agenda.takeChanged()
        // A response on one route counts for the app's proven routes, and can clear the problem of another.
        for index in changed.all {
            for other in routes[index].siblings
            where routes[other].trust == .proven || routes[other].pool.problem != nil {
                changed.insert(other)
            }
        }
        return changed.all
    }

    /// How many requests are under way.
    public var inFlight: Int { flights.count }

    /// Until when each key (`PushItem.keyHandle`) waits for an Android device's rate limit.
    package var pacedUntil: [UInt64: BootTime] { lanes.pacer?.heldUntil ?? [:] }

    /// The key, version and destination of a request; nil if the request is not in flight.
    public func subject(of id: FlightID) -> PushSubject? { flights.subject(of: id) }

    /// When to call `tick` next; nil if nothing is scheduled.
    public var nextDeadline: BootTime? {
        var next = lanes.nextDeadline.map { max($0, laneTickedAt + Self.laneTickMilliseconds) } ?? .distantFuture
        if let departure = flights.oldestDeparture { next = min(next, departure + timeoutMilliseconds) }
        next = min(next, agenda.nextDeadline ?? .distantFuture)
        for index in activeRoutes {
            let route: PoolRoute = routes[index]
            next = min(
                min(next, route.pool.nextDeadline ?? .distantFuture),
                min(route.budgetRetryAt ?? .distantFuture, route.watch?.deadline ?? .distantFuture))
        }
        return next < .distantFuture ? next : nil
    }

    /// How many lanes wait for a connection of the route.
    public func waiting(for route: PoolRoute) -> Int {
        route.laneGroups.reduce(0) { $0 + lanes.readyCount($1) }
    }

    /// Whether `dispatch` would make a request on the route, or ask its pool for a connection.
    public func canDispatch(_ route: PoolRoute) -> Bool {
        route.budgetRetryAt == nil && waiting(for: route) > 0
            && (!route.knowsOfNeed || route.laneGroups.contains { room(for: $0, of: route) > 0 })
    }

    /// How many ready lanes of the `LaneGroup` (group of lanes) can send now, given the route's streams and window.
    private func room(for laneGroup: LaneGroup, of route: PoolRoute) -> Int {
        let ready: Int = lanes.readyCount(laneGroup)
        return ready == 0 ? 0 : min(ready, route.pool.room, route.bulkRoom + lanes.smallReadyCount(laneGroup))
    }

    /// Whether APNs is reachable, judged by the pools for channels and proven tokens. The others connect only on
    /// demand, so they are ignored.
    public var reach: Reach {
        for index in activeRoutes { compareReach(of: routes[index]) }
        let reach: Reach = mergedReach ?? routes.reduce(.idle) { $0.merged(with: $1.knownReach) }
        mergedReach = reach
        return reach
    }

    private func compareReach(of route: PoolRoute) {
        guard route.trust == .proven, route.pool.reach != route.knownReach else { return }
        route.knownReach = route.pool.reach
        mergedReach = nil
    }

    /// The failure of a route's pool, if it should be reported for the whole app; otherwise nil. That depends on
    /// `PoolRoute.trust`: always for `proven`, for `new` unless the host has since accepted a request of the app, and
    /// never for the others.
    public func problem(of route: PoolRoute) -> PoolProblem? {
        guard route.trust != .otherEnvironment else { return nil }
        guard let problem = route.pool.problem, route.trust != .proven else { return route.pool.problem }
        let isServed = routes[route.siblings].contains { other in
            other.isBroadcastHost == route.isBroadcastHost && other.acceptedAt > problem.lastBootMilliseconds
        }
        return isServed || route.isDoubtful ? nil : problem
    }

    // MARK: Time

    /// Ends the backoffs and waits that are over, and cancels requests that have timed out. Call it at `nextDeadline`.
    public func tick(now: Moment) {
        lanes.pacer?.sweep(now: now.boot)
        if lanes.nextDeadline ?? .distantFuture <= now.boot {
            lanes.tick(now: now)
            laneTickedAt = now.boot
        }
        agenda.activateDue(now: now.boot)
        for index in activeRoutes {
            let route: PoolRoute = routes[index]
            if route.pool.nextDeadline ?? .distantFuture <= now.boot { route.pool.tick(now: now) }
            if route.budgetRetryAt ?? .distantFuture <= now.boot { route.budgetRetryAt = nil }
            guard route.watch?.deadline ?? .distantFuture <= now.boot else { continue }
            route.watch?.noteFailure(route.pool.problem?.reason ?? "APNs does not respond", now: now.boot)
            route.watch?.record(isWaiting: false, now: now.boot)
            lanes.abandon(route.laneGroups[0], now: now)
        }
        while let (id, flight) = flights.expire(departedBy: now.boot - timeoutMilliseconds) {
            effects.append(.cancel(id, flight.link))
        }
    }

    /// Frees the memory that a burst of requests has left behind. Does nothing while a request is in flight.
    package func trim() { flights.trim() }

    /// Opens no more connections, and lets those that are open finish their requests.
    public func shutDown(now: Moment) {
        for route in routes { route.pool.shutDown(now: now) }
    }

    // MARK: Requests

    /// Makes a batch of requests for each `LaneGroup` (group of lanes), as far as the pools and the budget allow.
    /// `prepare` is called with the index of each route for which lanes wait, and returns nil if the route has no
    /// provider token to send with.
    public func dispatch(now: Moment, prepare: (Int) -> Departure?) {
        let batchSize: Int = batches.nextSize(offers: lanes.counters.offered, hugeOffers: lanes.hugeOffers)
        if lanes.pacer != nil, let budget { lanes.pacer?.nodes = budget.withBudget { $0.members } }
        var index: Int = -1
        // A lane may move to a later route, which then gets its turn in this same pass.
        while let next = agenda.active.first(above: index) {
            index = next
            let route: PoolRoute = routes[index]
            route.budgetRetryAt = nil
            route.window.expire(now: now.boot)
            defer {
                if route.trust == .otherEnvironment { watchBacklog(of: route, now) }
                if waiting(for: route) == 0, route.isAtRest { park(index) }
            }
            guard waiting(for: route) > 0, let departure = prepare(index) else {
                route.need(waiting: 0, now: now)
                continue
            }
            route.pool.wake(now: now)
            route.turn += 1
            for offset in route.laneGroups.indices where route.pool.room > 0 {
                let laneGroup = route.laneGroups[(route.turn + offset) % route.laneGroups.count]
                chooseRequests(laneGroup, of: route, room: min(batchSize, room(for: laneGroup, of: route)), now)
                sendChosen(on: index, departure, now)
            }
            route.need(waiting: streamsNeeded(by: route, now), now: now)
        }
    }

    private func park(_ index: Int) {
        compareReach(of: routes[index])
        routes[index].pool.park(route: index, in: agenda)
    }

    private func watchBacklog(of route: PoolRoute, _ now: Moment) {
        let isWaiting: Bool = route.budgetRetryAt == nil && waiting(for: route) > 0
        route.watch?.record(isWaiting: isWaiting, now: now.boot)
    }

    /// The number of waiting requests to report to the pool, which decides from it whether to open more connections. It
    /// is capped at one second of the budget, and at 1 while the pool has unused streams.
    private func streamsNeeded(by route: PoolRoute, _ now: Moment) -> Int {
        let waiting = route.budgetRetryAt == nil ? waiting(for: route) : 0
        if waiting > 1, route.pool.bulkRoom > 0 { return 1 }
        guard waiting > 1, let budget else { return waiting }
        let usage = budget.withBudget { $0.usage(of: route.app, now: now.boot) }
        return min(waiting, max(1, Int(usage.limitPerSecond)))
    }

    /// Asks the budget for up to `room` requests, lets the lanes of `laneGroup` choose as many as it grants, and
    /// refunds what they do not use.
    private func chooseRequests(_ laneGroup: LaneGroup, of route: PoolRoute, room: Int, _ now: Moment) {
        let ready = lanes.readyCount(laneGroup)
        let boot = now.boot
        guard room > 0 else { return }
        guard let budget else { return lanes.dispatch(laneGroup, atMost: room, now: now) }
        let claim = BudgetClaims.Claim(
            claimant: loopNumber << 32 | laneGroup.index, wanted: min(ready, room), waiting: ready,
            urgent: lanes.readyCount(laneGroup, of: .urgent), starts: lanes.readyCount(laneGroup, of: .start))
        let grant = budget.withBudget { $0[laneGroup.app, boot].charge(claim, now: boot) }
        let sentBefore = lanes.counters.sent
        lanes.dispatch(laneGroup, atMost: grant.count, now: now)
        let unused = grant.count - (lanes.counters.sent - sentBefore)
        if unused > 0 || grant.retryAt != nil && lanes.readyCount(laneGroup) == 0 {
            budget.withBudget { $0[laneGroup.app, boot].refund(unused, from: claim.claimant) }
        } else if let retryAt = grant.retryAt {
            route.budgetRetryAt = min(route.budgetRetryAt ?? .distantFuture, retryAt)
        }
    }

    /// Spreads the requests that the lanes have chosen over the route's connections.
    private func sendChosen(on route: Int, _ departure: Departure, _ now: Moment) {
        let pool: ConnectionPool = routes[route].pool
        var sends: [LaneSend] = lanes.takeSends()
        let runLength: Int = sends.count < Self.runLength ? 1 : Self.runLength
        var connection: ConnectionID? = nil
        var left: Int = 0
        var wasBulk: Bool = false
        effects.reserveCapacity(effects.count + sends.count)
        sends.drain { chosen in
            let isBulk: Bool = chosen.shared.item.isBulk
            if !isBulk { pool.noteSmallPush(now: now) }
            if left == 0 || isBulk != wasBulk || connection.map(pool.hasRoom) != true {
                connection = pool.choose(isBulk: isBulk)
                left = runLength
                wasBulk = isBulk
            }
            left -= 1
            send(chosen, connection.map { LinkID(route: route, connection: $0) }, departure, now)
        }
    }

    private func send(_ send: LaneSend, _ link: LinkID?, _ departure: Departure, _ now: Moment) {
        let shared: SharedItem = send.shared
        let destination: Destination = send.destination
        guard let body = dialect.body(of: shared, to: destination, now: now) else {
            return lanes.answered(send.id, dialect.verdictWithoutBody, now: now)
        }
        guard let link else { return lanes.failed(send.id, .unprocessed, now: now) }
        let route: PoolRoute = routes[link.route]
        route.pool.requestStarted(link.connection, now: now)
        if shared.item.isBulk { route.window.noteRequest(now: now.boot) }
        let id = flights.insert(
            FlightTable.Flight(
                send: send.id, operation: Operation(destination.kind), link: link, departure: departure,
                departedAt: now.boot, bytes: body.count,
                subject: PushSubject(keyHandle: shared.item.keyHandle, sequence: shared.item.sequence, to: destination),
                isBulk: shared.item.isBulk))
        effects.append(.request(PushRequest(id: id, link: link, destination: destination, shared: shared, body: body)))
    }

    /// Handles the response to a request, and informs its lane and its pool. Returns the verdict and the `Departure`
    /// that the request was sent with; nil if the request is not in flight.
    @discardableResult
    public func answered(_ id: FlightID, _ response: ProviderResponse, now: Moment) -> (
        verdict: Verdict, departure: Departure
    )? {
        guard let flight = flights.remove(id) else { return nil }
        let route = routes[flight.link.route]
        if !sizeLimits.isEmpty, let limit = sizeLimits[route.app] {
            sizeLimits[route.app] = limit.arrived(flight.bytes)
            if sizeLimits[route.app] == nil { effects.append(.sizesArrive(route: flight.link.route)) }
        }
        let verdict = dialect.verdict(on: response, to: flight.operation)
        if verdict.isAccepted { route.acceptedAt = now.boot }
        if route.trust == .otherEnvironment {
            route.watch?.record(verdict, now: now.boot)
        } else if response.status == 429, let subject = flight.subject {
            let boot = now.boot
            budget?.withBudget {
                Dialect.slowDown(&$0[route.app, boot], after: response, to: subject.destination, now: boot)
            }
        }
        route.noteResponse(to: flight, now: now.boot)
        route.pool.requestFinished(flight.link.connection, .answered(verdict), now: now)
        lanes.answered(flight.send, verdict, now: now)
        return (verdict, flight.departure)
    }

    /// Handles a request that ended without a response. Returns false if it was not in flight.
    /// - Parameters:
    ///   - mayHaveArrived: false only if APNs has certainly not processed the request.
    ///   - isCutOff: whether the request ended with its connection, rather than by a reset of its stream.
    @discardableResult
    public func failed(_ id: FlightID, mayHaveArrived: Bool, isCutOff: Bool, now: Moment) -> Bool {
        guard let flight = flights.remove(id) else { return false }
        let route = routes[flight.link.route]
        let end: RequestEnd = flight.isCancelled ? .timedOut : isCutOff ? .cutOff : .reset
        if flight.isBulk { route.window.noteEnd(now: now.boot) }
        route.pool.requestFinished(flight.link.connection, end, now: now)
        if mayHaveArrived { route.watch?.noteFailure("APNs does not respond", now: now.boot) }
        let failure: SendFailure =
            !mayHaveArrived ? .unprocessed : silenced.contains(flight.link) ? .silenced : .unknown
        // A stuck request is alone on its connection, so its size may be why the connection fell silent.
        if failure == .silenced, route.trust == .stuck {
            sizeLimits[route.app, default: SizeLimit()].lost(flight.bytes)
            if let finding = sizeLimits[route.app]?.finding { effects.append(.sizesLost(flight.link, finding)) }
        }
        lanes.failed(flight.send, failure, now: now)
        return true
    }

    /// Notes that a connection has closed or could not be opened. Call `failed` for each of its requests first.
    public func closed(_ link: LinkID, _ cause: CloseCause, now: Moment) {
        silenced.remove(link)
        routes[link.route].pool.closed(link.connection, cause, now: now)
    }
}
