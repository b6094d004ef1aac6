import CarillonPrimitives

/// Drains and closes connections, and checks that idle ones are alive.
extension ConnectionPool {
    func find(_ id: ConnectionID) -> Int? { connections.firstIndex { $0.id == id } }

    func drain(_ at: Int, _ now: Moment) {
        connections[at].drain(now, settings)
        effects.append(.drain(connections[at].id))
    }

    func drainAll(_ now: Moment) {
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

    func closeIfDrained(_ id: ConnectionID) {
        guard let at = find(id), connections[at].isDrained else { return }
        close(at, .drained)
    }

    private func close(_ at: Int, _ reason: CloseReason) {
        connections[at].phase = .closing
        effects.append(.close(connections[at].id, reason))
    }

    func check(_ at: Int, _ now: Moment) {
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

    func starvedDeadline(_ connection: PooledConnection) -> Int64? {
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

    func ping(_ at: Int, _ now: Moment) {
        connections[at].pingedAt = now.bootMilliseconds
        effects.append(.ping(connections[at].id))
    }
}
