internal import Cluster
internal import Codes
internal import Delivery
internal import Gateway
internal import Loops
internal import Messaging
internal import Telemetry
internal import Wire

/// Passes ZeroMQ messages to the gateway, and carries out the gateway's effects.
extension CoreLoop {
    /// The most messages taken in one turn, so that commits and answers are not delayed.
    static let ingestBudget = 512
    /// The time limit for taking messages in one turn, because some are slow to lint.
    static let ingestNanoseconds: Int64 = 5_000_000
    /// Messages between two looks at the clock.
    static let ingestStep = 16
    /// Messages after which the control plane is looked at again.
    static let ingestMuch = 64

    /// Takes messages from the producers' socket; returns true if there were enough to check the control plane again.
    func ingest(now: Moment) -> Bool {
        let isLookDue = now.bootMilliseconds >= connectionsLookedAt + connectionLook
        // Connections are judged, and their sessions ended, only after their messages have been read.
        if isGathering, now.bootMilliseconds < gateway.gathering.until, !isLookDue, port.isCalm { return false }
        guard startGate.opens(core, now: now), producersWait || isGathering else {
            followConnections(now: now)
            return false
        }
        let allowed = allowList?.snapshot
        judgeAgain(allowed)
        let end = Clock.monotonicNanoseconds() + Self.ingestNanoseconds
        var taken = 0
        var waitsMore = true
        while waitsMore, taken < Self.ingestBudget, Clock.monotonicNanoseconds() < end {
            // The process may have been stopped in the middle of this turn.
            gateway.noteTime(moment())
            let count = port.receive(budget: Self.ingestStep) { message in
                gateway.nanoseconds = Clock.monotonicNanoseconds()
                let connection = Connection(number: message.connection, route: message.identity)
                gateway.take(ProducerMessage.decode(message.frames), from: connection, core, now: now) {
                    visitor(message, allowed)
                }
            }
            carryOutGateway(now: now)
            taken += count
            waitsMore = count == Self.ingestStep
        }
        // Read a closed connection's last messages before ending its session, unless the socket never runs empty.
        if !waitsMore || isLookDue { followConnections(now: now) }
        gateway.gathering.took(taken, isAll: !waitsMore, now: now.bootMilliseconds)
        return taken >= Self.ingestMuch
    }

    /// Makes the gateway recheck its sessions' roles when the allow list has changed.
    private func judgeAgain(_ allowed: AllowList.Snapshot?) {
        guard let allowed, allowed.generation != judgedGeneration else { return }
        judgedGeneration = allowed.generation
        gateway.judgeAgain { web?.role(of: $0) ?? Standing(of: $0, in: allowed).role }
    }

    /// The sender of a message; nil when the connection is gone.
    private func visitor(_ message: Multipart, _ allowed: AllowList.Snapshot?) -> Visitor? {
        guard port.isOpen(message.connection) else { return nil }
        return Visitor(
            user: Certificate.name(ofUserID: message.userID), credential: message.userID,
            role: Standing(of: message.userID, in: allowed).role,
            address: port.address(of: message.connection))
    }

    // MARK: What the gateway wants done

    /// Carries out everything that the gateway wants done by now.
    func carryOutGateway(now: Moment) {
        gateway.takeEffects(into: &gatewayEffects)
        for effect in gatewayEffects { carryOut(effect, now: now) }
    }

    private func carryOut(_ effect: GatewayEffect, now: Moment) {
        switch effect {
        case .answer(let response, let connection): send(response.frames, to: connection.route)
        case .receipt(let response, let connection):
            if send(response.frames, to: connection.route) == .sent {
                counters.receipts += 1
            } else {
                counters.receiptsDropped += 1
            }
        case .input(let input): core.handle(input, now: now)
        case .send(let message, let member): send(message, to: member, now: now)
        case .tell(let answer, let call):
            guard let member = core.member(of: call) else { return }
            send(.forwarded(answer), to: member, now: now)
        case .served(let taken): answerNanoseconds.record(Clock.monotonicNanoseconds() - taken)
        case .step(let eventID, let key, let step): trace.note(eventID, key, step, at: now.wallMilliseconds)
        case .session(let who, let client, let refusal): audit.session(who, client: client, refusal: refusal)
        case .command(let command, let refusal): audit.command(command, refusal: refusal)
        case .overLimit(let user, let limit): book.withLock { $0.refused(user, limit) }
        case .document(let query, let connection):
            let document = document(query.subject, asker: connection.number, now: now)
            send(DocumentShelf.answer(query, with: document).frames(), to: connection.route)
        case .look(let subject, let origin, let showsPayloads):
            if let document = document(subject, asker: 0, showsPayloads: showsPayloads, now: now) {
                gateway.finish(origin, document: document)
            } else {
                gateway.refuse(origin, DocumentShelf.noTime)
            }
        case .reload(let origin, let isTrial): reload(for: origin, isTrial: isTrial)
        case .decision(let word, let user): note(word, by: user)
        }
    }
}
