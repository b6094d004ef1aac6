public import CarillonPrimitives

/// Opens connections as demand grows, and gives them up when it falls.
extension ConnectionPool {
    var wantsConnection: Bool {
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

    func shrink(_ now: Moment) {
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

    func grow(_ now: Moment) {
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

    func noteLoss(_ time: Int64) {
        guard lostAt == nil, !connections.contains(where: { $0.isOpen || $0.isDraining }) else { return }
        lostAt = time
    }

    /// Sets `missedAt` if connecting has failed, and either requests wait or the host was reachable before. The latter
    /// makes idle nodes report an outage of APNs too, so that nodes do not pass shards back and forth.
    func noteMissed(_ now: Moment) {
        guard missedAt == nil, lostAt != nil, misses > 0, waiting > 0 || hasBeenOpen else { return }
        missedAt = now.bootMilliseconds
    }

    func noteFailure(_ now: Moment, isReached: Bool) {
        counters.failedConnects += 1
        // Count `failures` and `misses` apart, so that the first failure after a long outage gets a short backoff.
        if isReached { failures = min(failures + 1, 64) } else { misses = min(misses + 1, 64) }
        var wait = settings.connect.delay(failures: isReached ? failures : misses, random: &random)
        if !isReached { wait = min(wait, settings.unreachableWaitMilliseconds) }
        noteMissed(now)
        connectNotBefore = max(connectNotBefore, now.bootMilliseconds + wait)
    }
}
