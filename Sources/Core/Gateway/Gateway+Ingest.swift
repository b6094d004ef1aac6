import CarillonActivityTypes
package import CarillonCluster
import CarillonCoreTypes
import CarillonOwner
package import CarillonPrimitives
import Codes
package import LiveActivity
package import Wire

/// The ingest step: finds the caller's session, checks rights and limits, and lints events. Each message is then
/// refused, answered or routed.
extension Gateway {
    private static let capabilities: [String] = [
        "receipts", "tokens", "channels", "batch", "starts", Audience.capability, "devices",
        Publish.timelineCapability, Publish.replaceCapability, ProducerProtocol.packedCapability, PutCall.capability,
        ProducerProtocol.joinedCapability,
    ]

    /// Handles a connection's message or its decoding error.
    ///
    /// `who` is called only for a `hello` or a connection without a session. If it returns nil, the message is dropped.
    /// A listener that queues messages passes the time of arrival as `since`.
    package mutating func receive(
        _ message: Result<ProducerMessage, WireFault>, from connection: Connection, core: NodeCore,
        since: BootTime? = nil, now: Moment, who: () -> Principal?
    ) {
        counters.messages += 1
        arrivedAt = since ?? now.boot
        defer { handled = nil }
        if connection.isLockstep, !admitLockstep(message, from: connection, now: now, who: who) { return }
        guard let session = sessions.session(of: connection.number) else {
            return meet(message, connection, now: now, who: who)
        }
        beginHandling(message, of: session.user)
        let isWithinRate = session.allowance.charge(now: now.boot)
        switch message {
        case .failure(let fault): refuse(undecodable: fault, isWithinRate, session.user, connection)
        case .success(let request) where !isWithinRate: refuseForRate(request.sequence, session.user, connection)
        case .success(let request) where session.bye != nil:
            respond(
                .nack(Nack(.overloaded, sequence: request.sequence, detail: "The session is closing after `bye`")),
                to: connection)
        case .success(.hello): meet(message, connection, isCounted: true, now: now, who: who)
        case .success(let request) where mayBeOutdated(session, now: now) && request.traits.dependsOnOrder:
            respond(.nack(refusal(ofOutdated: request.sequence, session)), to: connection)
        case .success(let request):
            guard confirmRole(session, now: now) else {
                return respond(.nack(Nack(.notAllowed, sequence: request.sequence)), to: connection)
            }
            if let nack = refusal(ofWaiting: request, since: arrivedAt, core, now: now) {
                return respond(.nack(nack), to: connection)
            }
            handleRequest(request, from: session, core, now: now)
        }
    }

    /// Whether the session's request may have been queued while this node was paused. Its caller may since have sent
    /// newer state through another node (see `noteTime`).
    private func mayBeOutdated(_ session: Session, now: Moment) -> Bool {
        session.sendsHello ? session.mustGreet : now.boot < staleRequestsUntil
    }

    private func refusal(ofOutdated sequence: Int64, _ session: Session) -> Nack {
        guard !session.sendsHello else { return Nack(.helloRequired, sequence: sequence) }
        return Self.outdated(sequence, because: "The node was paused")
    }

    /// Handles a message from a connection without a session, or a repeated `hello`.
    private mutating func meet(
        _ message: Result<ProducerMessage, WireFault>, _ connection: Connection, isCounted: Bool = false, now: Moment,
        who: () -> Principal?
    ) {
        guard let principal = who() else { return }
        beginHandling(message, of: principal.user)
        let isWithinRate = isCounted || allowance(of: principal.user).charge(now: now.boot)
        switch message {
        case .failure(let fault): refuse(undecodable: fault, isWithinRate, principal.user, connection)
        case .success(let request) where !isWithinRate: refuseForRate(request.sequence, principal.user, connection)
        case .success(.hello(let hello)):
            if let session = open(hello, connection, principal, now: now) { welcome(session, hello) }
        case .success(let request): respond(.nack(Nack(.helloRequired, sequence: request.sequence)), to: connection)
        }
    }

    /// Opens a session, or updates its role and address, for a listener that authenticates every request and has no
    /// `hello`. If the session table is full, refuses the request and returns false.
    package mutating func greet(
        _ principal: Principal, on connection: Connection, client: String, sequence: Int64, now: Moment
    ) -> Bool {
        if let session = sessions.session(of: connection.number) {
            session.address = principal.address
            session.role = principal.role
            return true
        }
        // These callers are never told their credit (how many events may await an ack), so grant the maximum. Their
        // listener limits their requests.
        let session = Session(
            principal, connection: connection, allowance: allowance(of: principal.user),
            credit: NodeCredit(credit: ProducerProtocol.creditMax), heardAtMilliseconds: now.boot)
        session.isGreetedByListener = true
        let isOpen = sessions.open(session, now: now.boot)
        effects.append(.session(session.who, client: client, refusal: isOpen ? nil : .overloaded))
        if !isOpen { respond(.nack(noPlace(sequence)), to: connection) }
        return isOpen
    }

    private func noPlace(_ sequence: Int64) -> Nack {
        Nack(
            .overloaded, sequence: sequence,
            detail: "The node has reached `limits.producers` = \(sessions.capacity) sessions",
            retryMilliseconds: 5000)
    }

    /// Refuses a message that could not be decoded. One with a `seq` gets a response even above the rate limit, because
    /// its producer counts it as unanswered until then.
    private mutating func refuse(
        undecodable fault: WireFault, _ isWithinRate: Bool, _ user: String, _ connection: Connection
    ) {
        counters.undecodable += 1
        guard !isWithinRate, !connection.isLockstep else { return respond(.nack(Nack(fault)), to: connection) }
        if let sequence = fault.sequence { refuseForRate(sequence, user, connection) }
    }

    private mutating func refuseForRate(_ sequence: Int64, _ user: String, _ connection: Connection) {
        effects.append(.overLimit(user: user, .requestsPerSecond))
        let detail = CallerLimit.requestsPerSecond.reached(by: user, value: settings.limits(of: user).requestsPerSecond)
        let nack = Nack(
            .producerLimit, sequence: sequence, detail: detail, field: "requests_per_second", retryMilliseconds: 1000)
        respond(.nack(nack), to: connection)
    }

    /// Returns the refusal for a caller that exceeded `Allowance.commandsPerSecond` audited commands, and emits
    /// `overLimit`.
    mutating func noteTooManyCommands(_ sequence: Int64, _ user: String) -> Nack {
        effects.append(.overLimit(user: user, .commands))
        let detail = "\(user) has reached the fixed limit of \(Allowance.commandsPerSecond) audited commands per second"
        return Nack(.producerLimit, sequence: sequence, detail: detail, retryMilliseconds: 1000)
    }

    /// Returns the session, or else responds with the refusal.
    mutating func open(_ hello: Hello, _ connection: Connection, _ principal: Principal, now: Moment) -> Session? {
        guard let role = principal.role, role.has(.speak) else {
            respond(.nack(Nack(.notAllowed, sequence: hello.sequence)), to: connection)
            return nil
        }
        // A repeated `hello` keeps the session, so that its unanswered requests still count against its credit.
        if let former = sessions.session(of: connection.number), former.credential == principal.credential {
            former.address = principal.address
            former.role = role
            former.mustGreet = false
            return former
        }
        let session = Session(
            principal, connection: connection, allowance: allowance(of: principal.user),
            credit: NodeCredit(credit: backpressure.credit), heardAtMilliseconds: now.boot)
        let most = settings.limits(of: session.user).sessions
        guard sessions.makeRoom(for: session, most: most, now: now.boot) else {
            effects.append(.overLimit(user: session.user, .connections))
            effects.append(.session(session.who, client: hello.client, refusal: .producerLimit))
            let nack = Nack(
                .producerLimit, sequence: hello.sequence,
                detail: CallerLimit.connections.reached(by: session.user, value: most),
                field: "connections", retryMilliseconds: 5000)
            respond(.nack(nack), to: connection)
            return nil
        }
        guard sessions.open(session, now: now.boot) else {
            effects.append(.session(session.who, client: hello.client, refusal: .overloaded))
            respond(.nack(noPlace(hello.sequence)), to: connection)
            return nil
        }
        return session
    }

    private mutating func welcome(_ session: Session, _ hello: Hello) {
        let lacking: [String] = session.connection.isLockstep ? Self.dealerCapabilities : []
        effects.append(.session(session.who, client: hello.client, refusal: nil))
        var ready = Ready(
            sequence: hello.sequence, node: settings.node, software: settings.software,
            cluster: settings.cluster, producer: session.user, role: session.role?.rawValue ?? "",
            credit: backpressure.credit,
            capabilities: Self.capabilities.filter { !lacking.contains($0) })
        ready.frameBytesMax = settings.loweredFrameBytes
        respond(.ready(ready), to: session.connection)
    }

    /// Whether the caller's credential is still valid; closes the session if not. Revoking a credential does not close
    /// its connections, so every request is checked.
    private mutating func confirmRole(_ session: Session, now: Moment) -> Bool {
        session.heardAtMilliseconds = now.boot
        if let role = session.role, role.has(.speak) { return true }
        counters.revoked += 1
        sessions.close(session)
        return false
    }

    private mutating func handleRequest(
        _ request: ProducerMessage, from session: Session, _ core: NodeCore, now: Moment
    ) {
        let traits: RequestTraits = request.traits
        guard let role = session.role,
            role.has(traits.right) || settings.access.isReadersExport(request, user: session.user, role: role)
        else {
            effects.append(.command(AuditedCommand(request, of: session), refusal: Code.notAllowed.slug))
            let detail =
                request.isExport && session.role == .reader
                ? "\(session.user) may not export: set `export = true` in [reader.\(session.user)]"
                : "\(session.user) has the role \(session.role?.rawValue ?? ""), which does not allow this request"
            return respond(
                .nack(Nack(.notAllowed, sequence: request.sequence, detail: detail, field: "role")),
                to: session.connection)
        }
        guard
            traits.weight == 1 || role == .admin
                || session.allowance.takeRest(ofWeight: traits.weight, now: now.boot)
        else { return refuseForRate(request.sequence, session.user, session.connection) }
        if traits.isAudited(ofAdmin: role == .admin), !request.isIncidentCommand,
            !session.allowance.takeCommand(now: now.boot)
        {
            let nack = noteTooManyCommands(request.sequence, session.user)
            return respond(.nack(nack), to: session.connection)
        }
        switch request {
        case .publish(let publish): self.publish(publish, session, core, now: now)
        case .batch(let batch): takeItems(of: batch, from: session, core, now: now)
        case .ping(let sequence):
            respond(.pong(sequence: sequence, nowMilliseconds: now.wall.milliseconds), to: session.connection)
        case .bye(let sequence):
            session.bye = sequence
            closeIfDone(session)
        case .nodeStatus(let query) where query.wantsApps:
            respond(.nodeStatus(sequence: query.sequence, document: apps(of: session)), to: session.connection)
        case .nodeStatus(let query) where !query.mayNeedAnother && !query.wantsCardContents && query.log == nil:
            // `check` refuses a list that would lack an app's activities.
            if case .names = query.subject, !core.missingApps.isEmpty {
                return self.request(request, session, core, now: now)
            }
            effects.append(.document(query, for: session.connection))
        default: self.request(request, session, core, now: now)
        }
    }

    /// Handles and answers each request of a batch as if it had come alone.
    private mutating func takeItems(of batch: Batch, from session: Session, _ core: NodeCore, now: Moment) {
        counters.batches += 1
        for item in batch.items {
            beginHandling(item, of: session.user)
            switch item {
            case .success(let request):
                guard session.allowance.charge(now: now.boot) else {
                    refuseForRate(request.sequence, session.user, session.connection)
                    continue
                }
                handleRequest(request, from: session, core, now: now)
            case .failure(let fault):
                let isWithinRate = session.allowance.charge(now: now.boot)
                refuse(undecodable: fault, isWithinRate, session.user, session.connection)
            }
        }
    }

    private mutating func publish(_ publish: Publish, _ session: Session, _ core: NodeCore, now: Moment) {
        counters.events += 1
        guard session.credit.takePublish() else {
            counters.overCredit += 1
            let detail = "Credit exceeded: too many events await a response (`limits.credit` = \(settings.credit))"
            let nack = Nack(
                .overloaded, sequence: publish.sequence, detail: detail, retryMilliseconds: 100)
            return respond(.nack(nack), to: session.connection)
        }
        if let nack = inspect(publish, session, core, now: now) {
            counters.refused += 1
            session.credit.notePublishResponse()
            return respond(.nack(nack), to: session.connection)
        }
    }

    /// Checks the rights, header and payload of a publish. Routes it and returns nil, or else returns the refusal.
    private mutating func inspect(_ publish: Publish, _ session: Session, _ core: NodeCore, now: Moment) -> Nack? {
        let sequence = publish.sequence
        guard takesEvents else { return Nack(.draining, sequence: sequence, retryMilliseconds: 1000) }
        guard let app = appIndex(publish.target.name.appBytes) else {
            return Nack(unknownApp: publish.target.name.app, sequence: sequence)
        }
        let key = publish.target.name
        if let nack = refusal(of: key, app, session, sequence) { return nack }
        if let put = publish.put { return inspect(publish, put, app: app, session, core, now: now) }
        let review = EventReview(publish, app: app, linters: settings.linters, nowMilliseconds: now.wall)
        if let nack = refusal(ofPlaces: publish, isStart: review.isStart, app, session) { return nack }
        switch review.verdict {
        case .refused(let nack): return nack
        case .accepted(let inspection):
            trace(publish, .taken(from: session.user))
            var warnings = review.warnings(
                reachesAndroid: settings.androidApps.contains(app), linkAttribute: settings.linkAttributes[app]
            ) { core.servesChannel(id: $0, app: app) }
            if review.isStart, let warning = warning(ofStart: publish, app, core) {
                warnings = [warning] + warnings.prefix(ProducerProtocol.findingsMax - 1)
            }
            if core.owner.pauses.isPaused(app) { warnings.insert(.pushesPaused, at: 0) }
            warnings += PhoneNotes.findings(of: publish, review.report)
            if review.isStart, !settings.repeatsPriority5, publish.priority != 10 {
                warnings.append(.unrepeatedPriority5)
            }
            let call = Call(
                caller: .session(session.serial), user: session.userBytes, warnings: warnings, since: arrivedAt,
                subject: handled?.subject)
            func route(_ event: Publish) {
                guard !waitsForNewChannel(event, inspection, call, session, app: app, core, now: now) else { return }
                accept(event, inspection, call, app: app, core, now: now)
            }
            if review.changesEvent { route(review.routed) } else { route(publish) }
            return nil
        }
    }

    /// Refuses an event if the caller may not use the activity named beside its channel, or the audience of its start.
    private func refusal(ofPlaces publish: Publish, isStart: Bool, _ app: UInt16, _ session: Session) -> Nack? {
        if let second = publish.activity?.name.ownNameBytes, !mayUse(second, of: app, session) {
            return Nack(.notAllowed, sequence: publish.sequence, field: "activity")
        }
        guard isStart, publish.target.name.kind == .activity else { return nil }
        return refusal(ofStart: publish, app, session)
    }
}

extension ProducerMessage {
    /// Whether this request could undo a later one of its caller, and so must be refused when it is late. Of events,
    /// that holds for a start with `replace`, a `put` whose `run` may replace another, and an update or end without a
    /// revision.
    var mayUndoLaterOne: Bool {
        guard case .publish(let publish) = self else { return traits.dependsOnOrder }
        let mayReplaceRun: Bool = publish.replace || publish.put?.digest.run ?? 0 != 0
        return mayReplaceRun || publish.revision == nil && !publish.isPushToStart
    }
}

/// Looks up the linter that checks a key's payloads against the app's attributes types.
extension Gateway {
    /// The linter now configured for a key; nil if its app is unknown. After a reload it may differ from the one that
    /// checked the key's newest state.
    package func currentLinter(of name: Key) -> PayloadLinter? {
        guard let app = settings.apps.firstIndex(of: name.app) else { return nil }
        return settings.linters.linter(app: UInt16(app), name: name.ownNameBytes)
    }
}

/// Checks `put` and `end`, which are then routed like any event.
extension Gateway {
    /// Checks the audience and the payloads of a call whose caller may use its activity. Routes it and returns nil, or
    /// else returns the refusal.
    @inline(never)
    mutating func inspect(
        _ publish: Publish, _ put: PutCall, app: UInt16, _ session: Session, _ core: NodeCore, now: Moment
    ) -> Nack? {
        if publish.audience != nil, let nack = refusal(ofStart: publish, app, session) { return nack }
        if let nack = refusal(of: put.digest.options, in: publish, app, session, core) { return nack }
        let review: PutReview = review(publish, put, app: app, now: now)
        switch review.verdict {
        case .refused(let nack): return nack
        case .accepted(let inspection):
            trace(publish, .taken(from: session.user))
            var warnings: [WireFinding] = review.warnings(
                reachesAndroid: settings.androidApps.contains(app), linkAttribute: settings.linkAttributes[app])
            if let warning = warning(ofStart: publish, app, core) { warnings.insert(warning, at: 0) }
            if core.owner.pauses.isPaused(app) { warnings.insert(.pushesPaused, at: 0) }
            warnings += review.notes
            if !settings.repeatsPriority5, publish.priority != 10 { warnings.append(.unrepeatedPriority5) }
            let call = Call(
                caller: .session(session.serial), user: session.userBytes, warnings: warnings, since: arrivedAt,
                subject: handled?.subject)
            accept(review.routed, inspection, call, app: app, core, now: now)
            return nil
        }
    }

    private func refusal(
        of options: RunOptions, in publish: Publish, _ app: UInt16, _ session: Session, _ core: NodeCore
    ) -> Nack? {
        guard !options.isEmpty else { return nil }
        guard core.featureLevel.supports(.runOptions) else {
            let detail: String =
                "Nodes of 0.10 do not know `channel`, `notification`, `start_at_ms` and `min_interval_s`"
            return Nack(.upgradeIncomplete, sequence: publish.sequence, detail: detail, retryMilliseconds: 1_000)
        }
        return publish.target.name.channel(named: options.channel).flatMap {
            refusal(of: $0, app, session, publish.sequence)
        }
    }

    /// Reviews a large call in compact JSON.
    private func review(_ publish: Publish, _ put: PutCall, app: UInt16, now: Moment) -> PutReview {
        func review(_ publish: Publish, _ put: PutCall) -> PutReview {
            PutReview(publish, call: put, app: app, linters: settings.linters, nowMilliseconds: now.wall)
        }
        guard let compact = publish.compactedCall, let call = compact.put else { return review(publish, put) }
        return review(compact, call)
    }
}

extension PutInput {
    /// `event` is what the call would be as a `publish`, with its audience.
    init(_ event: consuming PublishInput, of publish: Publish, _ call: PutCall) {
        let audience: StartTargets? = event.targets.take()
        self.init(
            event: event, priority: publish.priority, audience: audience, wantsFallback: publish.fallback, call: call)
    }
}

extension Ack {
    init(_ response: PutResponse, sequence: Int64) {
        self.init(response.event, sequence: sequence)
        warnings += response.warnings.map { fault in
            var warning = WireFinding(warning: fault.code, at: fault.place)
            // A command that was cut to fit could name another activity.
            if (1...ProducerProtocol.textBytesMax).contains(fault.detail.utf8.count) { warning.text = fault.detail }
            return warning
        }
        guard let id = EventID(bytes: response.event.eventID) else { return }
        putReports = [PutReport(result: response.result, id: id, cards: response.cards, isWatched: response.isWatched)]
    }
}
