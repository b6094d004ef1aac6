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
    public internal(set) var counters = PoolCounters()

    var connections: [PooledConnection] = []
    var waiting = 0
    /// The most requests that were waiting or in flight at once, in the period that ends at `shrinkAt`.
    var peakDemand: Int = 0
    var shrinkAt: Int64 = .min
    var isStarted = false
    var isShuttingDown = false
    var lastID: UInt64 = 0
    /// How many connections in a row opened but ended before their first response, or with ENHANCE_YOUR_CALM.
    var failures = 0
    /// Consecutive attempts that failed to connect at all.
    var misses = 0
    var connectNotBefore = Int64.min
    /// Since when there is no connection that is open, in milliseconds since boot; nil while there is one.
    var lostAt: Int64?
    /// Since when connecting has failed while requests waited or after an earlier connection had opened, in
    /// milliseconds since boot. Nil once a connection opens.
    var missedAt: Int64?
    var hasBeenOpen = false
    var churn: TokenBucket
    var nextRefundAt = Int64.min
    var isChurnReported = false
    var circuit = Circuit()
    var spare = SpareConnection()
    /// The number of replacements since a connection last proved healthy, which sets the backoff between them.
    var replacementsSinceHealthy = 0
    var replaceNotBefore = Int64.min
    /// When a request was served last, in milliseconds since boot.
    var servedAt = Int64.min
    /// Since when and why all attempts have failed; nil while the pool is healthy.
    public internal(set) var problem: PoolProblem?
    static let unreachable = "no connection can be made"
    var random: SplitMix64
    /// The actions for the caller to perform, which `takeEffects` has not returned yet.
    public internal(set) var effects: [PoolEffect] = []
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

    func unpark() {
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
}
