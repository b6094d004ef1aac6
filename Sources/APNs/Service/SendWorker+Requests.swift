internal import Codes
internal import Delivery
internal import HTTP2
internal import LiveActivity
internal import Loops

/// Requests: from a lane to a connection, and the outcome back.
extension SendWorker {
    /// The verdict for 200, computed once because nearly all answers are 200.
    private static let accepted = AnswerClassifier.classify(.device, Answer(status: 200))

    func readyCount(_ origin: Origin) -> Int {
        origin.outlets.reduce(0) { $0 + lanes.readyCount($1) }
    }

    /// Sends as much as the pools have room for.
    func dispatch() {
        for (at, origin) in origins.enumerated() {
            guard readyCount(origin) > 0, origin.prepare(now) else {
                origin.pool.need(waiting: 0, now: now)
                continue
            }
            origin.pool.wake(now: now)
            origin.turn += 1
            departure = at
            for offset in origin.outlets.indices where origin.pool.room > 0 {
                let outlet = origin.outlets[(origin.turn + offset) % origin.outlets.count]
                lanes.dispatch(outlet, atMost: origin.pool.room, now: now)
                runLaneEffects()
            }
            origin.pool.need(waiting: readyCount(origin), now: now)
        }
        settle()
    }

    /// Carries out what the lanes want so far. Sending may make them want more, which `settle` runs next.
    func runLaneEffects() {
        for effect in lanes.takeEffects() {
            switch effect {
            case .report(let report): reports.append(report)
            case .send(let id, let destination, let item): send(id, destination, item)
            }
        }
    }

    private func send(_ id: SendID, _ destination: Destination, _ item: PushItem) {
        let at = departure
        var body: [UInt8] = []
        guard
            item.layout.render(item.payload.span, stampSeconds: item.stampSeconds, quiet: item.quiet, into: &body)
        else {
            let answer = Answer(status: 400, reason: Reason(AnswerClassifier.layoutMismatch))
            lanes.answered(id, AnswerClassifier.classify(.device, answer), now: now)
            return
        }
        guard let link = origins[at].choose() else {
            lanes.failed(id, .unprocessed, now: now)
            return
        }
        let tag = flights.insert(
            FlightTable.Flight(
                send: id, operation: Operation(destination.kind), outlet: at, connection: link.tag,
                tokenGeneration: origins[at].requests.generation, startedNanoseconds: nanoseconds,
                bytes: body.count))
        let identifier = identifiers.halves(of: item, to: destination)
        guard
            origins[at].submit(
                item, to: destination, identifier: identifier, body: body, on: link, tag: tag, now)
        else {
            _ = flights.remove(tag)
            lanes.failed(id, .unprocessed, now: now)
            return
        }
        turnCount += 1
        markForFlush(link)
    }

    func answered(_ response: ClientResponse, _ link: Link, _ at: Int) {
        guard let flight = flights.remove(response.tag) else { return }
        turnCount += 1
        if let limit = sizeLimits[origins[at].context.index] { noteArrived(flight.bytes, limit, at) }
        var verdict = Self.accepted
        if response.status != 200 {
            verdict = AnswerClassifier.classify(flight.operation, AnswerReader.answer(response))
            origins[at].context.judge(verdict, tokenGeneration: flight.tokenGeneration, now)
        }
        origins[at].answered(
            verdict, on: link, tokenGeneration: flight.tokenGeneration,
            nanoseconds: nanoseconds - flight.startedNanoseconds, now)
        lanes.answered(flight.send, verdict, now: now)
        if nanoseconds - lastDateNanoseconds >= 1_000_000_000, let date = response.headers["date"] {
            lastDateNanoseconds = nanoseconds
            origins[at].context.reporter.observe(date: date, wallMilliseconds: now.wallMilliseconds)
        }
    }

    func failed(_ tag: UInt64, _ failure: StreamFailure, _ link: Link, _ at: Int) {
        guard let flight = flights.remove(tag) else { return }
        turnCount += 1
        let end: RequestEnd = flight.cancelled ? .timedOut : link.connection.isClosed ? .cutOff : .reset
        origins[at].pool.requestFinished(link.id, end, now: now)
        switch failure {
        case .unprocessed:
            origins[at].figures.unprocessed += 1
            lanes.failed(flight.send, .unprocessed, now: now)
        case .unknown, .responseTooLarge:
            origins[at].figures.answersLost += 1
            if link.isSilenced, origins[at].trust == .stuck { noteLost(flight.bytes, link) }
            lanes.failed(flight.send, link.isSilenced ? .silenced : .unknown, now: now)
        }
    }

    // MARK: Sizes

    private func noteArrived(_ bytes: Int, _ limit: SizeLimit, _ at: Int) {
        let context = origins[at].context
        sizeLimits[context.index] = limit.arrived(bytes)
        if sizeLimits[context.index] == nil { context.reporter.clear(.size, saying: nil, app: context.index) }
    }

    /// A request was alone on a connection and got no answer.
    private func noteLost(_ bytes: Int, _ link: Link) {
        let context = origins[link.origin].context
        var limit = sizeLimits[context.index] ?? SizeLimit()
        limit.lost(bytes)
        sizeLimits[context.index] = limit
        guard let finding = limit.finding else { return }
        let reason =
            "payloads from \(finding.lost) bytes on get no answer, those up to \(finding.arrived) bytes do: "
            + "large packets vanish on the way (MTU)"
        origins[link.origin].lastReplaced = APNsStatistics.Replacement(
            connection: link.id.rawValue, reason: reason, atMilliseconds: now.wallMilliseconds)
        context.reporter.raise(
            .size, .warning, Fault(.apnsConnectionReplaced, reason, at: origins[link.origin].endpoint.authority),
            app: context.index)
    }

    /// Cancels requests whose time is over; their connection reports them at its next flush.
    func expire() {
        while let (tag, flight) = flights.expire(departedBefore: nanoseconds - timeoutNanoseconds) {
            origins[flight.outlet].figures.timeouts += 1
            guard let link = links[flight.connection] else { continue }
            link.connection.cancel(tag: tag)
            markForFlush(link)
        }
    }
}
