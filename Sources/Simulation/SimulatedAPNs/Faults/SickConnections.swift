/// The ways in which a connection can fail its requests while it stays open and answers every PING.
package enum Illness: String, Hashable, Sendable, CaseIterable {
    /// Every request is answered `InternalServerError`.
    case errors
    /// Every request is answered `ServiceUnavailable`.
    case unavailable
    /// Every request is answered `InvalidProviderToken`, however good its token.
    case distrust
    /// Every request is refused with 400 and a reason that Apple does not document.
    case strange
    /// Every request is carried out, and its stream reset with INTERNAL_ERROR in the place of an answer.
    case reset
    /// Every request is reset with REFUSED_STREAM.
    case refuse
    /// Every second request is reset with REFUSED_STREAM.
    case half
    /// No request is answered or carried out.
    case silent
    /// Requests are carried out, and their answers come at about 100 bytes a second.
    case crawl
    /// The stream limit drops to 0 after the first affected request.
    case noStreams = "no-streams"
    /// The TCP connection is accepted, but its TLS handshake never completes.
    case deaf
}

/// Selects connections that have an `Illness`, while all others work normally.
package struct SickConnections: Hashable, Sendable {
    /// How the connections fail.
    package var illness: Illness
    /// How many connections are affected; 0 means all. They are the first to get a request (for `deaf`, to be opened)
    /// after the fault is set.
    package var count: Int
    /// How many requests each connection handles normally before it starts to fail.
    package var after: Int
    /// The port whose connections are affected.
    package var listener: ListenerKind

    /// By default, affects the first connection of the send port from its first request on.
    package init(_ illness: Illness, count: Int = 1, after: Int = 0, listener: ListenerKind = .send) {
        self.illness = illness
        self.count = count
        self.after = after
        self.listener = listener
    }
}

/// Tracks which connections the current `SickConnections` setting affects.
struct Ward: Sendable {
    private var order: SickConnections?
    private var patients: Set<UInt64> = []

    /// A connection's illness under the setting `now`; nil if it is unaffected. A changed setting restarts the
    /// selection.
    mutating func illness(
        of connection: UInt64, on listener: ListenerKind, requests: Int, _ now: SickConnections?
    ) -> Illness? {
        if order != now {
            order = now
            patients = []
        }
        guard let order, order.listener == listener else { return nil }
        if !patients.contains(connection) {
            guard order.count == 0 || patients.count < order.count else { return nil }
            patients.insert(connection)
        }
        return requests > order.after ? order.illness : nil
    }
}

extension SimulatedAPNs {
    /// Whether the server should accept a new connection and never read from it. Call this once, before the handshake.
    package mutating func ignores(connection: UInt64, on listener: ListenerKind) -> Bool {
        guard faults.sick?.illness == .deaf else { return false }
        return ward.illness(of: connection, on: listener, requests: .max, faults.sick) == .deaf
    }

    /// The time that an answer of this size takes on a connection with the illness `crawl`; 0 on other connections.
    package func crawlMilliseconds(connection: UInt64, bytes: Int) -> Int64 {
        connections[connection]?.illness == .crawl ? Int64(bytes) * 10 : 0
    }

    /// Applies the connection's illness to a request. Returns false if the request still has to be checked and
    /// answered.
    mutating func applyIllness(_ request: Request, _ effects: inout [Effect]) -> Bool {
        let number = request.id.connection
        guard let connection = connections[number] else { return false }
        let illness = ward.illness(
            of: number, on: connection.listener, requests: connection.requests, faults.sick)
        connections[number]?.illness = illness
        if illness == .refuse || illness == .half && connection.requests % 2 == 0 {
            counters.resets += 1
            effects.append(.reset(request.id, isRefused: true))
            return true
        }
        if illness == .strange {
            effects.append(
                .response(request.id, SimulatedResponse(status: 400, body: Array(#"{"reason":"SomethingNew"}"#.utf8))))
            return true
        }
        guard illness == .silent else { return false }
        counters.unanswered += 1
        return true
    }

    /// Throws the error that the connection's illness gives to every request, valid or not.
    func checkHealth(_ inquiry: Inquiry) throws(SimulatedRefusal) {
        switch connections[inquiry.request.id.connection]?.illness {
        case .errors: throw SimulatedRefusal(.internalServerError, isOrdered: true)
        case .unavailable: throw SimulatedRefusal(.serviceUnavailable, isOrdered: true)
        case .distrust: throw SimulatedRefusal(.invalidProviderToken, isOrdered: true)
        default: break
        }
    }
}
