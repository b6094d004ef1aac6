import CarillonPrimitives

/// The connections of a `ConnectionPool`. It chooses among them, and drains, pings and closes them.
///
/// It cannot be copied, so that no access retains its array.
struct ConnectionSet: ~Copyable {
    private let settings: PoolSettings
    private var connections: [PooledConnection] = []
    private var lastID: UInt64 = 0
    private var spare = SpareConnection()
    /// When a request was served last.
    private var servedAt = BootTime.distantPast

    init(settings: PoolSettings) { self.settings = settings }

    subscript(at: Int) -> PooledConnection {
        @inline(__always) _read { yield connections[at] }
        @inline(__always) _modify { yield &connections[at] }
    }

    func find(_ id: ConnectionID) -> Int? { connections.firstIndex { $0.id == id } }

    // MARK: Counts

    var indices: Range<Int> { connections.indices }
    var inUse: Int { connections.reduce(0) { $0 + $1.inUse } }
    /// Requests in flight on open connections, excluding draining ones.
    var openInUse: Int { connections.reduce(0) { $0 + ($1.isOpen ? $1.inUse : 0) } }
    var liveCount: Int { connections.reduce(0) { $0 + ($1.isLive ? 1 : 0) } }
    var hasDegraded: Bool { connections.contains { $0.isOpen && $0.degradation != nil } }
    /// Whether a connection is open or draining.
    var isConnected: Bool { connections.contains { $0.isOpen || $0.isDraining } }

    /// How many connections may soon have more room, because they are opening, being woken or still unproven.
    var comingCount: Int {
        connections.count {
            $0.isConnecting || $0.isOpen && ($0.wokenAt != nil || !$0.isProven && $0.allowed(settings) > 0)
        }
    }

    /// How many more requests the connections that may be chosen can take.
    var room: Int {
        let hasHealthy: Bool = hasHealthy
        return connections.reduce(0) { $0 + (hasHealthy && $1.degradation != nil ? 0 : $1.room(settings)) }
    }

    /// Whether an open connection is healthy. Degraded ones get requests only if none is.
    private var hasHealthy: Bool {
        for connection in connections where connection.isOpen && connection.degradation == nil { return true }
        return false
    }

    // MARK: Requests

    /// The index of the `SpareConnection`; nil if there is none.
    var spareIndex: Int? { spare.index(in: connections, settings) }

    mutating func noteSmallPush(now: Moment) { spare.noteSmallPush(now: now.boot) }

    /// The least loaded connection with room. The one at index `avoided` comes last.
    func leastLoaded(avoiding avoided: Int?) -> ConnectionID? {
        let hasHealthy: Bool = hasHealthy
        var best: (load: Int, at: Int)?
        for (at, connection) in connections.enumerated() where connection.room(settings) > 0 {
            if hasHealthy, connection.degradation != nil { continue }
            let load: Int = at == avoided ? .max : connection.inUse * 2 + (connection.isProven ? 1 : 0)
            if best == nil || load < best!.load { best = (load, at) }
        }
        assert(best.map { mayBeChosen(connections[$0.at]) } != false, "the chosen connection may take no request")
        return best.map { connections[$0.at].id }
    }

    private func mayBeChosen(_ connection: PooledConnection) -> Bool {
        guard connection.isOpen, connection.inUse < connection.allowed(settings) else { return false }
        return connection.degradation == nil || !hasHealthy
    }

    /// Notes a served request, and returns whether its connection is open and has no late request.
    mutating func serve(_ at: Int, now: Moment) -> Bool {
        guard connections[at].serve(now, settings) else { return false }
        servedAt = now.boot
        return true
    }

    // MARK: Signs of life

    /// Marks the connections that have been idle for long as quiet, and gives up a spare that is no longer needed.
    mutating func noteSilence(now: Moment) {
        spare.expire(now: now.boot)
        for at in connections.indices { connections[at].noteSilence(now, settings) }
    }

    mutating func pingQuiet(now: Moment, effects: inout [PoolEffect]) {
        for at in connections.indices {
            if connections[at].wake(now) { ping(at, now: now, effects: &effects) }
        }
    }

    mutating func ping(_ at: Int, now: Moment, effects: inout [PoolEffect]) {
        connections[at].pingedAt = now.boot
        effects.append(.ping(connections[at].id))
    }

    // MARK: Opening and closing

    mutating func connect(timeoutMilliseconds: Int64, now: Moment, effects: inout [PoolEffect]) {
        assert(liveCount < settings.connectionsMax, "the pool opens too many connections")
        lastID += 1
        let id = ConnectionID(rawValue: lastID)
        assert(connections.allSatisfy { $0.id.rawValue < lastID }, "a connection ID is used twice")
        let deadline: BootTime = now.boot + timeoutMilliseconds
        connections.append(PooledConnection(id: id, deadline: deadline, now: now, settings: settings))
        effects.append(.connect(id))
    }

    /// Drains the newest connections, as long as the others have room for `demand` requests.
    mutating func shrink(to demand: Int, now: Moment, effects: inout [PoolEffect]) {
        var surplus: Int = connections.reduce(0) { $0 + $1.allowed(settings) } - demand
        for at in connections.indices.reversed() where connections[at].isOpen {
            surplus -= connections[at].allowed(settings)
            guard surplus >= 0, liveCount > settings.connectionsKept else { break }
            drain(at, now: now, effects: &effects)
            closeIfDrained(at, effects: &effects)
        }
    }

    mutating func drain(_ at: Int, now: Moment, effects: inout [PoolEffect]) {
        connections[at].drain(now, settings)
        effects.append(.drain(connections[at].id))
    }

    mutating func drainAll(now: Moment, effects: inout [PoolEffect]) {
        for at in connections.indices {
            switch connections[at].phase {
            case .connecting: close(at, reason: .unwanted, effects: &effects)
            case .open:
                drain(at, now: now, effects: &effects)
                closeIfDrained(at, effects: &effects)
            case .draining, .closing: break
            }
        }
    }

    mutating func closeIfDrained(_ at: Int, effects: inout [PoolEffect]) {
        if connections[at].isDrained { close(at, reason: .drained, effects: &effects) }
    }

    mutating func close(_ at: Int, reason: CloseReason, effects: inout [PoolEffect]) {
        connections[at].phase = .closing
        effects.append(.close(connections[at].id, reason))
    }

    mutating func remove(at: Int) -> PooledConnection { connections.remove(at: at) }

    // MARK: Deadlines

    /// When the connection has been in its phase for too long. `hasWaiting` says whether requests wait for room.
    func deadline(_ at: Int, hasWaiting: Bool) -> BootTime? {
        switch connections[at].phase {
        case .connecting(let deadline): deadline
        case .draining(let deadline): min(deadline, takeBackDeadline(at) ?? .distantFuture)
        case .open: hasWaiting ? starvedDeadline(at) : nil
        case .closing: nil
        }
    }

    /// When to close a replaced connection so that its remaining requests are retried; nil until another connection has
    /// served a request.
    func takeBackDeadline(_ at: Int) -> BootTime? {
        guard let givenUpAt = connections[at].givenUpAt, servedAt > givenUpAt else { return nil }
        return givenUpAt + settings.takeBackAfterMilliseconds
    }

    /// When a connection whose peer allows no streams counts as degraded, if requests wait.
    func starvedDeadline(_ at: Int) -> BootTime? {
        guard connections[at].isOpen, connections[at].degradation == nil else { return nil }
        return connections[at].starvedSince.map { $0 + settings.starvedAfterMilliseconds }
    }
}
