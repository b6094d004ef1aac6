internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes
internal import Loops

/// Carries out the sender's effects on connections, and handles the connections' events.
extension SendWorker {
    /// Adds an app's routes (connection pools) to the sender, and makes an `Origin` to hold the sockets of each.
    func addOrigins(_ app: any SendingApp) {
        let limits: (connections: Int, streams: Int, churn: Budget) = app.limits
        var pool = PoolSettings()
        let share = limits.connections / settings.loops + (loop.number < limits.connections % settings.loops ? 1 : 0)
        pool.connectionsMax = max(1, share)
        pool.streamsMax = limits.streams
        pool.connectTimeoutMilliseconds = settings.connectTimeoutMilliseconds
        pool.firstConnectTimeoutMilliseconds = settings.firstConnectTimeoutMilliseconds
        pool.pingAfterIdleMilliseconds = settings.pingAfterIdleMilliseconds
        pool.quietAfterMilliseconds = settings.quietAfterMilliseconds
        pool.pingAfterSilenceMilliseconds = settings.pingAfterSilenceMilliseconds
        pool.pongTimeoutMilliseconds = settings.pongTimeoutMilliseconds
        // A longer `pingAfterSilenceMilliseconds` means that slow responses are expected, so scale this with it.
        pool.lateAfterMilliseconds = settings.pingAfterSilenceMilliseconds * 2 / 3
        pool.drainTimeoutMilliseconds = settings.requestTimeoutMilliseconds + 5000
        pool.churn = limits.churn
        origins += app.addRoutes(to: sender, pool: pool, now: now)
    }

    func carryOut(_ effect: SenderEffect) {
        switch effect {
        case .request(let request): submit(request)
        case .cancel(let flight, let id): cancel(flight, id)
        case .connect(let id): connect(id)
        case .close(let id, let reason):
            if !endOpening(id, reason), let link = origins[id.route].link(id.connection) { end(link) }
        case .ping(let id):
            guard let link = origins[id.route].link(id.connection) else { return }
            link.connection.ping()
            markForFlush(link)
        case .tell(let route, .replaced(let id, let degradation, let response)):
            noteReplaced(route, id, degradation, response)
        case .tell(let route, let report): say(report, origins[route])
        case .sizesLost(let id, let finding): noteSizesLost(id, finding)
        case .sizesArrive(let route):
            origins[route].host.reporter.clear(.size, saying: nil, app: origins[route].host.app)
        }
    }

    /// Reports the replacement of a degraded connection, and makes the next one prefer another address.
    private func noteReplaced(_ index: Int, _ id: ConnectionID, _ degradation: Degradation, _ response: String?) {
        if let address = origins[index].link(id)?.address {
            resolver.memory.update(origins[index].endpoint) { $0.noteNotServing(address, now: now) }
        }
        let reason = degradation.text + (response.map { " (\($0))" } ?? "")
        origins[index].lastReplaced = ProviderStatistics.Replacement(
            connection: id.rawValue, reason: reason, atMilliseconds: now.wall)
        let host = origins[index].host
        let detail = "connection \(id.rawValue) for \(origins[index].client.subject): \(reason)"
        host.reporter.emit(
            .warning, Fault(.apnsConnectionReplaced, detail, at: origins[index].endpoint.authority), app: host.app)
    }

    private func say(_ report: PoolReport, _ origin: Origin) {
        let reporter = origin.host.reporter
        let app = origin.host.app
        switch report {
        case .credentialsRefused(let reason, _):
            reporter.raise(.token, .error, origin.client.refusal(reason), app: app)
        case .credentialsAccepted:
            reporter.clear(.token, saying: Fault(.apnsReachable, "the provider token is accepted again"), app: app)
        case .churnLimited:
            let fault = Fault(.apnsConnectionsLimited, at: origin.endpoint.authority)
            // Keep an earlier fault: failed attempts also use up the connection rate limit, and are then the real
            // cause.
            origin.connectFault = origin.connectFault ?? fault
            isUnpublished = true
            reporter.raise(.connection, .warning, fault, app: app)
        case .distrusted, .trusted, .replaced: break
        }
    }

    // MARK: Descriptors

    func read(_ readiness: Poller.Readiness) {
        guard let link = links[readiness.tag] else { return readOpening(readiness) }
        link.connection.ready(readable: readiness.readable, writable: readiness.writable, into: &link.events)
        if readiness.readable, link.isOpen { origins[link.id.route].pool.noteReceived(link.id.connection, now: now) }
        queueEvents(link)
        markForFlush(link)
    }

    /// Resets the connection if the lease has ended and it has unsent or undelivered requests. They cannot be removed
    /// from the TLS stream, and the kernel must not deliver them later. Call it right before writing.
    func holdBack(_ link: SendLink?) {
        guard let link, !senderTurn.mayWrite(app: origins[link.id.route].route.app, self),
            link.connection.hasUnsentRequests || link.connection.hasUndeliveredRequests
        else { return }
        origins[link.id.route].metrics.heldBack += 1
        link.isAsked = true
        link.connection.abandon(into: &link.events)
        queueEvents(link)
    }

    func dropUndelivered() {
        for link in links.values where link.isOpen { holdBack(link) }
    }

    /// Closes a connection gracefully, unless that would send requests without a lease.
    func end(_ link: SendLink) {
        holdBack(link)
        guard !link.connection.isClosed else { return }
        link.isAsked = true
        link.connection.close(into: &link.events)
        queueEvents(link)
    }

    /// Queues a connection for `settle` to handle its events, if it has any.
    func queueEvents(_ link: SendLink) {
        guard !link.events.isEmpty, !link.isPending else { return }
        link.isPending = true
        pending.append(link)
    }

    /// Queues a connection so that its pending bytes are written at the end of the turn.
    func markForFlush(_ link: SendLink) {
        guard !link.isDirty else { return }
        link.isDirty = true
        dirty.append(link)
    }

    func watch(_ link: SendLink) {
        guard !link.connection.isClosed, link.connection.wantsWrite != link.waitsForWrite else { return }
        link.waitsForWrite = link.connection.wantsWrite
        poller.change(link.connection.descriptor, tag: link.tag, writable: link.waitsForWrite)
    }

    // MARK: Events

    func handle(_ link: SendLink) {
        var events: [ClientEvent] = []
        swap(&events, &link.events)
        events.drain { handle($0, link, link.id.route) }
        if link.events.isEmpty { swap(&events, &link.events) }
    }

    private func handle(_ event: ClientEvent, _ link: SendLink, _ at: Int) {
        switch event {
        case .response(let response): answered(response, origins[at])
        case .streamFailed(let tag, let failure): failed(tag, failure, link)
        case .connected:
            link.isOpen = true
            origins[at].connectFault = nil
            isUnpublished = true
            markForFlush(link)
            // The peer's stream limit is not known yet. That is safe: the pool uses one stream until a response.
            origins[at].pool.opened(link.id.connection, limit: nil, now: now)
            guard !origins[at].route.isDoubtful else { return }
            let host = origins[at].host
            host.reporter.clear(
                .connection, saying: Fault(.apnsReachable, at: origins[at].endpoint.authority), app: host.app)
        case .peerLimit(let limit):
            origins[at].pool.peerLimit(link.id.connection, limit, now: now)
        case .pong: origins[at].pool.pong(link.id.connection, now: now)
        case .goAway(_, let code, let debugData): leave(code, debugData, link, at)
        case .closed(let fault): closed(fault, link, at)
        }
    }

    private func leave(_ code: ErrorCode, _ debugData: [UInt8], _ link: SendLink, _ at: Int) {
        let reason = ResponseBody.reason(in: debugData).reason.map { Reason($0) }
        if code != .noError || reason != nil, !origins[at].route.isDoubtful {
            let fault = Fault(.apnsGoAway, reason?.text ?? code.description, at: origins[at].endpoint.authority)
            let host = origins[at].host
            host.reporter.raise(.connection, .warning, fault, app: host.app)
        }
        origins[at].pool.goAway(link.id.connection, reason: reason, calm: code == .enhanceYourCalm, now: now)
    }

    private func closed(_ fault: Fault?, _ link: SendLink, _ at: Int) {
        poller.remove(link.connection.descriptor)
        isUnpublished = true
        links[link.tag] = nil
        origins[at].links.removeAll { $0 === link }
        let refused = fault?.code == .clientCertificateRefused
        let cause: CloseCause = link.isAsked ? .asked : refused ? .credentialsRefused : .transient
        sender.closed(link.id, cause, now: now)
    }
}
