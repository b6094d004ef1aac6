internal import CarillonAPNs
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonCoreTypes
internal import CarillonGateway
import CarillonOwner
import CarillonPrimitives
internal import Codes
internal import Loops
internal import Messaging
internal import Wire

/// One turn of the core thread, which takes events through the pipeline. The loop's parts do the I/O for the pure
/// modules that decide. The comments name the pipeline's stages, which are the cases of `Stage`.
extension CoreLoop {
    /// Waits for input, passes it to the gateway and the core, and carries out their effects.
    func turn() {
        wait()
        let now = Moment.now()
        gateway.noteTime(now)
        memory.measure(for: core, now: now)

        if poll.controlWaits { takeControl(now: now) }  // Peers' pings, votes and leases come first.
        if ingest(now: now) { takeControl(now: Moment.now()) }  // Ingest and Route: requests over ZeroMQ
        takeWeb(now: now)  // Ingest and Route: requests over HTTP
        producers.watchConnections(now: now)
        if poll.dataWaits { takeData(now: now) }  // Route and Replicate: forwarded requests and replicated rows
        store.takeCommits { core.handle($0, now: now) }  // Replicate: commits allow acks and offers to leave
        takeReports(now: now)  // Settle: the lanes' reports become outcomes
        dispatcher.takeChannelResponses { core.handle($0, now: now) }
        dispatcher.watchReach { core.handle($0, now: now) }
        gateway.watch(core, now: now)
        carryOutGateway(now: now)  // Route: the phones' requests that have been gathered
        for (request, peer) in readiness.check(core, now: now) { mesh.send(.forward(request), to: peer, now: now) }
        core.measureDemand(in: dispatcher.budget, now: now)
        core.measureDemand(in: dispatcher.fcm.budget, now: now)
        core.endTurn(now: now)  // timers and leases; Admit: budgets release keys; the turn's batch is closed
        carryOut(now: now)  // Replicate, Dispatch, Settle: the core's effects
        mesh.maintain(&gateway, now: now)
        watchHealth(now: now)
        history.sampleTraffic(now: now)
        pacer.rest(after: now, gateway.counters, core) { hasWorkLeft(now: now) }
    }

    private func hasWorkLeft(now: Moment) -> Bool {
        dispatcher.hasOffers || web?.hasRequests == true || core.nextDeadline ?? .max <= now.bootMilliseconds
    }

    // MARK: Input

    /// Handles control messages and sends the responses. This also runs between large pieces of work, so that pings do
    /// not wait behind them.
    private func takeControl(now: Moment) {
        if mesh.takeControl(now: now) { carryOut(now: now) }
    }

    /// Passes requests from the producers' socket to the gateway. Returns true if there were so many that control
    /// messages from other nodes should be handled again now.
    private func ingest(now: Moment) -> Bool {
        guard var batch = producers.beginBatch(isReadable: poll.producersWait, &gateway, now: now) else { return false }
        while producers.receive(&batch, &gateway, now: now) { carryOutGateway(now: now) }
        return producers.endBatch(batch, &gateway, now: now)
    }

    /// Handles HTTP requests and probes. If requests remain, the next turn starts at once.
    private func takeWeb(now: Moment) {
        guard let web else { return }
        web.takeMail {
            // During a shutdown the APNs threads have been stopped on purpose, which must not fail the liveness probe.
            (
                isReady: readiness.hasCaughtUp && gateway.isReady(core),
                isLive: gateway.stage != .serving || dispatcher.sendersAreLive(now: now)
            )
        } status: {
            // Probes need no authentication, so `DocumentShelf` bounds the cost of rendering the status. It never
            // refuses that document, so `?? []` is not reached.
            documents.document(DocumentQuery(sequence: 0), gateway, asker: 0, now: now) ?? []
        }
        guard producers.acceptsRequests(now: now), web.hasRequests else { return }
        var budget = IngestBudget()
        while web.receive(&budget, &gateway, core, now: now) { carryOutGateway(now: now) }
        if web.hasRequests { handle.thread.wakeup.signal() }
    }

    /// Handles replication messages and forwarded requests from other nodes, as many as `MeshBudget` allows in a turn.
    private func takeData(now: Moment) {
        var budget = MeshBudget(forwardsTaken: gateway.counters.forwardsTaken)
        while budget.hasRoom(forwardsTaken: gateway.counters.forwardsTaken) {
            let hasMore = mesh.takeData(&budget, now: now) { header, messages in
                for message in messages {
                    switch message {
                    case .replication(let replication):
                        core.handle(.replication(replication, header), now: now)
                    case .forward(let forward): gateway.take(forward, header, core, now: now)
                    case .forwarded(let response) where response.request == Readiness.request:
                        readiness.take(response, from: header.sender, generation: core.generation)
                    case .forwarded(let response): gateway.take(response, header, core, now: now)
                    }
                }
                carryOutGateway(now: now)
            }
            guard hasMore else { return }
            takeControl(now: Moment.now())
        }
    }

    private func takeReports(now: Moment) {
        dispatcher.takeReports { batch in
            history.note(batch)
            core.handle(.report(batch), now: now)
        }
    }

    private func watchHealth(now: Moment) {
        guard health.isDue(now: now) else { return }
        audit.tellLeftOut(now: now.bootMilliseconds)
        store.followErasures(revision: core.owner.erasureRevision, now: now)
        web?.followErasures(revision: core.owner.erasureRevision)
        refusals.note(core.owner.counters, now: now)
        health.check(gateway, now: now)
    }

    // MARK: Effects of the core

    private func carryOut(now: Moment) {
        store.follow(core.featureLevel)
        carryOutGateway(now: now)  // Ingest and Route: requests go to the core or to another node
        var taken: [NodeEffect] = exchange(&effects, with: [])
        core.takeEffects(into: &taken)
        taken.drain { effect in
            switch effect {
            case .store(let batch, let writes, let isRetry): store.write(batch, writes, isRetry: isRetry)  // Replicate
            case .offer(let item, let destinations):  // Dispatch
                history.noteOffer(item, now: now)
                dispatcher.add(item, destinations)
            case .manage(let intent, let app, let operation): dispatcher.manage(intent, app, operation)  // Dispatch
            case .reply(let origin, let reply): self.reply(origin, reply, now: now)  // Settle
            case .receipt(let receipt): gateway.tell(receipt, now: now)  // Settle
            case .notice(.feedback(let feedback)): webhooks.send(feedback, apps: core.owner.settings.apps, now: now)
            case .notice(let notice): notices.note(notice)
            case .clusterNotice(let notice):
                notices.note(notice)
                if case .bootstrapped = notice { health.noteFounding() }
            case .stage(let id, let stage): history.note(id, stage, now: now)
            case .sendControl(let message, let target): mesh.send(message, to: target, now: now)
            case .sendReplication(let message, let member): mesh.send(.replication(message), to: member, now: now)
            case .lease(let lease): dispatcher.use(lease)  // Dispatch
            case .withdraw(let tickets): dispatcher.withdraw(tickets)  // Dispatch
            case .drained: handle.didHandOff(hasLeft: core.hasLeft)
            case .directoryIsOld:
                notices.noteOutdatedDirectory()
                handle.requestRestart(keepsDirectory: false)
            case .runIsOver:
                notices.noteSuperseded()
                if !core.isDirectoryConfirmed { handle.didEndUnconfirmed() }
                handle.requestRestart(keepsDirectory: true)
            }
        }
        effects = taken
        dispatcher.withdraw([])
        dispatcher.dispatch(hadBacklog: core.lanesAreFull, inShortTurns: core.owner.needsShortTurns)
        (core.lanesAreFull, core.owner.lanesAreBehind) = (dispatcher.hasBacklog, dispatcher.isBehind)
        gateway.adjustCredit(waiting: core.owner.backlog)
        carryOutGateway(now: now)  // Settle: responses and receipts
        mesh.flush(&gateway)
    }

    /// Responds to a request. Replies that are JSON documents are rendered here.
    private func reply(_ origin: UInt64, _ reply: Reply, now: Moment) {
        switch reply {
        case .lossAccepted(let stuck): return gateway.finish(origin, document: documents.document(of: stuck))
        case .memberRemoved(let name): return gateway.finish(origin, document: documents.document(ofRemoved: name))
        case .acknowledged(let ack): history.note(ack, now: now)
        case .acknowledgedBoth(let channel, let activity):
            for ack in [channel, activity] { history.note(ack, now: now) }
        default: break
        }
        refusals.note(reply, now: now) { gateway.user(of: origin) }
        gateway.reply(origin, reply)
    }

    // MARK: Effects of the gateway

    /// Carries out the gateway's pending effects.
    func carryOutGateway(now: Moment) {
        var taken: [GatewayEffect] = exchange(&gatewayEffects, with: [])
        gateway.takeEffects(into: &taken)
        taken.drain { carryOut($0, now: now) }
        gatewayEffects = taken
    }

    private func carryOut(_ effect: GatewayEffect, now: Moment) {
        switch effect {
        case .response(let response, let connection): producers.send(response.frames, to: connection.route)
        case .receipt(let response, let connection): producers.sendReceipt(response.frames, to: connection.route)
        case .input(let input): core.handle(input, now: now)
        case .send(let message, let member): mesh.send(message, to: member, now: now)
        case .tell(let response, let call):
            guard let member = core.member(of: call) else { return }
            mesh.send(.forwarded(response), to: member, now: now)
        case .served(let taken): history.noteServed(since: taken)
        case .step(let eventID, let key, let step): history.note(eventID, key, step, now: now)
        case .session(let who, let client, let refusal): audit.session(who, client: client, refusal: refusal)
        case .command(let command, let refusal): audit.command(command, refusal: refusal)
        case .overLimit(let user, let limit):
            producers.noteOverLimit(user, limit)
            refusals.note(limit, of: user, now: now)
        case .document(let query, let connection):
            let document = documents.document(query, gateway, asker: connection.number, now: now)
            producers.send(DocumentShelf.response(query, with: document).frames(), to: connection.route)
        case .look(let query, let origin, let showsPayloads):
            if let document = documents.document(query, gateway, asker: 0, showsPayloads: showsPayloads, now: now) {
                gateway.finish(origin, document: document)
            } else {
                gateway.refuse(origin, DocumentShelf.noTime)
            }
        case .reload(let origin, let isTrial): reload(for: origin, isTrial: isTrial)
        case .decision(let word, let user): notices.note(word, by: user)
        }
    }
}
