public import CarillonPrimitives
internal import CarillonRandomness

/// A pure state machine for the connections of one origin (one app's credentials and one host). Runs on a sending
/// thread.
///
/// ### Rules
/// A connection carries one stream until APNs has accepted the provider token, then the lower of our limit and the
/// peer's. After GOAWAY it is replaced at once and its open requests finish. New connections are limited in number and
/// rate, and back off after failures. Refused credentials stop the pool until a trial succeeds.
///
/// Under a backlog the pool grows up to fourfold with each round of handshakes. It closes the connections that a whole
/// period's peak demand did not need.
///
/// A connection that does not serve its requests is degraded and is replaced, even if it answers PING. If the
/// replacement serves nothing either, the fault is elsewhere, and further replacements back off.
///
/// ### Invariants
/// - A connection's phase only advances, in the order connecting, open, draining, closing. It stays in `connections`
///   until `closed` is called for it, and its ID is never reused.
/// - At most `connectionsMax` connections are connecting or open. Draining and closing ones do not count.
/// - Every `connect` effect counts against the rate limit `churn`, and none is emitted after `shutDown`.
/// - `choose` returns only an open connection with room, and a degraded one only if no healthy one is open.
/// - While the `Circuit` breaker has stopped sending, no connection is opened or chosen. During a trial, one is chosen
///   only if no open connection has a request in flight.
///
/// `PooledConnection.phase`, `connect` and `choose` assert them.
///
/// ### Use
/// Call `need` with the number of waiting requests, then `choose` and `requestStarted` for each request. A request ends
/// with one `requestFinished`, or with its connection's `closed`. Call `heard` whenever bytes arrive, and `tick` when
/// `nextDeadline` passes. Inputs about unknown connections are counted and ignored.
public final class ConnectionPool {
    /// The settings, clamped to their valid ranges.
    public let settings: PoolSettings
    /// Counts since the pool was created.
    public private(set) var counters = PoolCounters()

    private var connections: [PooledConnection] = []
    private var waiting = 0
    /// The most requests that were waiting or in flight at once, in the period that ends at `shrinkAt`.
    private var peakDemand: Int = 0
    private var shrinkAt: Int64 = .min
    private var isStarted = false
    private var isShuttingDown = false
    private var lastID: UInt64 = 0
    /// How many connections in a row opened but ended before their first response, or with ENHANCE_YOUR_CALM.
    private var failures = 0
    /// Consecutive attempts that failed to connect at all.
    private var misses = 0
    private var connectNotBefore = Int64.min
    /// Since when there is no connection that is open, in milliseconds since boot; nil while there is one.
    private var lostAt: Int64?
    /// Since when connecting has failed while requests waited or after an earlier connection had opened, in
    /// milliseconds since boot. Nil once a connection opens.
    private var missedAt: Int64?
    private var hasBeenOpen = false
    private var churn: TokenBucket
    private var nextRefundAt = Int64.min
    private var isChurnReported = false
    private var circuit = Circuit()
    private var spare: SpareConnection = SpareConnection()
    /// The number of replacements since a connection last proved healthy, which sets the backoff between them.
    private var replacementsSinceHealthy = 0
    private var replaceNotBefore = Int64.min
    /// When a request was served last, in milliseconds since boot.
    private var servedAt = Int64.min
    /// Since when and why all attempts have failed; nil while the pool is healthy.
    public private(set) var problem: PoolProblem?
    private static let unreachable = "no connection can be made"
    private var random: SplitMix64
    /// The actions for the caller to perform, which `takeEffects` has not returned yet.
    public private(set) var effects: [PoolEffect] = []
    /// Where the pool's route is parked. Every input that can change its effects, deadline or reach calls `unpark`.
    private var parking: (agenda: RouteAgenda, route: Int)?

    /// Makes a pool without connections; `seed` decides the jitter of its waits.
    public init(settings: PoolSettings = PoolSettings(), seed: UInt64, now: Moment) {
        self.settings = settings.bounded()
        random = SplitMix64(seed: seed)
        churn = TokenBucket(settings.churn, bootMilliseconds: now.bootMilliseconds)
    }

    /// Returns the pending actions in order, and clears them.
    public func takeEffects() -> [PoolEffect] {
        defer { effects = [] }
        return effects
    }

    /// Whether the pool has nothing to do before its next input or its `nextDeadline`.
    var isAtRest: Bool { waiting == 0 && effects.isEmpty && !wantsConnection }

    func park(route: Int, in agenda: RouteAgenda) {
        agenda.park(route, until: nextDeadline)
        parking = (agenda, route)
    }

    private func unpark() {
        if let (agenda, route) = parking.take() { agenda.activate(route) }
    }

    // MARK: State

    /// How many more requests may start now.
    public var room: Int {
        if circuit.isOpen { return 0 }
        let hasHealthy = hasHealthy
        let sum = connections.reduce(0) { $0 + (hasHealthy && $1.degradation != nil ? 0 : $1.room(settings)) }
        return circuit.isTrying ? min(sum, max(0, 1 - openInUse)) : sum
    }

    /// How many more requests for large audiences may start now: `room`, without that of the `SpareConnection`.
    var bulkRoom: Int {
        max(0, room - (spareIndex.map { connections[$0].room(settings) } ?? 0))
    }

    /// The index of the connection that is kept free of large audiences; nil if there is none. There is none while
    /// refused credentials are being tested, because any request may be the test.
    private var spareIndex: Int? { circuit.isTrying ? nil : spare.index(in: connections, settings) }

    /// Whether an open connection is healthy. Degraded ones get requests only if none is.
    private var hasHealthy: Bool {
        for connection in connections where connection.isOpen && connection.degradation == nil { return true }
        return false
    }

    /// Requests in flight on open connections, excluding draining ones.
    private var openInUse: Int { connections.reduce(0) { $0 + ($1.isOpen ? $1.inUse : 0) } }

    /// Requests under way on all connections.
    public var inUse: Int { connections.reduce(0) { $0 + $1.inUse } }

    /// Connections that take requests or are being opened.
    public var liveCount: Int { connections.reduce(0) { $0 + ($1.isLive ? 1 : 0) } }

    /// The number of connections, including draining and closing ones. The shutdown is complete when it reaches 0.
    public var count: Int { connections.count }

    /// Whether nothing is sent because APNs refuses the credentials.
    public var isRefused: Bool { circuit.isOpen || circuit.isTrying }

    /// Whether APNs is reachable from this pool, judged by whether a connection is open and still responds.
    public var reach: Reach {
        guard let lostAt else { return isStarted ? .reached : .idle }
        guard isStarted, !isShuttingDown, !isRefused, liveCount > 0 || wantsConnection else { return .idle }
        return .lost(since: lostAt, missedSince: missedAt)
    }

    /// The most concurrent requests that a connection may carry now; nil if the pool does not know the connection.
    public func allowed(_ id: ConnectionID) -> Int? {
        connections.first { $0.id == id }?.allowed(settings)
    }

    /// Whether a connection that `choose` named can take another request.
    func hasRoom(_ id: ConnectionID) -> Bool { find(id).map { connections[$0].room(settings) > 0 } ?? false }

    /// The connection for the next request: the least loaded one with room; nil when there is none. Among equals
    /// one that still has to prove itself goes first, because only a response opens it to more than one stream.
    /// A request that `isBulk` gets the spare connection only if no other has room.
    public func choose(isBulk: Bool = false) -> ConnectionID? {
        guard !circuit.isOpen, !circuit.isTrying || openInUse == 0 else { return nil }
        let hasHealthy = hasHealthy
        let avoided: Int? = isBulk ? spareIndex : nil
        var best: (load: Int, at: Int)?
        for (at, connection) in connections.enumerated() where connection.room(settings) > 0 {
            if hasHealthy, connection.degradation != nil { continue }
            let load = at == avoided ? .max : connection.inUse * 2 + (connection.isProven ? 1 : 0)
            if best == nil || load < best!.load { best = (load, at) }
        }
        assert(best.map { mayBeChosen(connections[$0.at]) } != false, "the chosen connection may take no request")
        return best.map { connections[$0.at].id }
    }

    private func mayBeChosen(_ connection: PooledConnection) -> Bool {
        guard connection.isOpen, connection.inUse < connection.allowed(settings), !circuit.isOpen else { return false }
        if circuit.isTrying, openInUse > 0 { return false }
        return connection.degradation == nil || !hasHealthy
    }

    /// When to call `tick` next, in milliseconds since boot; nil if nothing is scheduled.
    public var nextDeadline: Int64? {
        var next = circuit.deadline
        func consider(_ time: Int64?) {
            if let time { next = next.map { min($0, time) } ?? time }
        }
        for connection in connections {
            switch connection.phase {
            case .connecting(let deadline): consider(deadline)
            case .draining(let deadline): consider(min(deadline, takeBackDeadline(connection) ?? .max))
            case .open:
                consider(starvedDeadline(connection))
                consider(healthDeadline(connection))
            case .closing: break
            }
            consider(connection.lifeDeadline(settings))
        }
        if liveCount > settings.connectionsKept { consider(shrinkAt) }
        if wantsConnection { consider(max(connectNotBefore, churn.nextTokenAt)) }
        return next
    }

    // MARK: Inputs from the lanes

    /// Tells the pool how many requests wait for a connection, and opens connections as needed. Cheap to call often.
    public func need(waiting: Int, now: Moment) {
        unpark()
        self.waiting = max(0, waiting)
        if waiting > 0 { isStarted = true }
        peakDemand = max(peakDemand, self.waiting + inUse)
        if waiting > 0, waiting > room { pingQuiet(now) }
        noteMissed(now)
        grow(now)
    }

    /// Checks for idle connections, which may have died unnoticed. Call it before dispatching requests. Such a
    /// connection gets no request until the peer sends something. It is pinged if no other has room, or if it is the
    /// spare.
    public func wake(now: Moment) {
        unpark()
        spare.expire(now: now.bootMilliseconds)
        for at in connections.indices { connections[at].noteSilence(now, settings) }
        if room == 0 { pingQuiet(now) }
        if let at = spareIndex, inUse > 0, connections[at].wake(now) { ping(at, now) }
    }

    private func pingQuiet(_ now: Moment) {
        for at in connections.indices {
            if connections[at].wake(now) { ping(at, now) }
        }
    }

    /// Opens the minimum of connections before anything waits, so that the first request finds one.
    public func start(now: Moment) {
        unpark()
        isStarted = true
        grow(now)
    }

    /// Notes a push to a small audience, which makes the pool keep a `SpareConnection` for the next minute.
    func noteSmallPush(now: Moment) { spare.noteSmallPush(now: now.bootMilliseconds) }

    /// Notes that a request was started on a connection that `choose` returned.
    public func requestStarted(_ id: ConnectionID, now: Moment) {
        unpark()
        guard let at = find(id) else { return counters.ignored += 1 }
        if connections[at].room(settings) == 0 { counters.overcommitted += 1 }
        counters.started += 1
        connections[at].startRequest(now, settings)
        if connections[at].isWornOut(settings) {
            drain(at, now)
            grow(now)
        }
    }

    /// Notes how a request ended, updates the health of its connection, and frees its stream.
    public func requestFinished(_ id: ConnectionID, _ end: RequestEnd, now: Moment) {
        unpark()
        guard let at = find(id), connections[at].inUse > 0 else { return counters.ignored += 1 }
        connections[at].inUse -= 1
        switch end {
        case .answered(let verdict):
            connections[at].heard(now)
            consider(verdict, at, now)
        case .reset:
            connections[at].heard(now)
            blame(at, .resets, nil, now)
        case .timedOut: blame(at, .late, nil, now)
        case .cutOff: connections[at].health.end(now, settings)
        }
        closeIfDrained(id)
        grow(now)
    }

    // MARK: Inputs from the connections

    /// A connection is ready. `limit` is MAX_CONCURRENT_STREAMS, nil when the peer's SETTINGS name none.
    public func opened(_ id: ConnectionID, limit: Int?, now: Moment) {
        unpark()
        guard let at = find(id), connections[at].isConnecting else { return counters.ignored += 1 }
        connections[at].heard(now)
        connections[at].phase = .open
        lostAt = nil
        missedAt = nil
        hasBeenOpen = true
        misses = 0
        forgiveConnections()
        if problem?.reason == Self.unreachable { problem = nil }
        connections[at].setLimit(limit, now)
        grow(now)
    }

    /// Notes that a SETTINGS frame changed the connection's MAX_CONCURRENT_STREAMS to `limit`.
    public func peerLimit(_ id: ConnectionID, _ limit: Int, now: Moment) {
        unpark()
        guard let at = find(id) else { return counters.ignored += 1 }
        connections[at].heard(now)
        connections[at].setLimit(limit, now)
        grow(now)
    }

    /// Notes that bytes arrived on the connection, which shows that it is alive.
    public func heard(_ id: ConnectionID, now: Moment) {
        unpark()
        guard let at = find(id) else { return counters.ignored += 1 }
        connections[at].heard(now)
    }

    /// The response to a PING came in.
    public func pong(_ id: ConnectionID, now: Moment) {
        heard(id, now: now)
        forgiveConnections()
    }

    /// Clears `problem` if it affected no request. An idle pool might otherwise wait hours for a success to clear it.
    private func forgiveConnections() {
        if problem?.metRequests == false { problem = nil }
    }

    /// Handles a GOAWAY frame: the connection takes no more requests, and is replaced if needed.
    /// - Parameters:
    ///   - reason: the reason in the frame's debug data; nil if that could not be read.
    ///   - calm: whether the error code was ENHANCE_YOUR_CALM, which asks us to reduce the load.
    public func goAway(_ id: ConnectionID, reason: Reason?, calm: Bool = false, now: Moment) {
        unpark()
        guard let at = find(id), connections[at].phase != .closing else { return counters.ignored += 1 }
        connections[at].heard(now)
        guard connections[at].isLive else { return counters.ignored += 1 }
        counters.goAways += 1
        if calm || !connections[at].isProven { noteFailure(now, isReached: true) } else { refundOpening(at, now) }
        connections[at].drain(now, settings)
        if let reason { considerGoAway(reason, now) }
        closeIfDrained(id)
        grow(now)
    }

    /// Removes a connection that has closed or could not be opened. All requests on it count as ended.
    public func closed(_ id: ConnectionID, _ cause: CloseCause, now: Moment) {
        unpark()
        guard let at = find(id) else { return counters.ignored += 1 }
        if connections[at].isOpen { refundOpening(at, now) }
        let connection = connections.remove(at: at)
        noteLoss(now.bootMilliseconds)
        // Only a connection that ends before its first response indicates a problem at the peer.
        if connection.isLive, !connection.isProven {
            noteFailure(now, isReached: connection.isOpen)
            let reason = connection.isConnecting ? Self.unreachable : "connections close before any request succeeds"
            // Use `started`, not `inUse`: the requests may already have been reported as finished.
            noteProblem(reason, now, metRequests: connection.started > 0)
        }
        if cause == .credentialsRefused { refuse("certificate refused", now, atOnce: true) }
        grow(now)
    }

    // MARK: Inputs from time and operator

    /// Handles the timeouts, PINGs, shrinking and reconnecting that are due. Call it at `nextDeadline`.
    public func tick(now: Moment) {
        unpark()
        circuit.tick(now)
        for at in connections.indices { check(at, now) }
        if shrinkAt <= now.bootMilliseconds { shrink(now) }
        grow(now)
    }

    /// Drains all connections, because they are bound to the old credentials. If APNs was refusing those, the pool
    /// tries the new ones at once.
    public func credentialsChanged(now: Moment) {
        unpark()
        circuit.renew()
        failures = 0
        misses = 0
        connectNotBefore = .min
        drainAll(now)
        grow(now)
    }

    /// Stops opening connections, and closes each existing one once its requests have finished.
    public func shutDown(now: Moment) {
        unpark()
        isShuttingDown = true
        drainAll(now)
    }

    // MARK: Growing

    private var wantsConnection: Bool {
        guard isStarted, !isShuttingDown, !circuit.isOpen else { return false }
        let live = liveCount
        if circuit.isTrying { return live == 0 && (waiting > 0 || settings.connectionsMin > 0) }
        if live < settings.connectionsMin { return true }
        guard live < settings.connectionsMax, waiting > room else { return false }
        // More connections do not cure degradation. `examine` replaces the degraded one when its backoff allows.
        if connections.contains(where: { $0.isOpen && $0.degradation != nil }) { return false }
        // A connection that is opening, being woken or still unproven may soon have enough room.
        let coming = connections.count {
            $0.isConnecting || $0.isOpen && ($0.wokenAt != nil || !$0.isProven && $0.allowed(settings) > 0)
        }
        guard coming > 0 else { return true }
        // Open several at once only while APNs is serving the others.
        guard failures == 0, misses == 0, problem == nil else { return false }
        return coming < 3 * (live - coming) && waiting > room + coming * settings.streamsMax
    }

    private func shrink(_ now: Moment) {
        var spare = connections.reduce(0) { $0 + $1.allowed(settings) } - peakDemand
        for at in connections.indices.reversed() where connections[at].isOpen {
            spare -= connections[at].allowed(settings)
            guard spare >= 0, liveCount > settings.connectionsKept else { break }
            drain(at, now)
            closeIfDrained(connections[at].id)
        }
        beginDemandPeriod(now)
    }

    private func beginDemandPeriod(_ now: Moment) {
        peakDemand = waiting + inUse
        shrinkAt = now.bootMilliseconds + settings.shrinkAfterMilliseconds
    }

    private func grow(_ now: Moment) {
        while wantsConnection {
            guard now.bootMilliseconds >= connectNotBefore else { return }
            churn.refill(bootMilliseconds: now.bootMilliseconds)
            guard churn.holds(1) else {
                if !isChurnReported { effects.append(.report(.churnLimited)) }
                isChurnReported = true
                return
            }
            isChurnReported = false
            connect(now)
        }
    }

    private func connect(_ now: Moment) {
        assert(!isShuttingDown && !circuit.isOpen, "a stopped pool opens a connection")
        assert(liveCount < settings.connectionsMax, "the pool opens too many connections")
        assert(churn.holds(1), "the pool opens connections too fast")
        churn.debit(1)
        lastID += 1
        counters.connects += 1
        let id = ConnectionID(rawValue: lastID)
        assert(connections.allSatisfy { $0.id.rawValue < lastID }, "a connection ID is used twice")
        let timeout = settings.firstConnectTimeoutMilliseconds << Int64(min(misses, 10))
        let deadline = now.bootMilliseconds + min(timeout, settings.connectTimeoutMilliseconds)
        connections.append(PooledConnection(id: id, deadline: deadline, now: now, settings: settings))
        noteLoss(now.bootMilliseconds)
        beginDemandPeriod(now)
        effects.append(.connect(id))
    }

    /// Whether the connection rate limit allows trying a second address in parallel. The connection that loses the race
    /// counts against the limit too.
    public func mayTryBeside(now: Moment) -> Bool {
        unpark()
        churn.refill(bootMilliseconds: now.bootMilliseconds)
        return churn.holds(1)
    }

    /// Counts a connection that was opened but not used, because another address won the race.
    public func spared(now: Moment) {
        counters.connects += 1
        if mayTryBeside(now: now) { churn.debit(1) }
    }

    private func noteLoss(_ time: Int64) {
        guard lostAt == nil, !connections.contains(where: { $0.isOpen || $0.isDraining }) else { return }
        lostAt = time
    }

    /// Sets `missedAt` if connecting has failed, and either requests wait or the host was reachable before. The latter
    /// makes idle nodes report an outage of APNs too, so that nodes do not pass shards back and forth.
    private func noteMissed(_ now: Moment) {
        guard missedAt == nil, lostAt != nil, misses > 0, waiting > 0 || hasBeenOpen else { return }
        missedAt = now.bootMilliseconds
    }

    private func noteFailure(_ now: Moment, isReached: Bool) {
        counters.failedConnects += 1
        // Count `failures` and `misses` apart, so that the first failure after a long outage gets a short backoff.
        if isReached { failures = min(failures + 1, 64) } else { misses = min(misses + 1, 64) }
        var wait = settings.connect.delay(failures: isReached ? failures : misses, random: &random)
        if !isReached { wait = min(wait, settings.unreachableWaitMilliseconds) }
        noteMissed(now)
        connectNotBefore = max(connectNotBefore, now.bootMilliseconds + wait)
    }

    // MARK: Responses

    private func consider(_ verdict: Verdict, _ at: Int, _ now: Moment) {
        let id = connections[at].id
        if let trusted = connections[at].weigh(verdict, penaltyMax: settings.penaltyMax) {
            effects.append(.report(trusted ? .trusted(id) : .distrusted(id)))
        }
        if verdict.provesCredentials {
            connections[at].isProven = true
            failures = 0
            if circuit.noteAccepted() { effects.append(.report(.credentialsAccepted)) }
        }
        if verdict.isServed {
            noteServed(at, now)
        } else if verdict.pace == .serverError {
            blame(at, .serverErrors, verdict.response, now)
        } else {
            connections[at].health.end(now, settings)
        }
        if verdict.reaction == .signAgain {
            noteProblem("APNs refuses the provider token: \(verdict.response.text)", now)
        }
        if verdict.closesConnection, connections[at].isOpen { drain(at, now) }
        if case .configuration(let reach) = verdict.reaction {
            noteProblem("APNs refuses: \(verdict.response.text)", now)
            if reach == .credentials { refuse(verdict.response.text, now, atOnce: false) }
        }
    }

    /// Stops sending if the reason in a GOAWAY blames the credentials. APNs may report a bad certificate only there
    /// (Docs/APNs.md 1.4).
    private func considerGoAway(_ reason: Reason, _ now: Moment) {
        let verdict = ResponseClassifier.classify(.device, ProviderResponse(status: 400, reason: reason))
        guard case .configuration(.credentials) = verdict.reaction else { return }
        refuse(reason.text, now, atOnce: true)
    }

    private func refuse(_ reason: String, _ now: Moment, atOnce: Bool) {
        guard let wait = circuit.refused(now, at: atOnce, settings: settings, random: &random) else { return }
        counters.refusals += 1
        effects.append(.report(.credentialsRefused(reason: reason, retryInMilliseconds: wait)))
        noteProblem("APNs refuses the credentials: \(reason)", now)
        // Test the credentials on a new connection, but back off so as not to reconnect every few seconds for days.
        guard now.bootMilliseconds >= replaceNotBefore else { return }
        pauseReplacement(now)
        drainAll(now)
    }

    // MARK: Degraded connections

    private func noteServed(_ at: Int, _ now: Moment) {
        guard connections[at].serve(now, settings) else { return }
        if replacementsSinceHealthy > 0, connections[at].health.servedInARow >= settings.proofOfHealth {
            replacementsSinceHealthy = 0
            replaceNotBefore = .min
        }
        servedAt = now.bootMilliseconds
        if problem != nil { problem = nil }
    }

    /// Refunds a connection to the rate limit on new ones (`churn`) if it has served `proofOfHealth` requests, because
    /// only unused connections look like an attack to APNs.
    private func refundOpening(_ at: Int, _ now: Moment) {
        guard connections[at].claimRefund(settings), now.bootMilliseconds >= nextRefundAt else { return }
        nextRefundAt = now.bootMilliseconds + settings.refundIntervalMilliseconds
        churn.refill(bootMilliseconds: now.bootMilliseconds)
        churn.give()
    }

    /// Counts a failed request against the connection at index `at`, and replaces the connection if it is degraded.
    private func blame(_ at: Int, _ degradation: Degradation, _ response: ProviderResponse?, _ now: Moment) {
        // A draining or closing connection needs no diagnosis.
        guard connections[at].isOpen else { return connections[at].health.end(now, settings) }
        connections[at].health.fail(degradation, now, settings)
        noteProblem(response.map { "APNs answers \($0.named(now: now))" } ?? degradation.problem, now)
        examine(at, response?.text, now)
    }

    private func noteProblem(_ reason: String, _ now: Moment, metRequests: Bool = true) {
        let former = problem.flatMap { $0.isRecent(bootMilliseconds: now.bootMilliseconds) ? $0 : nil }
        problem = PoolProblem(
            sinceBootMilliseconds: former?.sinceBootMilliseconds ?? now.bootMilliseconds, reason: reason,
            lastBootMilliseconds: now.bootMilliseconds, metRequests: metRequests || former?.metRequests == true)
    }

    /// Checks whether an open connection is degraded, and replaces it if another may be opened now.
    private func examine(_ at: Int, _ response: String?, _ now: Moment) {
        guard connections[at].isOpen, !circuit.isOpen, !isShuttingDown else { return }
        guard let degradation = connections[at].diagnose(now, settings) else { return }
        noteProblem(problem?.reason ?? degradation.problem, now)
        refundOpening(at, now)
        churn.refill(bootMilliseconds: now.bootMilliseconds)
        guard mayReplaceAt <= now.bootMilliseconds else { return }
        pauseReplacement(now)
        counters.replaced[Int(degradation.rawValue)] += 1
        effects.append(.report(.replaced(connections[at].id, degradation, response: response)))
        connections[at].givenUpAt = now.bootMilliseconds
        drain(at, now)
        closeIfDrained(connections[at].id)
    }

    private func pauseReplacement(_ now: Moment) {
        replacementsSinceHealthy = min(replacementsSinceHealthy + 1, 64)
        replaceNotBefore =
            now.bootMilliseconds + settings.replacement.delay(failures: replacementsSinceHealthy, random: &random)
    }

    /// When a degraded connection may be replaced. A poor connection is better than none, so the rate limit must allow
    /// two new connections: the replacement and one more.
    private var mayReplaceAt: Int64 { max(replaceNotBefore, connectNotBefore, churn.nextAt(2)) }

    private func healthDeadline(_ connection: PooledConnection) -> Int64? {
        guard !circuit.isOpen, !isShuttingDown else { return nil }
        return connection.degradation == nil ? connection.health.deadline(settings) : mayReplaceAt
    }

    /// When to close a replaced connection so that its remaining requests are retried; nil until another connection has
    /// served a request.
    private func takeBackDeadline(_ connection: PooledConnection) -> Int64? {
        guard let givenUpAt = connection.givenUpAt, servedAt > givenUpAt else { return nil }
        return givenUpAt + settings.takeBackAfterMilliseconds
    }

    // MARK: Draining and closing

    private func find(_ id: ConnectionID) -> Int? { connections.firstIndex { $0.id == id } }

    private func drain(_ at: Int, _ now: Moment) {
        connections[at].drain(now, settings)
        effects.append(.drain(connections[at].id))
    }

    private func drainAll(_ now: Moment) {
        for at in connections.indices {
            switch connections[at].phase {
            case .connecting: close(at, .unwanted)
            case .open:
                drain(at, now)
                closeIfDrained(connections[at].id)
            case .draining, .closing: break
            }
        }
    }

    private func closeIfDrained(_ id: ConnectionID) {
        guard let at = find(id), connections[at].isDrained else { return }
        close(at, .drained)
    }

    private func close(_ at: Int, _ reason: CloseReason) {
        connections[at].phase = .closing
        effects.append(.close(connections[at].id, reason))
    }

    private func check(_ at: Int, _ now: Moment) {
        switch connections[at].phase {
        case .connecting(let deadline) where deadline <= now.bootMilliseconds:
            noteFailure(now, isReached: false)
            noteProblem(Self.unreachable, now, metRequests: false)
            close(at, .connectTimeout)
        case .draining(let deadline) where deadline <= now.bootMilliseconds: close(at, .drainTimeout)
        case .draining where takeBackDeadline(connections[at]).map { $0 <= now.bootMilliseconds } ?? false:
            close(at, .sick)
        case .open, .draining: checkLife(at, now)
        case .connecting, .closing: break
        }
        if let starved = starvedDeadline(connections[at]), starved <= now.bootMilliseconds {
            connections[at].degradation = .noStreams
        }
        examine(at, nil, now)
    }

    private func starvedDeadline(_ connection: PooledConnection) -> Int64? {
        guard waiting > 0, connection.isOpen, connection.degradation == nil else { return nil }
        return connection.starvedSince.map { $0 + settings.starvedAfterMilliseconds }
    }

    private func checkLife(_ at: Int, _ now: Moment) {
        guard let deadline = connections[at].lifeDeadline(settings), deadline <= now.bootMilliseconds else { return }
        if let askedAt = connections[at].pingedAt {
            close(at, .silent)
            noteProblem("connections stop responding", now, metRequests: connections[at].inUse > 0)
            return noteLoss(askedAt)
        }
        ping(at, now)
    }

    private func ping(_ at: Int, _ now: Moment) {
        connections[at].pingedAt = now.bootMilliseconds
        effects.append(.ping(connections[at].id))
    }
}
