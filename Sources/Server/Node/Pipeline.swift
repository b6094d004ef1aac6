internal import APNs
internal import Activities
internal import Cluster
internal import Delivery
internal import Gateway
internal import Loops
internal import Wire

/// The core thread's loop, which takes events through the pipeline. Stages/ connects it with the pure targets that
/// decide: `Gateway` for Ingest and Route, `Cluster` for Replicate and Settle, `Delivery` for Admit and Dispatch.
extension CoreLoop {
    /// One turn of the core thread.
    func turn() {
        wait()
        let now = moment()
        gateway.noteTime(now)

        if controlWaits, takeControl(now: now) { carryOut(now: now) }  // others' pings, votes and leases come first
        if ingest(now: now) { lookAtControl() }  // Ingest and Route: the gateway gets messages
        takeWeb(now: now)  // the same for callers over HTTP
        watchConnections(now: now)
        if dataWaits { takeData(now: now) }  // Route and Replicate: what other nodes hand on, and their copies
        takeCommits(now: now)  // Replicate: what is durable may be acknowledged and released
        takeReports(now: now)  // Settle: what lanes report becomes outcomes
        takeChannelAnswers(now: now)
        watchReach(now: now)
        gateway.watch(core, now: now)
        core.endTurn(now: now)  // timers and leases; Admit: budgets release keys; the turn's batch is closed
        carryOut(now: now)  // Replicate, Dispatch, Settle: what the core wants done
        maintainMesh(now: now)
        watchHealth(now: now)
        sampleTraffic(now: now)
    }

    func carryOut(now: Moment) {
        carryOutGateway(now: now)  // Ingest and Route: what came in goes to the core or to another node
        core.takeEffects(into: &effects)
        for effect in effects {
            switch effect {
            case .store(let batch, let writes, let isRetry): write(batch, writes, isRetry: isRetry)  // Replicate
            case .offer(let item, let destinations):  // Dispatch
                noteOffer(item, now: now)
                released.add(item, destinations)
            case .manage(let intent, let app, let operation): manage(intent, app, operation)  // Dispatch
            case .reply(let origin, let reply): self.reply(origin, reply, now: now)  // Settle
            case .receipt(let receipt): gateway.tell(receipt, now: now)  // Settle
            case .notice(let notice): note(notice)
            case .clusterNotice(let notice): note(notice)
            case .stage(let id, let stage): note(id, stage, now: now)
            case .sendControl(let message, let target): send(message, to: target, now: now)
            case .sendReplication(let message, let member): send(.replication(message), to: member, now: now)
            case .lease(let lease): apns.lease(lease)  // Dispatch
            case .withdraw(let tickets): withdraw(tickets)  // Dispatch
            case .drained: endHandOver()
            case .directoryIsOld: giveUpDirectory()
            case .runIsOver: beginNextRun()
            }
        }
        if !effects.isEmpty { effects.removeAll(keepingCapacity: true) }
        withdraw([])
        dispatch()
        gateway.adjustCredit(waiting: core.owner.backlog)
        carryOutGateway(now: now)  // Settle: answers and receipts
        flushMesh()
    }
}
