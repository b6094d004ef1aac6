internal import CarillonAPNs
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonCoreTypes
internal import CarillonDelivery
internal import CarillonGateway
import CarillonOwner
internal import CarillonPipeline
import CarillonPrimitives
internal import Codes
internal import Loops
internal import Messaging
internal import Wire

/// The I/O of a real node's `Pipeline`: its sockets, the store and the sending threads, and the logs, histories and
/// health checks that watch a turn.
///
/// Threads: the core's.
final class NodeIO: PipelineIO {
    /// An admin's request to reload the configuration, or only to check it.
    typealias Reload = (origin: UInt64, isTrial: Bool)

    let producers: ProducerListener
    /// The core thread's end of the HTTP listeners; nil when the node has none.
    let web: HTTPBridge?
    let mesh: MeshTransport
    let store: StoreLink
    let senders: SenderLink
    let documents: Documents
    let notices: NoticeLog
    let eventLog: EventLogLink

    private let pipeline: Pipeline
    private let core: NodeCore
    private let handle: LoopHandle
    private let poll: LoopPoll
    private let webhooks: Webhooks
    private let history: EventHistory
    private let health: HealthMonitor
    private let audit: AuditLog
    private var refusals: RefusalLog
    private var readiness: Readiness
    private var credentials: CredentialPoll
    private var memory = MemoryMeter()
    private var reloads: [Reload] = []

    init(_ parts: borrowing CoreLoop.Parts, pipeline: Pipeline, reloader: Reloader, handle: LoopHandle) {
        let settings = parts.settings
        let log = parts.log
        let apns = parts.apns
        let startedAt = BootTime.now()
        let allowLists: [AllowList] = [parts.allowList, parts.identity?.nodes].compactMap { $0 }
        self.pipeline = pipeline
        self.handle = handle
        core = parts.core
        web = parts.web
        audit = parts.audit
        webhooks = parts.webhooks
        let hasProbes: Bool = settings.node(parts.nodeName)?.probes.isEmpty == false
        readiness = Readiness(name: parts.nodeName, waits: hasProbes && !settings.isClusterOfOne)
        credentials = CredentialPoll(parts, writer: handle.reloads)
        poll = LoopPoll(wakeup: parts.thread.wakeup, port: parts.port, mesh: parts.mesh)
        producers = ProducerListener(
            port: parts.port, web: web, allowList: parts.allowList, quotaTracker: parts.quotaTracker, core: core,
            log: log,
            startedAtMilliseconds: startedAt)
        mesh = MeshTransport(mesh: parts.mesh, members: parts.members, core: core, log: log, settings: settings)
        store = StoreLink(store: parts.store, commits: parts.mailboxes.commits, log: log, settings: settings.storage)
        senders = SenderLink(
            apns: apns, reports: parts.mailboxes.reports, tasks: handle.tasks, wakeup: parts.thread.wakeup)
        refusals = RefusalLog(log: log)
        eventLog = EventLogLink(parts, pipeline: pipeline, mesh: mesh)
        history = EventHistory(core: core, apns: apns)
        notices = NoticeLog(core: core, nodeName: parts.nodeName, log: log, settings: settings)
        health = HealthMonitor(
            core: core, reloader: reloader, producers: producers, mesh: mesh, store: parts.store, apns: apns,
            allowLists: allowLists, log: log, begunAnewAt: parts.hasBegunAnew ? startedAt : nil)
        let status = StatusDocument(
            core: core, reloader: reloader, poll: poll, producers: producers, mesh: mesh, store: store,
            senders: senders, pipeline: pipeline, history: history, health: health, webhooks: webhooks,
            eventLog: audit.eventLog, credentials: CredentialInventory(parts), log: log,
            startedAtMilliseconds: startedAt)
        let keys = KeysDocument(
            port: parts.port, quotaTracker: parts.quotaTracker, ownKey: parts.identity?.own, allowLists: allowLists)
        documents = Documents(
            core: core, reloader: reloader, history: history, status: status, keys: keys, fcm: apns.fcm, web: web)
    }

    func readClocks() -> Moment { Moment.now() }
    func readNanoseconds() -> Int64 { Clock.monotonicNanoseconds() }

    // MARK: Between turns

    /// Sleeps until there is input, for at most `milliseconds`.
    func wait(milliseconds: Int64, now: Moment) {
        let gathers: Int? = producers.gather(
            until: pipeline.gateway.batching.until, isServing: pipeline.gateway.stage == .serving, now: now)
        // The producers' socket is ignored while its requests are left unread, or it would end every wait at once.
        poll.wait(
            milliseconds: min(Int(min(milliseconds, producers.connectionPollPause)), gathers ?? .max),
            ignoresProducers: gathers != nil || !producers.acceptsRequests(now: now))
    }

    func prepareTurn(now: Moment) {
        memory.measure(for: core, now: now)
        for (request, peer) in credentials.check(now: now) { mesh.send(.forward(request), to: peer, now: now) }
        for (request, peer) in readiness.check(core, now: now) { mesh.send(.forward(request), to: peer, now: now) }
    }

    /// Looks after connections and health, once a turn's effects have left.
    func maintain(now: Moment) {
        store.follow(core.storedLevel)
        producers.watchConnections(now: now)
        mesh.maintain(&pipeline.gateway, now: now)
        watchHealth(now: now)
        history.sampleTraffic(now: now)
        eventLog.maintain(now: now)
    }

    /// Removes and returns the reloads that admins have asked for.
    func takeReloads() -> [Reload] { exchange(&reloads, with: []) }

    private func watchHealth(now: Moment) {
        guard health.isDue(now: now) else { return }
        audit.tellLeftOut(now: now.boot.milliseconds)
        store.followErasures(revision: core.owner.erasureRevision, now: now)
        web?.followErasures(revision: core.owner.erasureRevision)
        refusals.report(core.owner.counters, now: now)
        health.check(pipeline.gateway, now: now)
    }

    // MARK: Input

    func receiveControl(isRepeat: Bool, now: Moment) -> Bool {
        (isRepeat || poll.controlWaits) && mesh.takeControl(now: now)
    }

    func beginRequests(from listener: RequestSource, now: Moment) -> Bool {
        guard listener == .http else {
            return producers.beginBatch(isReadable: poll.producersWait, &pipeline.gateway, now: now)
        }
        guard let web else { return false }
        web.takeMail {
            // During a shutdown the APNs threads have been stopped on purpose, which must not fail the liveness probe.
            (
                isReady: readiness.hasCaughtUp && pipeline.gateway.isReady(core),
                isLive: pipeline.gateway.stage != .serving || senders.areLive(now: now)
            )
        } status: {
            // Probes need no authentication, so `ReportThrottle` bounds the cost of rendering the status. It never
            // refuses that document, so `?? []` is not reached.
            documents.document(DocumentQuery(sequence: 0), pipeline.gateway, asker: 0, now: now) ?? []
        }
        return producers.acceptsRequests(now: now) && web.hasRequests
    }

    func receiveRequests(from listener: RequestSource, atMost count: Int, now: Moment) -> ReadStep {
        if listener == .http, let web { return web.receive(&pipeline.gateway, core, now: now) }
        return producers.receive(atMost: count, &pipeline.gateway, now: now)
    }

    func endRequests(from listener: RequestSource, total: ReadStep, now: Moment) {
        if listener == .zeroMQ { producers.endBatch(total, &pipeline.gateway, now: now) }
    }

    var hasData: Bool { poll.dataWaits }

    func receiveData(atMost count: Int, now: Moment) -> ReadStep {
        mesh.takeData(atMost: count, now: now) { header, messages in
            for message in messages {
                if case .forwarded(let response) = message, response.request == Readiness.request {
                    readiness.handle(response, from: header.sender, generation: core.generation)
                } else if case .forwarded(let response) = message, response.request == PeerLogPoll.request {
                    eventLog.receive(response, from: header.sender)
                } else if case .forwarded(let response) = message, response.request == CredentialPoll.request {
                    credentials.receive(response, from: header.sender, now: now)
                } else {
                    pipeline.receive(message, header, now: now)
                }
            }
        }
    }

    func receiveResults(now: Moment) {
        store.takeCommits { core.handle($0, now: now) }
        senders.takeReports { batch in
            history.record(batch)
            pipeline.enqueue(batch)
        }
        senders.takeChannelResponses { core.handle($0, now: now) }
        senders.watchReach { core.handle($0, now: now) }
        eventLog.finishQueries()
    }

    func willEndTurn(now: Moment) {
        core.measureDemand(in: senders.budget, now: now)
        core.measureDemand(in: senders.fcm.budget, now: now)
    }

    // MARK: Output

    var longestQueue: Int { senders.longestQueue }
    func post(_ offers: [LaneOffer]) -> [LaneOffer] { senders.post(offers) }
    func withdraw(keyHandles: [UInt64]) -> Bool { senders.withdraw(keyHandles: keyHandles) }

    func send(_ message: DataMessage, to member: Member, now: Moment) { mesh.send(message, to: member, now: now) }
    func flush() -> [UInt64] { mesh.flush() }

    func perform(_ effect: NodeEffect, now: Moment) {
        switch effect {
        case .store(let batch, let writes, let isRetry):
            store.follow(core.storedLevel)
            store.write(batch, writes, isRetry: isRetry)
        case .offer(let item, _): history.noteOffer(item, now: now)
        case .manage(let intent, let app, let operation): senders.manage(intent, app, operation)
        case .reply(let origin, let reply): willReply(origin, reply, now: now)
        case .notice(.feedback(let feedback)): webhooks.send(feedback, apps: core.owner.settings.apps, now: now)
        case .notice(let notice):
            notices.emit(notice)
            if case .channelDeleted(let key, let cause) = notice { audit.eventLog.addDeletion(of: key, because: cause) }
        case .clusterNotice(let notice):
            notices.emit(notice)
            if case .bootstrapped = notice { health.noteFounding() }
        case .stage(let id, let stage): history.record(id, stage, now: now)
        case .sendControl(let message, let target): mesh.send(message, to: target, now: now)
        case .lease(let lease): senders.use(lease)
        case .drained: handle.didHandOff(hasLeft: core.hasLeft)
        case .directoryIsOld:
            notices.noteOutdatedDirectory()
            handle.requestRestart(keepsDirectory: false)
        case .runIsOver:
            notices.noteSuperseded()
            if !core.isDirectoryConfirmed { handle.didEndUnconfirmed() }
            handle.requestRestart(keepsDirectory: true)
        case .sendReplication, .withdraw, .receipt: break
        }
    }

    /// Records a reply. One that is a JSON document is rendered and sent here, so the gateway then drops the original.
    private func willReply(_ origin: UInt64, _ reply: Reply, now: Moment) {
        switch reply {
        case .lossAccepted(let stuck): pipeline.gateway.finish(origin, document: documents.document(of: stuck))
        case .memberRemoved(let name): pipeline.gateway.finish(origin, document: documents.document(ofRemoved: name))
        case .acknowledged(let ack): history.record(ack, now: now)
        // A call that has stored no event is answered with an earlier one, which has no hash.
        case .put(let response) where response.event.keyHash != 0: history.record(response.event, now: now)
        case .acknowledgedBoth(let channel, let activity):
            for ack in [channel, activity] { history.record(ack, now: now) }
        default: break
        }
        refusals.report(reply, now: now) { pipeline.gateway.user(of: origin) }
    }

    func perform(_ effect: GatewayEffect, now: Moment) {
        switch effect {
        case .response(let response, let connection): producers.send(response, to: connection.route)
        case .receipt(let response, let connection): producers.send(response, to: connection.route, isReceipt: true)
        case .served(let taken): history.noteServed(since: taken)
        case .step(let eventID, let key, let step): history.record(eventID, key, step, now: now)
        case .session(let who, let client, let refusal): audit.session(who, client: client, refusal: refusal)
        case .command(let command, let refusal): audit.command(command, refusal: refusal)
        case .refused(let subject, let nack, let user):
            audit.eventLog.add(nack, of: subject, by: user)
            refusals.report(nack, of: user, now: now)
        case .refusalOrdered(let subject, let nack, let user, let isSettled):
            audit.eventLog.order(nack, of: subject, by: user, isSettled: isSettled)
        case .overLimit(let user, let limit):
            producers.noteOverLimit(user, limit)
            refusals.report(limit, of: user, now: now)
        case .document(let query, let connection):
            let document = documents.document(query, pipeline.gateway, asker: connection.number, now: now)
            producers.send(.message(ReportThrottle.response(query, with: document)), to: connection.route)
        case .inspect(let query, let origin, let payloadApps):
            if let log = query.log { return eventLog.ask(log, origin: origin, now: now) }
            let document: [UInt8]? = documents.document(
                query, pipeline.gateway, asker: 0, payloadApps: payloadApps, now: now)
            guard let document else { return pipeline.gateway.refuse(origin, ReportThrottle.noTime) }
            pipeline.gateway.finish(origin, document: document)
        case .reload(let origin, let isTrial): reloads.append((origin, isTrial))
        case .decision(let word, let user): notices.emit(word, by: user)
        case .input, .send, .tell: break
        }
    }
}
