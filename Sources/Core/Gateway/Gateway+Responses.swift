package import CarillonActivityTypes
package import CarillonPrimitives
package import Codes
import LiveActivity
import Wire

/// Returns responses to callers and receipts to producers.
extension Gateway {
    /// The name of a pending request's caller.
    package func user(of origin: UInt64) -> String { String(decoding: requests.user(of: origin), as: UTF8.self) }

    /// Sends the core's reply to the caller of the request `origin`. It is dropped if that request or its session is
    /// gone.
    package mutating func reply(_ origin: UInt64, _ reply: Reply) {
        guard let request = requests.remove(origin) else { return }
        if case .refused(let fault, _) = reply, fault.code == .producerLimit,
            let limit = CallerLimit(rawValue: fault.place)
        {
            effects.append(.overLimit(user: String(decoding: request.user, as: UTF8.self), limit))
        }
        if case .devices(.updated(_, _, let refusals, _)) = reply,
            let fault = refusals.first(where: { $0.fault.code == .producerLimit })?.fault,
            let limit = CallerLimit(rawValue: fault.place)
        {
            effects.append(.overLimit(user: String(decoding: request.user, as: UTF8.self), limit))
        }
        let message = GatewayMessage(hidingAudiences(in: reply, from: request), to: request)
        if case .ack(let ack) = message {
            for warning in ack.warnings { counters.warnings[warning.rule, default: 0] += 1 }
        }
        finish(request, message)
    }

    /// Refuses the pending request whose ID in `RequestTable` is `origin`, if it is still there.
    package mutating func refuse(_ origin: UInt64, _ fault: Fault) {
        if let request = requests.remove(origin) { refuse(request, fault) }
    }

    /// Answers the request `origin` with a JSON report that the shell wrote, such as a status or the result of a
    /// reload. A `refusal` is only recorded in the audit log.
    package mutating func finish(_ origin: UInt64, document: [UInt8], refusal: String? = nil) {
        guard var request = requests.remove(origin) else { return }
        if let refusal, let audited = request.audited {
            effects.append(.command(audited, refusal: refusal))
            request.audited = nil
        }
        // Skip the audit of a successful trial reload, because the real reload follows. Only a failed one is logged.
        if case .reload(let reload)? = request.audited?.request, reload.isTrial { request.audited = nil }
        finish(request, .nodeStatus(sequence: request.sequence, document: document))
    }

    /// Sends a response to the request's caller.
    mutating func finish(_ request: PendingRequest, _ message: GatewayMessage) { finish(request, .message(message)) }

    /// Sends a response, which may come from another node, to the request's caller.
    mutating func finish(_ request: PendingRequest, _ response: Response) {
        if let audited = request.audited { effects.append(.command(audited, refusal: response.refusal)) }
        switch request.caller {
        case .session(let serial):
            guard let session = sessions[serial] else { return logUndelivered(response, to: request) }
            var response: Response = response
            if case .publish = request.kind {
                if response.refusal == Code.unknownChannel.slug,
                    settings.access.makesChannels(user: session.user, role: session.role),
                    // No call creates the channel that its field `channel` names.
                    case .nack(let nack) = response.message, nack.field != "channel"
                {
                    response = .message(.nack(NewChannels.deletedMeanwhile(sequence: request.sequence)))
                }
                session.credit.notePublishResponse()
                effects.append(.served(takenAtNanoseconds: request.takenAtNanoseconds))
            } else {
                session.credit.noteRequestResponse()
            }
            logResponse(response, to: request, of: session)
            effects.append(.response(warn(of: request.warnings, in: response), to: session.connection))
            closeIfDone(session)
        case .peer(let call): sendToPeer(call, response)
        case .joint(let joint, let half):
            guard let (whole, reply) = joints.response(joint, half, response.message) else { return }
            finish(whole, reply)
        case .part(let call, let index):
            if let sum = call.collect(response.message, of: index) { finish(call.request, sum) }
        case .step(let step): if step.collect(response.message) { completeSteps.append(step) }
        case .newChannel(let key): newChannels.answered(key, response.message)
        case .movedEvent(let number): receiveStatus(response.message, ofMoved: number)
        }
    }

    /// Adds warnings and notes to an acknowledgment, and counts the warnings unless the event is a duplicate.
    private mutating func warn(of findings: [WireFinding], in response: Response) -> Response {
        guard !findings.isEmpty, case .ack(var ack) = response.message else { return response }
        let warnings: [WireFinding] = findings.filter { $0.severity != .info }
        ack.warnings = Array((ack.warnings + warnings).prefix(ProducerProtocol.findingsMax))
        // The default priority would otherwise lengthen nearly every ack. Of events, only a start has that note.
        let opensRun: Bool = ack.put == nil || ack.put?.result == .opened
        let notes: [WireFinding] = findings.filter {
            $0.severity == .info && (opensRun || $0.rule != PhoneDoubt.lowPriority.rawValue)
        }
        ack.notes = Array((ack.notes + notes).prefix(ProducerProtocol.findingsMax - ack.warnings.count))
        for warning in warnings where !ack.repeated { counters.warnings[warning.rule, default: 0] += 1 }
        return .message(.ack(ack))
    }

    /// Answers a `bye` and closes its session, once every other request has its response.
    mutating func closeIfDone(_ session: Session) {
        guard let sequence = session.bye, !session.hasUnansweredRequests else { return }
        respond(.bye(sequence: sequence), to: session.connection)
        sessions.close(session)
    }

    mutating func respond(_ message: GatewayMessage, to connection: Connection) {
        if case .nack(let nack) = message { logRefusal(nack, on: connection) }
        effects.append(.response(.message(message), to: connection))
    }

    /// Whether the request with the ID `origin` has no session on this node, because another node or the gateway itself
    /// made it.
    package static func isForwarded(_ origin: UInt64) -> Bool { RequestTable.session(of: origin) == 0 }

    /// Tells the producer of an event what became of it, if it asked for receipts; best effort.
    package mutating func sendReceipt(_ receipt: Receipt, now: Moment) {
        guard let origin = receipt.origin, RequestTable.wantsReceipts(origin), let id = EventID(bytes: receipt.eventID)
        else { return }
        var report =
            receipt.outcome == .accepted
            ? EventReport(key: receipt.key, id: id, outcome: .accepted, reason: EventReport.movedReason)
            : EventReport(
                key: receipt.key, id: id, outcome: Outcome(receipt.outcome), reason: receipt.outcome.reason,
                atMilliseconds: now.wall.milliseconds, counts: EventReport.Counts(receipt.tally))
        report.mayHaveArrived = receipt.mayHaveArrived && report.isMoved
        report.isDemoted = receipt.isDemoted
        if Self.isForwarded(origin) {
            guard let call = receiptRoutes[origin] else { return counters.receiptsLost += 1 }
            sendToPeer(call, .message(.receipt(report)), isResponse: false)
        } else if let session = sessions[RequestTable.session(of: origin)] ?? sessions.newest(user: receipt.producer) {
            effects.append(.receipt(.message(.receipt(report)), to: session.connection))
            if report.isMoved { follow(report, for: session) }
        } else {
            counters.receiptsLost += 1
        }
    }
}
