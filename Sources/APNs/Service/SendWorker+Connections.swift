internal import Codes
internal import Delivery
internal import HTTP2
internal import Loops

/// Carries out the pools' effects on connections, and handles the connections' events.
extension SendWorker {
    /// Makes an app's origins: one for channels and proven tokens (two if broadcasts have their own host), and others
    /// that connect on demand for new tokens, doubtful tokens and stuck lanes.
    func addOrigins(_ context: AppContext) {
        let device = Outlet(app: context.index, broadcast: false)
        let broadcast = Outlet(app: context.index, broadcast: true)
        let apart = context.app.broadcastEndpoint != context.app.send
        addOrigin(context, context.app.send, apart ? [device] : [device, broadcast])
        if apart { addOrigin(context, context.app.broadcastEndpoint, [broadcast]) }
        for trust in [Outlet.Trust.new, .doubtful] where settings.provesTokens {
            addOrigin(context, context.app.send, [Outlet(app: context.index, broadcast: false, trust: trust)])
        }
        let stuck = [false, true].map { Outlet(app: context.index, broadcast: $0, trust: .stuck) }
        addOrigin(context, context.app.send, apart ? [stuck[0]] : stuck)
        if apart { addOrigin(context, context.app.broadcastEndpoint, [stuck[1]]) }
    }

    private func addOrigin(_ context: AppContext, _ endpoint: APNsEndpoint, _ outlets: [Outlet]) {
        let app = context.app
        var pool = PoolSettings()
        let share = app.connections / settings.loops + (loop.number < app.connections % settings.loops ? 1 : 0)
        pool.connectionsMax = max(1, share)
        pool.streamsMax = app.streamsPerConnection
        pool.connectTimeoutMilliseconds = settings.connectTimeoutMilliseconds
        pool.connectPatienceMilliseconds = settings.connectPatienceMilliseconds
        pool.pingAfterIdleMilliseconds = settings.pingAfterIdleMilliseconds
        pool.quietAfterMilliseconds = settings.quietAfterMilliseconds
        pool.pingAfterSilenceMilliseconds = settings.pingAfterSilenceMilliseconds
        pool.pongTimeoutMilliseconds = settings.pongTimeoutMilliseconds
        // A longer wait before a PING means that slower answers are expected, so scale lateness with it.
        pool.lateAfterMilliseconds = settings.pingAfterSilenceMilliseconds * 2 / 3
        pool.drainTimeoutMilliseconds = settings.requestTimeoutMilliseconds + 5000
        pool.churn = Budget(
            capacity: app.connectionBurst, refillMillitokensPerSecond: max(1, app.connectionsPerMinute * 1000 / 60))
        pool.narrow(for: outlets.first?.trust ?? .proven)
        origins.append(
            Origin(
                context: context, endpoint: endpoint, outlets: outlets,
                pool: ConnectionPool(settings: pool, seed: identifiers.nextHalves().0, now: now)))
    }

    func runPoolEffects(_ index: Int) {
        isUnpublished = true
        for effect in origins[index].pool.takeEffects() {
            switch effect {
            case .connect(let id): connect(index, id)
            case .close(let id, let reason): close(index, id, reason)
            case .ping(let id):
                guard let link = origins[index].link(id) else { continue }
                link.connection.ping()
                markForFlush(link)
            case .drain: break
            case .report(.replaced(let id, let sickness, let answer)): noteReplaced(index, id, sickness, answer)
            case .report(let report): say(report, origins[index])
            }
        }
    }

    private func close(_ index: Int, _ id: ConnectionID, _ reason: CloseReason) {
        guard !endOpening(index, id, reason), let link = origins[index].link(id) else { return }
        link.isSilenced = reason.isSilence
        end(link)
    }

    /// Reports the replacement of a sick connection, and makes the next one prefer another address.
    private func noteReplaced(_ index: Int, _ id: ConnectionID, _ sickness: Sickness, _ answer: String?) {
        // On a connection for stuck lanes, the request is to blame rather than the address.
        guard origins[index].trust != .stuck else { return }
        if let address = origins[index].link(id)?.address {
            resolver.memory.note(origins[index].endpoint) { $0.noteNotServing(address, now: now) }
        }
        let reason = sickness.text + (answer.map { " (\($0))" } ?? "")
        origins[index].lastReplaced = APNsStatistics.Replacement(
            connection: id.rawValue, reason: reason, atMilliseconds: now.wallMilliseconds)
        let context = origins[index].context
        let detail = "connection \(id.rawValue) for \(context.app.bundleID): \(reason)"
        context.reporter.tell(
            .warning, Fault(.apnsConnectionReplaced, detail, at: origins[index].endpoint.authority), app: context.index)
    }

    private func say(_ report: PoolReport, _ origin: Origin) {
        if case .churnLimited = report, origin.isDoubtful { return }
        let (reporter, app) = (origin.context.reporter, origin.context.index)
        switch report {
        case .credentialsRefused(let reason, _):
            reporter.raise(.token, .error, origin.context.refusal(.providerTokenRefused, reason), app: app)
        case .credentialsAccepted:
            reporter.clear(.token, saying: Fault(.apnsReachable, "the provider token is accepted again"), app: app)
        case .churnLimited:
            reporter.raise(
                .connection, .warning, Fault(.apnsConnectionsLimited, at: origin.endpoint.authority), app: app)
        case .distrusted, .trusted, .replaced: break
        }
    }

    // MARK: Descriptors

    func read(_ readiness: Poller.Readiness) {
        guard let link = links[readiness.tag] else { return readOpening(readiness) }
        link.connection.ready(readable: readiness.readable, writable: readiness.writable, into: &link.events)
        if readiness.readable, link.isOpen { origins[link.origin].pool.heard(link.id, now: now) }
        note(link)
        markForFlush(link)
    }

    /// The last lease check before writing. Without a lease, a connection with unsent or undelivered requests is reset:
    /// they cannot be removed from the TLS stream, and the kernel must not deliver them later.
    func holdBack(_ link: Link?) {
        guard let link, !loop.fence.isOpen,
            link.connection.hasUnsentRequests || link.connection.hasUndeliveredRequests
        else { return }
        origins[link.origin].figures.heldBack += 1
        link.isAsked = true
        link.connection.abandon(into: &link.events)
        note(link)
    }

    /// The lease is over: requests that have not arrived by now must not arrive after those of the next owner.
    func cutUndelivered() {
        for link in links.values where link.isOpen { holdBack(link) }
        settle()
    }

    /// Closes a connection gracefully, unless that would send requests without a lease.
    func end(_ link: Link) {
        holdBack(link)
        guard !link.connection.isClosed else { return }
        link.isAsked = true
        link.connection.close(into: &link.events)
        note(link)
    }

    /// Queues a link for `settle` if it has events.
    func note(_ link: Link) {
        guard !link.events.isEmpty, !link.isPending else { return }
        link.isPending = true
        pending.append(link)
    }

    /// Marks a link for the next flush.
    func markForFlush(_ link: Link) {
        guard !link.isDirty else { return }
        link.isDirty = true
        dirty.append(link)
    }

    func watch(_ link: Link) {
        guard !link.connection.isClosed, link.connection.wantsWrite != link.waitsForWrite else { return }
        link.waitsForWrite = link.connection.wantsWrite
        poller.change(link.connection.descriptor, tag: link.tag, writable: link.waitsForWrite)
    }

    // MARK: Events

    func handle(_ link: Link) {
        var events: [ClientEvent] = []
        swap(&events, &link.events)
        for event in events { handle(event, link, link.origin) }
        if link.events.isEmpty {
            events.removeAll(keepingCapacity: true)
            swap(&events, &link.events)
        }
    }

    private func handle(_ event: ClientEvent, _ link: Link, _ at: Int) {
        switch event {
        case .response(let response): answered(response, link, at)
        case .streamFailed(let tag, let failure): failed(tag, failure, link, at)
        case .connected:
            link.isOpen = true
            isUnpublished = true
            markForFlush(link)
            // Without SETTINGS there is no limit, but until the first answer there is one stream anyway.
            origins[at].pool.opened(link.id, limit: nil, now: now)
            guard !origins[at].isDoubtful else { return }
            let context = origins[at].context
            context.reporter.clear(
                .connection, saying: Fault(.apnsReachable, at: origins[at].endpoint.authority), app: context.index)
        case .peerLimit(let limit):
            origins[at].pool.peerLimit(link.id, limit, now: now)
        case .pong: origins[at].pool.pong(link.id, now: now)
        case .goAway(_, let code, let debugData): leave(code, debugData, link, at)
        case .closed(let fault): closed(fault, link, at)
        }
    }

    private func leave(_ code: ErrorCode, _ debugData: [UInt8], _ link: Link, _ at: Int) {
        let reason = AnswerBody.reason(in: debugData).reason.map { Reason($0) }
        if code != .noError || reason != nil, !origins[at].isDoubtful {
            let fault = Fault(.apnsGoAway, reason?.text ?? code.description, at: origins[at].endpoint.authority)
            let context = origins[at].context
            context.reporter.raise(.connection, .warning, fault, app: context.index)
        }
        origins[at].pool.goAway(link.id, reason: reason, calm: code == .enhanceYourCalm, now: now)
    }

    private func closed(_ fault: Fault?, _ link: Link, _ at: Int) {
        poller.remove(link.connection.descriptor)
        isUnpublished = true
        links[link.tag] = nil
        origins[at].links.removeAll { $0 === link }
        let refused = fault?.code == .clientCertificateRefused
        let cause: CloseCause = link.isAsked ? .asked : refused ? .credentialsRefused : .transient
        origins[at].pool.closed(link.id, cause, now: now)
    }
}
