internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes
internal import LiveActivity
internal import Loops

/// The single connection to a management host for the apps of one team and signing key. It is opened on demand and
/// closed after an idle minute.
///
/// ### Invariants
/// - Every job is completed exactly once. Until then it is in either `waiting` or `underWay`.
/// - A create that APNs may have carried out is not sent again, because that could make a second channel.
/// - A connection carries one request at a time until APNs has accepted its provider token, and all its requests are
///   signed with the same key.
///
/// Threads: one, the management loop.
final class ManagementSession {
    private enum Phase {
        case closed
        case opening
        case open
    }

    /// The most jobs that may be waiting or in flight; more are refused.
    static let jobsMax = 1000
    private static let attemptsMax = 3
    private static let idleMilliseconds: Int64 = 60_000
    private static let reconnectMilliseconds: Int64 = 1000
    /// The pause after a 429 without `retry-after`.
    private static let restMilliseconds: Int64 = 2_000

    /// The session's index in its `ManagementLoop`, which is also the poller tag of its socket.
    let number: UInt64
    let endpoint: APNsEndpoint
    private let contexts: [AppContext]
    private let settings: APNsSettings
    private let poller: Poller
    private let ask: (ManagementSession) -> Bool

    private var phase = Phase.closed
    private var connection: ClientConnection?
    /// Counts the connections of this session from 1, so that log and status can name one.
    private var connectionNumber: UInt64 = 0
    /// The address of the current connection.
    private var address: SocketAddress?
    /// The attempt to connect that is in progress; nil once it has succeeded or failed.
    private var opening: Opening?
    private let memory: AddressMemory
    private var waitsForWrite = false
    private var phaseSince: BootTime = .zero
    private var lastUse: BootTime = .zero
    private var retryAt: BootTime = .zero
    /// Whether APNs has accepted the provider token on this connection, which may then carry several requests at once.
    private var proven = false
    /// The token source used on this connection. APNs binds a connection to the first signing key that it sees.
    private var signer: ProviderTokenSource?
    private var trust = ManagementTrust()
    /// When the requests still open on a retiring connection are abandoned. Nil while the connection takes new
    /// requests.
    private var endsAt: BootTime?
    /// When the pause that APNs asked for ends.
    private var restsUntil = BootTime.distantPast
    /// The response that asked for the pause, as text for error messages.
    private var restReason = ""
    private var waiting: [ChannelJob] = []
    private var underWay: [UInt64: ChannelJob] = [:]
    private var tag: UInt64 = 0
    private var identifiers = RequestIdentifiers()
    private var events: [ClientEvent] = []

    /// Creates a session without a connection. `ask` starts a DNS lookup for it, and returns false if it cannot.
    init(
        number: UInt64, endpoint: APNsEndpoint, contexts: [AppContext], settings: APNsSettings, poller: Poller,
        memory: AddressMemory, ask: @escaping (ManagementSession) -> Bool
    ) {
        self.number = number
        self.endpoint = endpoint
        self.contexts = contexts
        self.settings = settings
        self.poller = poller
        self.memory = memory
        self.ask = ask
    }

    var isIdle: Bool { waiting.isEmpty && underWay.isEmpty }

    /// Queues a job, or fails it at once if there are too many.
    func add(_ job: ChannelJob) {
        guard waiting.count + underWay.count < Self.jobsMax else { return job.fail(Fault(.apnsManagementFull)) }
        var job = job
        job.identifier = RequestIdentifiers.text(identifiers.nextHalves())
        waiting.append(job)
    }

    /// Times out jobs, opens or checks the connection, and sends waiting jobs. Call it at the end of each turn.
    func advance(_ now: Moment) {
        expire(now)
        switch phase {
        case .closed: if !waiting.isEmpty, now.boot >= retryAt { open(now) }
        case .opening:
            if now.boot - phaseSince <= settings.connectTimeoutMilliseconds {
                carryOn(now)
            } else {
                lose(opening?.timeOut(now) ?? endpoint.connectTimeout, now)
            }
        case .open:
            watch(now)
            submit(now)
            if isIdle, now.boot - lastUse > Self.idleMilliseconds { retire(now) }
        }
        flush(now)
    }

    /// The next time at which something is due.
    var nextDeadline: BootTime? {
        var next = (waiting.map(\.deadlineMilliseconds) + underWay.values.map(\.dueMilliseconds)).min()
        func consider(_ time: BootTime) { next = min(next ?? time, time) }
        switch phase {
        case .closed: if !waiting.isEmpty { consider(retryAt) }
        case .opening:
            consider(phaseSince + settings.connectTimeoutMilliseconds + 1)
            if let due = opening?.nextDeadline { consider(due) }
        case .open:
            if let endsAt { consider(endsAt) }
            consider(isIdle ? lastUse + Self.idleMilliseconds + 1 : trust.nextDeadline)
        }
        return next
    }

    // MARK: Giving up

    /// Pings a silent connection, and aborts one that is dead or takes too long to drain.
    private func watch(_ now: Moment) {
        let boot = now.boot
        if let endsAt, boot >= endsAt { return cut(now) }
        guard !isIdle else { return }
        if trust.isDead(boot) {
            retryAt = trust.mayReplaceAt(boot)
            replace("a PING timed out", now)
            cut(now)
        } else if trust.wantsPing(boot) {
            trust.asked(boot)
            connection?.ping()
        }
    }

    /// Replaces the connection after a request was not served, since a new one may work. Does nothing while
    /// replacements are backing off.
    private func distrust(_ reason: String, _ now: Moment) {
        let boot = now.boot
        guard phase == .open, endsAt == nil, trust.mayReplaceAt(boot) <= boot else { return }
        replace(reason, now)
        if let address { memory.update(endpoint) { $0.noteNotServing(address, now: now) } }
        retire(now)
    }

    /// Stops sending on the connection, and gives its open requests a moment to be answered before it is aborted.
    private func retire(_ now: Moment) {
        guard endsAt == nil else { return }
        endsAt = now.boot + (underWay.isEmpty ? 0 : ManagementTrust.silenceMilliseconds)
        connection?.shutdown()
    }

    private func replace(_ reason: String, _ now: Moment) {
        trust.gaveUp(now.boot)
        let replacement = ProviderStatistics.Replacement(
            connection: connectionNumber, reason: reason, atMilliseconds: now.wall)
        for context in contexts { context.management.record(replacement) }
        let detail = "management connection \(connectionNumber): \(reason)"
        let fault = Fault(.apnsConnectionReplaced, detail, at: endpoint.authority)
        contexts[0].reporter.raise(.management, .warning, fault, app: contexts[0].index)
    }

    /// Aborts the connection without sending anything more.
    private func cut(_ now: Moment) {
        connection?.abandon(into: &events)
        handle(now)
    }

    /// Fails all jobs with `apnsStopped`, and closes the connection.
    func stop(_ now: Moment) {
        for job in waiting + underWay.values { job.fail(Fault(.apnsStopped)) }
        waiting = []
        underWay = [:]
        connection?.close(into: &events)
        handle(now)
    }

    // MARK: Connecting

    private func open(_ now: Moment) {
        enter(.opening, now)
        proven = false
        signer = nil
        let context = contexts[0]
        let endpoint = endpoint
        opening = Opening(tag: number, endpoint: endpoint, memory: memory, poller: poller) {
            address throws(Fault) in
            var options = ClientOptions()
            options.tunnel = endpoint.tunnel
            options.maxSegmentBytes = Opening.segmentBytes
            return try ClientConnection(
                context: context.tls, serverName: context.serverName(endpoint), address: address, options: options)
        }
        guard !ask(self) else { return }
        let reason = "cannot start a DNS lookup: the queue is full, or the process is out of descriptors or threads"
        lose(Fault(.apnsUnreachable, reason, at: endpoint.authority), now)
    }

    /// Handles the result of the DNS lookup.
    func resolved(_ result: Result<[SocketAddress], Fault>, _ now: Moment) {
        guard let opening, !opening.isResolved else { return }
        switch result {
        case .success(let addresses):
            opening.resolved(addresses, now)
            enter(.opening, now)
            carryOn(now)
        case .failure(let fault): lose(fault, now)
        }
    }

    private func carryOn(_ now: Moment) {
        if let fault = opening?.advance(now, mayOpenBeside: true) { lose(fault, now) }
    }

    /// Handles readiness of one of the session's sockets: continues connecting, or reads and writes.
    func ready(_ readiness: Poller.Readiness, _ now: Moment) {
        if let opening {
            guard let winner = opening.ready(readiness, now) else { return carryOn(now) }
            self.opening = nil
            connection = winner.connection
            connectionNumber += 1
            address = winner.address
            waitsForWrite = true
            poller.change(winner.connection.descriptor, tag: number, writable: true)
            events += winner.events
        } else {
            connection?.ready(readable: readiness.readable, writable: readiness.writable, into: &events)
        }
        handle(now)
    }

    private func flush(_ now: Moment) {
        connection?.flush(into: &events)
        handle(now)
        guard let connection, connection.wantsWrite != waitsForWrite else { return }
        waitsForWrite = connection.wantsWrite
        poller.change(connection.descriptor, tag: number, writable: waitsForWrite)
    }

    private func enter(_ phase: Phase, _ now: Moment) {
        self.phase = phase
        phaseSince = now.boot
        lastUse = now.boot
    }

    /// Handles a failure to connect: fails all waiting jobs at once instead of letting them time out.
    private func lose(_ fault: Fault, _ now: Moment) {
        drop()
        retryAt = now.boot + Self.reconnectMilliseconds
        contexts[0].reporter.raise(.management, .warning, fault, app: contexts[0].index)
        for job in waiting { job.fail(fault) }
        waiting = []
    }

    private func drop() {
        opening?.end()
        opening = nil
        if let connection {
            poller.remove(connection.descriptor)
            if !connection.isClosed {
                var rest: [ClientEvent] = []
                connection.close(into: &rest)
                events += rest.filter { if case .closed = $0 { false } else { true } }
            }
        }
        connection = nil
        endsAt = nil
        phase = .closed
    }

    // MARK: Requests

    private func submit(_ now: Moment) {
        guard let connection else { return }
        if now.boot < restsUntil {
            for job in waiting { job.fail(Fault(.apnsBusy, restReason, at: endpoint.authority)) }
            waiting = []
        }
        // A silent connection must answer a PING first, because a create whose response is lost may leak a channel.
        while trust.isAwake(now.boot), let job = waiting.first, connection.canSubmit,
            proven || underWay.isEmpty
        {
            let tokens = context(of: job).tokens
            // The app's signing key was replaced, so the job needs a new connection.
            if let signer, signer !== tokens { return retire(now) }
            guard case .token(let token) = tokens.current(now) else {
                waiting.removeFirst()
                job.fail(Fault(.providerTokenRefused, "the token cannot be renewed yet", at: endpoint.authority))
                continue
            }
            waiting.removeFirst()
            guard send(job, token, connection, now) else { return retire(now) }
            signer = tokens
        }
    }

    /// Submits the job's request. If the connection does not take it, puts the job back in `waiting` and returns false.
    private func send(_ job: ChannelJob, _ token: ProviderToken, _ connection: ClientConnection, _ now: Moment) -> Bool
    {
        var job = job
        job.attempts += 1
        job.tokenSerial = token.serial
        job.respondByMilliseconds = now.boot + settings.requestTimeoutMilliseconds
        let requests = ManagementRequests(app: context(of: job).app, token: token)
        tag += 1
        let isTaken = connection.submit(requests.request(job.request, identifier: job.identifier), tag: tag)
        if isTaken { underWay[tag] = job } else { waiting.insert(job, at: 0) }
        return isTaken
    }

    private func place(of job: ChannelJob) -> Int { contexts.firstIndex { $0.index == job.app } ?? 0 }
    private func context(of job: ChannelJob) -> AppContext { contexts[place(of: job)] }

    private func expire(_ now: Moment) {
        let overdue = { (job: ChannelJob) in job.deadlineMilliseconds <= now.boot }
        for job in waiting where overdue(job) { job.fail(Fault(.apnsTimeout, at: endpoint.authority)) }
        waiting.removeAll(where: overdue)
        for (tag, job) in underWay where job.dueMilliseconds <= now.boot {
            underWay[tag] = nil
            connection?.cancel(tag: tag)
            job.fail(Fault(job.isIdempotent ? .apnsTimeout : .apnsAnswerLost, "timeout", at: endpoint.authority))
            distrust("a request timed out", now)
        }
    }

    // MARK: Events

    private func handle(_ now: Moment) {
        while !events.isEmpty {
            let batch = events
            events = []
            for event in batch { handle(event, now) }
        }
    }

    private func handle(_ event: ClientEvent, _ now: Moment) {
        switch event {
        case .connected:
            enter(.open, now)
            trust.noteReceived(now.boot)
            contexts[0].reporter.clear(
                .management, saying: Fault(.apnsReachable, at: endpoint.authority), app: contexts[0].index)
            submit(now)
        case .response(let response): answered(response, now)
        case .streamFailed(let tag, let failure): failed(tag, failure, now)
        case .closed(let fault): closed(fault, now)
        case .pong: trust.noteReceived(now.boot)
        case .goAway: retire(now)
        case .peerLimit: break
        }
    }

    private func answered(_ response: ClientResponse, _ now: Moment) {
        lastUse = now.boot
        trust.noteReceived(now.boot)
        guard let job = underWay.removeValue(forKey: response.tag) else { return }
        let context = context(of: job)
        if let date = response.headers["date"] {
            context.reporter.observe(date: date, wallMilliseconds: now.wall)
        }
        let verdict = ResponseClassifier.classify(job.kind, ResponseReader.read(response))
        context.judge(verdict, tokenSerial: job.tokenSerial, now)
        if verdict.provesCredentials {
            proven = true
            context.tokens.accepted(serial: job.tokenSerial)
        }
        if verdict.closesConnection { retire(now) }
        if verdict.isAccepted {
            job.completion.resume(returning: job.read(response, place: endpoint.authority))
        } else if verdict.reaction == .channelGone, case .read = job.operation {
            job.succeed(.missing)
        } else if response.status == 404, job.kind == .readChannel {
            var job = job
            job.isConfirmingAbsence = true
            waiting.insert(job, at: 0)
        } else if verdict.pace == .immediately || verdict.reaction == .reconnect, job.attempts < Self.attemptsMax {
            waiting.insert(job, at: 0)
        } else {
            later(job, verdict, context, now)
        }
    }

    /// Handles an error response. After throttling, the job fails and the session pauses. After a server error, the job
    /// is retried on a new connection unless that could create a second channel. Any other error fails the job.
    private func later(_ job: ChannelJob, _ verdict: Verdict, _ context: AppContext, _ now: Moment) {
        if case .later(let wait) = verdict.reaction {
            if verdict.pace == .throttled || wait != nil {
                let end = now.boot + (wait ?? Self.restMilliseconds)
                // The response to another request must not shorten a pause that has begun.
                if end > restsUntil {
                    restsUntil = end
                    restReason = "APNs requested a backoff: \(verdict.response.text(now: now))"
                }
            } else {
                distrust("APNs responded \(verdict.response.text)", now)
                let again = job.attempts < Self.attemptsMax && !job.mayHaveMadeChannel(despite: verdict.response)
                if endsAt != nil, again { return waiting.insert(job, at: 0) }
            }
        }
        job.fail(job.refusal(verdict, context))
    }

    private func failed(_ tag: UInt64, _ failure: StreamFailure, _ now: Moment) {
        guard let job = underWay.removeValue(forKey: tag) else { return }
        if connection?.isClosed == false { distrust("it refused a request", now) }
        let again = job.attempts < Self.attemptsMax
        switch failure {
        case .unprocessed where again: waiting.insert(job, at: 0)
        case .unknown where again && job.isIdempotent: waiting.insert(job, at: 0)
        case .unprocessed: job.fail(Fault(.apnsBusy, "refused \(job.attempts) times", at: endpoint.authority))
        case .unknown(let code): job.fail(Fault(.apnsAnswerLost, code.description, at: endpoint.authority))
        case .responseTooLarge: job.fail(Fault(.apnsAnswerUnreadable, "too large", at: endpoint.authority))
        }
    }

    private func closed(_ fault: Fault?, _ now: Moment) {
        let wasOpen = phase == .open
        drop()
        // A connection that carried no request has used up no job's attempts, so only this delay prevents a tight loop
        // of reconnects.
        if signer == nil { retryAt = max(retryAt, now.boot + Self.reconnectMilliseconds) }
        if !wasOpen { lose(fault ?? Fault(.apnsUnreachable, at: endpoint.authority), now) }
    }
}
