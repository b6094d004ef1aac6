internal import Delivery
internal import Gateway
internal import Loops
internal import Messaging
internal import Telemetry

/// Watches the connections of producers and admins: ends their sessions when they close, and cuts those for which
/// libzmq buffers too much. `ProducerBook` decides what is too much.
extension CoreLoop {
    /// The interval between checks of libzmq's buffers. The shorter one applies while a connection has sent no message,
    /// because only this check can notice what such a connection does.
    static let connectionLookMilliseconds: Int64 = 100
    static let strangerLookMilliseconds: Int64 = 10

    /// The current check interval, in milliseconds. It grows with the number of connections, which makes a check more
    /// expensive, but is capped because a flood fills memory quickly.
    var connectionLook: Int64 {
        let counts = port.connectionCounts
        guard counts.unheard > 0 else { return Self.connectionLookMilliseconds }
        return min(max(Self.strangerLookMilliseconds, Int64(counts.open / 10)), Self.connectionLookMilliseconds)
    }

    /// Ends the sessions of connections that are gone.
    func followConnections(now: Moment) {
        port.takeChanges { change in
            switch change {
            case .heard(let connection):
                book.withLock {
                    $0.heard(connection.number, of: Certificate.name(ofUserID: connection.userID))
                    $0.hidden.heard(connection.number, with: connection.userID)
                }
            case .wasHidden(let connection): book.withLock { $0.hidden.noteHidden(with: connection.userID) }
            case .hidden(let count): book.withLock { $0.hidden.counted(count, now: now.bootMilliseconds) }
            case .ended(let connection):
                book.withLock { $0.ended(Certificate.name(ofUserID: connection.userID)) }
                gateway.ended(connection.number)
            case .claimed(let connection):
                let user = Certificate.name(ofUserID: connection.userID)
                log.warning("producer suspended: routing ID not allowed", ["user": .string(user)])
                book.withLock { $0.suspend(user, now: now.bootMilliseconds) }
            }
        }
    }

    /// Cuts connections whose certificate was withdrawn, and those that fill memory.
    func watchConnections(now: Moment) {
        guard now.bootMilliseconds >= connectionsLookedAt + connectionLook else { return }
        connectionsLookedAt = now.bootMilliseconds
        guard startGate.isOpen else { return }
        if book.withLock({ $0.hidden.isCountDue(now: now.bootMilliseconds) }) { port.countHidden() }
        let allowed = allowList?.snapshot
        var connections: [ProducerBook.Connection] = []
        for load in port.loads() {
            if let userID = load.connection?.userID, !Standing(of: userID, in: allowed).keepsConnection {
                log.notice("connection closed: key revoked", ["user": .string(name(userID))])
                port.cut(load.descriptor)
                continue
            }
            connections.append(
                ProducerBook.Connection(
                    descriptor: load.descriptor, name: (load.connection?.userID).map(name),
                    acceptedAt: load.acceptedAt, waitingBytes: load.waitingBytes))
        }
        for descriptor in book.withLock({ $0.excess(connections, now: now.bootMilliseconds) }) { port.cut(descriptor) }
    }

    /// The names with a key that is shut out and has not been withdrawn yet.
    var shutOutNames: [String] {
        book.withLock { $0.shutOut }.filter { allowList?.snapshot.role(of: $0) != nil }.map(name)
    }

    private func name(_ userID: String) -> String { Certificate.name(ofUserID: userID) }
}
