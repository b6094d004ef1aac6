package import Wire

/// What the gateway contributes to the event log. Only the caller's own node does, so nothing counts twice.
extension Gateway {
    /// Removes and returns, for each producer, how many events were acknowledged since the last call, and the last one.
    package func takeAccepted() -> [(producer: String, count: Int, sample: RequestSubject)] {
        allowances.compactMap { producer, allowance in
            allowance.accepted.take().map { (producer, $0.count, $0.sample) }
        }
    }

    /// Remembers what the message that is being handled is about, and who sent it.
    mutating func beginHandling(_ message: Result<ProducerMessage, WireFault>, of user: String) {
        guard feedsEventLog else { return }
        switch message {
        case .success(let request): handled = (RequestSubject.of(request), user)
        case .failure(let fault): handled = (fault.subject ?? RequestSubject(), user)
        }
    }

    /// Reports the refusal of the message that is being handled.
    mutating func logRefusal(_ nack: Nack, on connection: Connection) {
        guard let handled, case let session = sessions.session(of: connection.number),
            session?.isGreetedByListener != true
        else { return }
        session?.refusals.add(nack, of: handled.subject)
        effects.append(.refused(handled.subject, nack, user: handled.user))
    }

    /// Counts or reports the response to a routed request. An HTTP listener reports its refusals itself, because it
    /// retries some requests before its caller sees one.
    mutating func logResponse(_ response: Response, to request: PendingRequest, of session: Session) {
        guard let subject = request.subject else { return }
        if let nack = response.nack {
            guard !session.isGreetedByListener else { return }
            session.refusals.add(nack, of: subject)
            effects.append(.refused(subject, nack, user: session.user))
        } else if case .publish = request.kind {
            session.allowance.countAccepted(subject)
            guard !session.refusals.isEmpty, let key = subject.key else { return }
            if let order = session.refusals.order(accepted: request.sequence, of: key, user: session.user) {
                effects.append(order)
            }
            if !session.hasUnansweredRequests { session.refusals = RecentRefusals() }
        }
    }

    /// Counts or reports a response whose session has ended. The event log is then the only trace of a refusal.
    mutating func logUndelivered(_ response: Response, to request: PendingRequest) {
        guard let subject = request.subject else { return }
        let user = String(decoding: request.user, as: UTF8.self)
        if let nack = response.nack {
            effects.append(.refused(subject, nack, user: user))
        } else if case .publish = request.kind {
            allowances[user]?.countAccepted(subject)
        }
    }
}

extension Allowance {
    fileprivate func countAccepted(_ subject: RequestSubject) { accepted = ((accepted?.count ?? 0) + 1, subject) }
}

extension Response {
    private static let nackOpening: [UInt8] = Array(#"{"command":"nack""#.utf8)

    /// The refusal, if this is one. Another node's frames are decoded only then.
    fileprivate var nack: Nack? {
        switch self {
        case .message(.nack(let nack)): return nack
        case .frames(let frames) where frames.count > 1 && frames[1].starts(with: Self.nackOpening):
            return if case .nack(let nack) = message { nack } else { nil }
        case .message, .frames: return nil
        }
    }
}
