package import CarillonCluster
package import CarillonPrimitives
import Codes
package import Wire

/// A message that is read after its connection has closed, as when a script sends one request and exits.
package struct LateMessage: Sendable {
    let sender: Principal
    /// The earliest time at which it can have reached this node.
    let since: BootTime
    /// Whether this node has closed the connection.
    let wasCut: Bool

    package init(of sender: Principal, since: BootTime, wasCut: Bool) {
        self.sender = sender
        self.since = since
        self.wasCut = wasCut
    }
}

/// Serves callers that have gone.
extension Gateway {
    /// Handles a message like any other, with its sender's rights and limits, unless a newer request of that sender may
    /// have overtaken it. The listener must call `ended` afterwards, because this may open a session.
    package mutating func receive(
        _ message: Result<ProducerMessage, WireFault>, from connection: Connection, as leftover: LateMessage,
        _ core: NodeCore, now: Moment
    ) {
        guard let reason = reasonToRefuse(leftover, now: now) else {
            return receive(message, from: connection, core: core, since: leftover.since, now: now) { leftover.sender }
        }
        counters.messages += 1
        let items: [Result<ProducerMessage, WireFault>] =
            if case .success(.batch(let batch)) = message { batch.items } else { [message] }
        for case .success(let request) in items {
            switch request {
            case .hello, .ping, .bye: continue
            default:
                let nack = Nack(.senderGone, sequence: request.sequence, detail: reason)
                effects.append(.refused(RequestSubject.of(request), nack, user: leftover.sender.user))
            }
        }
    }

    /// Whether a leftover that arrived at `since` is too old to be carried out.
    package static func isLeftoverLate(since: BootTime, now: Moment) -> Bool {
        now.boot - since > waitMillisecondsMax
    }

    /// Closes the session of an earlier connection that had this one's number, as happens without certificates.
    package mutating func endSession(before connection: Connection) {
        guard let session = sessions.session(of: connection.number), session.connection != connection else { return }
        sessions.close(session)
    }

    /// A sender that was cut off or has timed out goes on over a new connection, even to this same node. So this also
    /// holds in a cluster of one.
    private func reasonToRefuse(_ leftover: LateMessage, now: Moment) -> String? {
        if leftover.wasCut { return "\(settings.node) had closed the connection, at a limit or for a revoked key" }
        // During a pause, messages wait in the kernel, where `since` does not see them.
        let isLate: Bool =
            Self.isLeftoverLate(since: leftover.since, now: now) || now.boot < staleRequestsUntil
        return isLate ? "The sender had disconnected, and its request may have waited for over 2.5 s" : nil
    }
}
