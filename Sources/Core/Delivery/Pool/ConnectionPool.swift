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
/// - Every `connect` effect counts against `ConnectPacer`'s rate limit, and none is emitted after `shutDown`.
/// - `choose` returns only an open connection with room, and a degraded one only if no healthy one is open.
/// - While the `Circuit` breaker has stopped sending, no connection is opened or chosen. During a trial, one is chosen
///   only if no open connection has a request in flight.
///
/// `PooledConnection.phase`, `ConnectionSet`, `ConnectPacer` and `grow` assert them.
///
/// ### Use
/// Call `need` with the number of waiting requests, then `choose` and `requestStarted` for each request. A request ends
/// with one `requestFinished`, or with its connection's `closed`. Call `noteReceived` whenever bytes arrive, and `tick`
/// when `nextDeadline` passes. Inputs about unknown connections are counted and ignored.
public final class ConnectionPool {
    /// The settings, clamped to their valid ranges.
    public let settings: PoolSettings
    /// Counts since the pool was created.
    public private(set) var counters = PoolCounters()
    /// The actions for the caller to perform, which `takeEffects` has not returned yet.
    public private(set) var effects: [PoolEffect] = []

    private var connections: ConnectionSet
    private var pacer: ConnectPacer
    private var circuit = Circuit()
    private var outage = OutageRecord()
    private var waiting: Int = 0
    /// The most requests that were waiting or in flight at once, in the period that ends at `shrinkAt`.
    private var peakDemand: Int = 0
    private var shrinkAt: BootTime = .distantPast
    private var isStarted: Bool = false
    private var isShuttingDown: Bool = false
    private var random: SplitMix64
    /// Where the pool's route is parked. Every input that can change its effects, deadline or reach calls `unpark`.
    private var parking: (agenda: RouteAgenda, route: Int)?

    /// Makes a pool without connections; `seed` decides the jitter of its waits.
    public init(settings: PoolSettings = PoolSettings(), seed: UInt64, now: Moment) {
        self.settings = settings.bounded()
        random = SplitMix64(seed: seed)
        connections = ConnectionSet(settings: self.settings)
        pacer = ConnectPacer(settings: settings, now: now)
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

    /// Since when and why all attempts have failed; nil while the pool is healthy.
    public var problem: PoolProblem? { outage.problem }

    /// How many more requests may start now.
    public var room: Int {
        if circuit.isOpen { return 0 }
        return circuit.isTrying ? min(connections.room, max(0, 1 - connections.openInUse)) : connections.room
    }

    /// How many more requests for large audiences may start now: `room`, without that of the `SpareConnection`.
    var bulkRoom: Int { max(0, room - (spareIndex.map { connections[$0].room(settings) } ?? 0)) }

    /// The index of the connection that is kept free of large audiences; nil if there is none. There is none while
    /// refused credentials are being tested, because any request may be the test.
    private var spareIndex: Int? { circuit.isTrying ? nil : connections.spareIndex }

    /// Requests under way on all connections.
    public var inUse: Int { connections.inUse }

    /// Connections that take requests or are being opened.
    public var liveCount: Int { connections.liveCount }

    /// The number of connections, including draining and closing ones. The shutdown is complete when it reaches 0.
    public var count: Int { connections.indices.count }

    /// Whether nothing is sent because APNs refuses the credentials.
    public var isRefused: Bool { circuit.isOpen || circuit.isTrying }

    /// Whether APNs is reachable from this pool, judged by whether a connection is open and still responds.
    public var reach: Reach {
        guard let loss = outage.loss else { return isStarted ? .reached : .idle }
        guard isStarted, !isShuttingDown, !isRefused, liveCount > 0 || wantsConnection else { return .idle }
        return loss
    }

    /// The most concurrent requests that a connection may carry now; nil if the pool does not know the connection.
    public func allowed(_ id: ConnectionID) -> Int? { connections.find(id).map { connections[$0].allowed(settings) } }

    /// Whether a connection that `choose` named can take another request.
    func hasRoom(_ id: ConnectionID) -> Bool {
        connections.find(id).map { connections[$0].room(settings) > 0 } ?? false
    }

    /// The connection for the next request: the least loaded one with room; nil when there is none. Among equals
    /// one that still has to prove itself goes first, because only a response opens it to more than one stream.
    /// A request that `isBulk` gets the spare connection only if no other has room.
    public func choose(isBulk: Bool = false) -> ConnectionID? {
        guard !circuit.isOpen, !circuit.isTrying || connections.openInUse == 0 else { return nil }
        return connections.leastLoaded(avoiding: isBulk ? spareIndex : nil)
    }

    /// When to call `tick` next; nil if nothing is scheduled.
    public var nextDeadline: BootTime? {
        var next = circuit.deadline
        func consider(_ time: BootTime?) {
            if let time { next = next.map { min($0, time) } ?? time }
        }
        for at in connections.indices {
            consider(connections.deadline(at, hasWaiting: waiting > 0))
            consider(connections[at].lifeDeadline(settings))
            guard connections[at].isOpen, !circuit.isOpen, !isShuttingDown else { continue }
            let isHealthy: Bool = connections[at].degradation == nil
            consider(isHealthy ? connections[at].health.deadline(settings) : pacer.mayReplaceAt)
        }
        if liveCount > settings.connectionsKept { consider(shrinkAt) }
        if wantsConnection { consider(pacer.mayConnectAt) }
        return next
    }

    // MARK: Inputs from the lanes

    /// Tells the pool how many requests wait for a connection, and opens connections as needed. Cheap to call often.
    public func need(waiting: Int, now: Moment) {
        unpark()
        self.waiting = max(0, waiting)
        if waiting > 0 { isStarted = true }
        peakDemand = max(peakDemand, self.waiting + inUse)
        if waiting > 0, waiting > room { connections.pingQuiet(now: now, effects: &effects) }
        noteMissed(now)
        grow(now)
    }

    /// Checks for idle connections, which may have died unnoticed. Call it before dispatching requests. Such a
    /// connection gets no request until the peer sends something. It is pinged if no other has room, or if it is the
    /// spare.
    public func wake(now: Moment) {
        unpark()
        connections.noteSilence(now: now)
        if room == 0 { connections.pingQuiet(now: now, effects: &effects) }
        if let at = spareIndex, inUse > 0, connections[at].wake(now) {
            connections.ping(at, now: now, effects: &effects)
        }
    }

    /// Opens the minimum of connections before anything waits, so that the first request finds one.
    public func start(now: Moment) {
        unpark()
        isStarted = true
        grow(now)
    }

    /// Notes a push to a small audience, which makes the pool keep a `SpareConnection` for the next minute.
    func noteSmallPush(now: Moment) { connections.noteSmallPush(now: now) }

    /// Notes that a request was started on a connection that `choose` returned.
    public func requestStarted(_ id: ConnectionID, now: Moment) {
        unpark()
        guard let at = connections.find(id) else { return counters.ignored += 1 }
        if connections[at].room(settings) == 0 { counters.overcommitted += 1 }
        counters.started += 1
        connections[at].startRequest(now, settings)
        if connections[at].isWornOut(settings) {
            connections.drain(at, now: now, effects: &effects)
            grow(now)
        }
    }

    /// Notes how a request ended, updates the health of its connection, and frees its stream.
    public func requestFinished(_ id: ConnectionID, _ end: RequestEnd, now: Moment) {
        unpark()
        guard let at = connections.find(id), connections[at].inUse > 0 else { return counters.ignored += 1 }
        connections[at].inUse -= 1
        switch end {
        case .answered(let verdict):
            connections[at].noteReceived(now)
            consider(verdict, at, now)
        case .reset:
            connections[at].noteReceived(now)
            blame(at, .resets, nil, now)
        case .timedOut: blame(at, .late, nil, now)
        case .cutOff: connections[at].health.end(now, settings)
        }
        connections.closeIfDrained(at, effects: &effects)
        grow(now)
    }

    // MARK: Inputs from the connections

    /// A connection is ready. `limit` is MAX_CONCURRENT_STREAMS, nil when the peer's SETTINGS name none.
    public func opened(_ id: ConnectionID, limit: Int?, now: Moment) {
        unpark()
        guard let at = connections.find(id), connections[at].isConnecting else { return counters.ignored += 1 }
        connections[at].noteReceived(now)
        connections[at].phase = .open
        pacer.noteOpened()
        outage.noteOpened()
        connections[at].setLimit(limit, now)
        grow(now)
    }

    /// Notes that a SETTINGS frame changed the connection's MAX_CONCURRENT_STREAMS to `limit`.
    public func peerLimit(_ id: ConnectionID, _ limit: Int, now: Moment) {
        unpark()
        guard let at = connections.find(id) else { return counters.ignored += 1 }
        connections[at].noteReceived(now)
        connections[at].setLimit(limit, now)
        grow(now)
    }

    /// Notes that bytes arrived on the connection, which shows that it is alive.
    public func noteReceived(_ id: ConnectionID, now: Moment) {
        unpark()
        guard let at = connections.find(id) else { return counters.ignored += 1 }
        connections[at].noteReceived(now)
    }

    /// The response to a PING came in.
    public func pong(_ id: ConnectionID, now: Moment) {
        noteReceived(id, now: now)
        outage.noteAlive()
    }

    /// Handles a GOAWAY frame: the connection takes no more requests, and is replaced if needed.
    /// - Parameters:
    ///   - reason: the reason in the frame's debug data; nil if that could not be read.
    ///   - calm: whether the error code was ENHANCE_YOUR_CALM, which asks us to reduce the load.
    public func goAway(_ id: ConnectionID, reason: Reason?, calm: Bool = false, now: Moment) {
        unpark()
        guard let at = connections.find(id), connections[at].phase != .closing else { return counters.ignored += 1 }
        connections[at].noteReceived(now)
        guard connections[at].isLive else { return counters.ignored += 1 }
        counters.goAways += 1
        if calm || !connections[at].isProven { noteFailure(now, isReached: true) } else { refundOpening(at, now) }
        connections[at].drain(now, settings)
        if let reason { considerGoAway(reason, now) }
        connections.closeIfDrained(at, effects: &effects)
        grow(now)
    }

    /// Removes a connection that has closed or could not be opened. All requests on it count as ended.
    public func closed(_ id: ConnectionID, _ cause: CloseCause, now: Moment) {
        unpark()
        guard let at = connections.find(id) else { return counters.ignored += 1 }
        if connections[at].isOpen { refundOpening(at, now) }
        let connection = connections.remove(at: at)
        noteLoss(now.boot)
        // Only a connection that ends before its first response indicates a problem at the peer.
        if connection.isLive, !connection.isProven {
            noteFailure(now, isReached: connection.isOpen)
            let reason =
                connection.isConnecting ? OutageRecord.unreachable : "connections close before any request succeeds"
            // Use `started`, not `inUse`: the requests may already have been reported as finished.
            outage.noteProblem(reason, now: now, metRequests: connection.started > 0)
        }
        if cause == .credentialsRefused { refuse("certificate refused", now, atOnce: true) }
        grow(now)
    }

    /// Whether the connection rate limit allows trying a second address in parallel. The connection that loses the race
    /// counts against the limit too.
    public func mayTryBeside(now: Moment) -> Bool {
        unpark()
        return pacer.isWithinRate(now: now)
    }

    /// Counts a connection that was opened but not used, because another address won the race.
    public func spared(now: Moment) {
        counters.connects += 1
        if mayTryBeside(now: now) { pacer.charge() }
    }

    // MARK: Inputs from time and operator

    /// Handles the timeouts, PINGs, shrinking and reconnecting that are due. Call it at `nextDeadline`.
    public func tick(now: Moment) {
        unpark()
        circuit.tick(now)
        for at in connections.indices { check(at, now) }
        if shrinkAt <= now.boot {
            connections.shrink(to: peakDemand, now: now, effects: &effects)
            beginDemandPeriod(now)
        }
        grow(now)
    }

    /// Drains all connections, because they are bound to the old credentials. If APNs was refusing those, the pool
    /// tries the new ones at once.
    public func credentialsChanged(now: Moment) {
        unpark()
        circuit.renew()
        pacer.forgetFailures()
        connections.drainAll(now: now, effects: &effects)
        grow(now)
    }

    /// Stops opening connections, and closes each existing one once its requests have finished.
    public func shutDown(now: Moment) {
        unpark()
        isShuttingDown = true
        connections.drainAll(now: now, effects: &effects)
    }

    // MARK: Opening connections

    private var wantsConnection: Bool {
        guard isStarted, !isShuttingDown, !circuit.isOpen else { return false }
        let live = liveCount
        if circuit.isTrying { return live == 0 && (waiting > 0 || settings.connectionsMin > 0) }
        if live < settings.connectionsMin { return true }
        guard live < settings.connectionsMax, waiting > room else { return false }
        // More connections do not cure degradation. `examine` replaces the degraded one when its backoff allows.
        if connections.hasDegraded { return false }
        let coming: Int = connections.comingCount
        guard coming > 0 else { return true }
        // Open several at once only while APNs is serving the others.
        guard !pacer.hasFailed, problem == nil else { return false }
        return coming < 3 * (live - coming) && waiting > room + coming * settings.streamsMax
    }

    private func grow(_ now: Moment) {
        while wantsConnection, pacer.admit(now: now, effects: &effects) {
            assert(!isShuttingDown && !circuit.isOpen, "a stopped pool opens a connection")
            counters.connects += 1
            connections.connect(timeoutMilliseconds: pacer.connectTimeout(settings), now: now, effects: &effects)
            noteLoss(now.boot)
            beginDemandPeriod(now)
        }
    }

    private func beginDemandPeriod(_ now: Moment) {
        peakDemand = waiting + inUse
        shrinkAt = now.boot + settings.shrinkAfterMilliseconds
    }

    private func noteLoss(_ time: BootTime) {
        if !connections.isConnected { outage.noteLoss(since: time) }
    }

    private func noteMissed(_ now: Moment) {
        if pacer.hasMissed { outage.noteMissed(hasWaiting: waiting > 0, now: now) }
    }

    private func noteFailure(_ now: Moment, isReached: Bool) {
        counters.failedConnects += 1
        pacer.noteFailure(isReached: isReached, now: now, settings: settings, random: &random)
        noteMissed(now)
    }

    // MARK: Responses

    private func consider(_ verdict: Verdict, _ at: Int, _ now: Moment) {
        let id = connections[at].id
        if let trusted = connections[at].weigh(verdict, penaltyMax: settings.penaltyMax) {
            effects.append(.report(trusted ? .trusted(id) : .distrusted(id)))
        }
        if verdict.provesCredentials {
            connections[at].isProven = true
            pacer.noteProven()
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
            outage.noteProblem("APNs refuses the provider token: \(verdict.response.text)", now: now)
        }
        if verdict.closesConnection, connections[at].isOpen { connections.drain(at, now: now, effects: &effects) }
        if case .configuration(let reach) = verdict.reaction {
            outage.noteProblem("APNs refuses: \(verdict.response.text)", now: now)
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
        outage.noteProblem("APNs refuses the credentials: \(reason)", now: now)
        // Test the credentials on a new connection, but back off so as not to reconnect every few seconds for days.
        guard !pacer.isReplacementPaused(now: now) else { return }
        pacer.pauseReplacement(now: now, settings: settings, random: &random)
        connections.drainAll(now: now, effects: &effects)
    }

    // MARK: Degraded connections

    private func noteServed(_ at: Int, _ now: Moment) {
        guard connections.serve(at, now: now) else { return }
        if connections[at].health.servedInARow >= settings.proofOfHealth { pacer.noteHealthy() }
        outage.noteServed()
    }

    /// Refunds a connection to the rate limit on new ones if it has served `proofOfHealth` requests, because
    /// only unused connections look like an attack to APNs.
    private func refundOpening(_ at: Int, _ now: Moment) {
        if connections[at].claimRefund(settings) { pacer.refund(now: now, settings: settings) }
    }

    /// Counts a failed request against the connection at index `at`, and replaces the connection if it is degraded.
    private func blame(_ at: Int, _ degradation: Degradation, _ response: ProviderResponse?, _ now: Moment) {
        // A draining or closing connection needs no diagnosis.
        guard connections[at].isOpen else { return connections[at].health.end(now, settings) }
        connections[at].health.fail(degradation, now, settings)
        outage.noteProblem(response.map { "APNs answers \($0.named(now: now))" } ?? degradation.problem, now: now)
        examine(at, response?.text, now)
    }

    /// Checks whether an open connection is degraded, and replaces it if another may be opened now.
    private func examine(_ at: Int, _ response: String?, _ now: Moment) {
        guard connections[at].isOpen, !circuit.isOpen, !isShuttingDown else { return }
        guard let degradation = connections[at].diagnose(now, settings) else { return }
        outage.noteProblem(problem?.reason ?? degradation.problem, now: now)
        refundOpening(at, now)
        guard pacer.mayReplace(now: now) else { return }
        pacer.pauseReplacement(now: now, settings: settings, random: &random)
        counters.replaced[Int(degradation.rawValue)] += 1
        effects.append(.report(.replaced(connections[at].id, degradation, response: response)))
        connections[at].givenUpAt = now.boot
        connections.drain(at, now: now, effects: &effects)
        connections.closeIfDrained(at, effects: &effects)
    }

    // MARK: Timeouts

    private func check(_ at: Int, _ now: Moment) {
        switch connections[at].phase {
        case .connecting(let deadline) where deadline <= now.boot:
            noteFailure(now, isReached: false)
            outage.noteProblem(OutageRecord.unreachable, now: now, metRequests: false)
            connections.close(at, reason: .connectTimeout, effects: &effects)
        case .draining(let deadline) where deadline <= now.boot:
            connections.close(at, reason: .drainTimeout, effects: &effects)
        case .draining where connections.takeBackDeadline(at).map { $0 <= now.boot } ?? false:
            connections.close(at, reason: .sick, effects: &effects)
        case .open, .draining: checkLife(at, now)
        case .connecting, .closing: break
        }
        if waiting > 0, let starved = connections.starvedDeadline(at), starved <= now.boot {
            connections[at].degradation = .noStreams
        }
        examine(at, nil, now)
    }

    private func checkLife(_ at: Int, _ now: Moment) {
        guard let deadline = connections[at].lifeDeadline(settings), deadline <= now.boot else { return }
        if let askedAt = connections[at].pingedAt {
            connections.close(at, reason: .silent, effects: &effects)
            outage.noteProblem("connections stop responding", now: now, metRequests: connections[at].inUse > 0)
            return noteLoss(askedAt)
        }
        connections.ping(at, now: now, effects: &effects)
    }
}
