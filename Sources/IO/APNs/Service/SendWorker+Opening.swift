internal import CarillonDelivery
internal import CarillonHTTP2
internal import Codes
internal import Loops

/// A connection that a pool wants and that is not ready yet.
struct PendingLink {
    let id: LinkID
    let opening: Opening
}

/// Opens the connections that pools request, and turns each into a `SendLink` or reports its failure.
extension SendWorker {
    func connect(_ id: LinkID) {
        lastTag += 1
        let tag = lastTag
        let host = origins[id.route].host
        let endpoint = origins[id.route].endpoint
        if let fault = host.setupFault {
            say(fault, origins[id.route])
            return sender.closed(id, .transient, now: now)
        }
        let isStuck = origins[id.route].route.trust == .stuck
        let opening = Opening(tag: tag, endpoint: endpoint, memory: resolver.memory, poller: poller) {
            address throws(Fault) in
            var options = ClientOptions()
            options.tunnel = endpoint.tunnel
            options.maxOpenStreams = host.streamsMax
            options.maxResponseBytes = 64 << 10
            options.maxSegmentBytes = isStuck ? Opening.leastSegmentBytes : Opening.segmentBytes
            return try ClientConnection(
                context: host.tls, serverName: host.serverName, address: address, options: options)
        }
        let commands = loop.commands
        guard resolver.resolve(endpoint, { commands.post(.resolved(opening: tag, $0)) }) else {
            return sender.closed(id, .transient, now: now)
        }
        openings[tag] = PendingLink(id: id, opening: opening)
    }

    func resolved(_ tag: UInt64, _ result: Result<[SocketAddress], Fault>) {
        guard let pending = openings[tag] else { return }
        switch result {
        case .success(let addresses):
            pending.opening.resolved(addresses, now)
            advance(tag, pending)
        case .failure(let fault): giveUp(tag, pending, fault)
        }
    }

    func advance(_ tag: UInt64, _ pending: PendingLink) {
        let mayOpenBeside = origins[pending.id.route].pool.mayTryBeside(now: now)
        guard let fault = pending.opening.advance(now, mayOpenBeside: mayOpenBeside) else { return }
        giveUp(tag, pending, fault)
    }

    private func giveUp(_ tag: UInt64, _ pending: PendingLink, _ fault: Fault) {
        openings[tag] = nil
        isUnpublished = true
        say(fault, origins[pending.id.route])
        let cause: CloseCause = fault.code == .clientCertificateRefused ? .credentialsRefused : .transient
        sender.closed(pending.id, cause, now: now)
    }

    private func say(_ fault: Fault, _ origin: Origin) {
        origin.connectFault = fault
        isUnpublished = true
        guard !origin.route.isDoubtful else { return }
        origin.host.reporter.raise(.connection, .warning, fault, app: origin.host.app)
    }

    func readOpening(_ readiness: Poller.Readiness) {
        let tag = Opening.tag(of: readiness.tag)
        guard let pending = openings[tag] else { return }
        guard let winner = pending.opening.ready(readiness, now) else { return advance(tag, pending) }
        openings[tag] = nil
        for _ in 0..<winner.spared { origins[pending.id.route].pool.spared(now: now) }
        let link = SendLink(
            tag: tag, id: pending.id, address: winner.address, connection: winner.connection,
            events: winner.events)
        origins[pending.id.route].links.append(link)
        links[tag] = link
        poller.change(link.connection.descriptor, tag: tag, writable: link.waitsForWrite)
        queueEvents(link)
        markForFlush(link)
    }

    /// Cancels a connection that is being opened; returns false if `id` is not being opened.
    func endOpening(_ id: LinkID, _ reason: CloseReason) -> Bool {
        guard let (tag, pending) = openings.first(where: { $0.value.id == id }) else {
            return false
        }
        openings[tag] = nil
        if reason == .connectTimeout {
            say(pending.opening.timeOut(now), origins[id.route])
        } else {
            pending.opening.end()
        }
        sender.closed(id, .asked, now: now)
        return true
    }
}
