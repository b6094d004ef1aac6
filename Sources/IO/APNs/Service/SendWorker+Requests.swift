internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes
internal import Loops

/// Writes the sender's requests to connections, and passes their responses and failures back to the sender.
extension SendWorker {
    func departure(onRoute route: Int) -> Departure? {
        guard origins[route].prepare(now) else { return nil }
        return Departure(tokenSerial: origins[route].client.serial, nanoseconds: nanoseconds)
    }

    func submit(_ request: PushRequest) {
        let origin = origins[request.link.route]
        guard let link = origin.link(request.link.connection),
            origin.client.submit(request, identifiers, on: link.connection)
        else {
            sender.failed(request.id, mayHaveArrived: false, isCutOff: true, now: now)
            origin.metrics.unprocessed += 1
            return
        }
        origin.metrics.requests += 1
        turnCount += 1
        markForFlush(link)
    }

    /// Resets the stream of a request that has timed out. The connection reports its end at the next flush.
    func cancel(_ flight: FlightID, _ id: LinkID) {
        origins[id.route].metrics.timeouts += 1
        guard let link = origins[id.route].link(id.connection) else { return }
        link.connection.cancel(tag: flight.rawValue)
        markForFlush(link)
    }

    func answered(_ response: ClientResponse, _ origin: Origin) {
        let reply = response.status == 200 ? ProviderResponse(status: 200) : origin.client.read(response, now)
        trace(response, reply)
        guard let (verdict, departure) = sender.answered(FlightID(rawValue: response.tag), reply, now: now) else {
            return
        }
        turnCount += 1
        if answeredOrigins.last !== origin { answeredOrigins.append(origin) }
        origin.record(
            verdict, tokenSerial: departure.tokenSerial, nanoseconds: nanoseconds - departure.nanoseconds, now)
        if nanoseconds - lastDateNanoseconds >= 1_000_000_000, let date = response.headers["date"] {
            lastDateNanoseconds = nanoseconds
            origin.host.reporter.observe(date: date, wallMilliseconds: now.wall)
        }
    }

    private func trace(_ response: ClientResponse, _ reply: ProviderResponse) {
        guard let subject = sender.subject(of: FlightID(rawValue: response.tag)),
            sampler.keeps(subject, isAccepted: reply.status == 200)
        else { return }
        let traced = TracedResponse(
            subject: subject, status: reply.status, reason: reply.reason?.text ?? "",
            atMilliseconds: now.wall.milliseconds, headers: response.headers)
        loop.responses.withLock { $0.append(traced) }
    }

    func failed(_ tag: UInt64, _ failure: StreamFailure, _ link: SendLink) {
        let mayHaveArrived = failure != .unprocessed
        guard
            sender.failed(
                FlightID(rawValue: tag), mayHaveArrived: mayHaveArrived, isCutOff: link.connection.isClosed, now: now)
        else { return }
        turnCount += 1
        let origin = origins[link.id.route]
        if mayHaveArrived { origin.metrics.responsesLost += 1 } else { origin.metrics.unprocessed += 1 }
    }

    func noteSizesLost(_ id: LinkID, _ finding: SizeLimit.Finding) {
        let origin = origins[id.route]
        let reason =
            "payloads of \(finding.lost) bytes or more time out while those up to \(finding.arrived) succeed: "
            + "the network drops large packets (MTU)"
        origin.lastReplaced = ProviderStatistics.Replacement(
            connection: id.connection.rawValue, reason: reason, atMilliseconds: now.wall)
        origin.host.reporter.raise(
            .size, .warning, Fault(.apnsConnectionReplaced, reason, at: origin.endpoint.authority),
            app: origin.host.app)
    }
}
