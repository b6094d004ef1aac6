internal import API
internal import Delivery
internal import Gateway
internal import Loops
internal import Messaging
internal import Web
internal import Wire

/// The core's end of the HTTP interface: what callers there ask, and where their answers go.
///
/// Threads: the core's.
final class WebEnd {
    let asked: Mailbox<DoorRequest>
    let answers: Mailbox<DoorAnswer>
    /// A random prefix for the identities of HTTP sessions. ZeroMQ clients choose their own and cannot guess it.
    private let mark: [UInt8]
    private var batch: [DoorRequest] = []
    /// Requests that wait for their turn, by their caller's name. Bounded by what callers may have under way.
    var waiting = FairQueue<String, (message: ProducerMessage, caller: DoorCaller)>()
    /// Access tokens that expire soon, as last reported by the web loop.
    var endingTokens: [AccessTokens.End] = []
    /// Why the TLS files cannot be used, if they cannot.
    var identityFault: String?
    /// When the certificate in use is valid, in milliseconds since 1970.
    var certificateValidity: ClosedRange<Int64>?
    /// One gateway connection per access token, however many HTTP connections use it; keyed by credential.
    private var callers: [String: (connection: Connection, role: Role?)] = [:]
    private var lastConnection: UInt64 = 0

    init(_ service: WebService) {
        (asked, answers) = (service.asked, service.answers)
        mark = (0..<16).map { _ in UInt8.random(in: 0...255) }
    }

    /// Hands over what was asked since the last time.
    func take(_ body: (DoorRequest) -> Void) {
        asked.take(into: &batch)
        for request in batch { body(request) }
        batch.removeAll(keepingCapacity: true)
    }

    /// The gateway connection for a caller. A known one is reused while `hasSession` is true for it.
    func connection(of caller: DoorCaller, _ hasSession: (UInt64) -> Bool) -> Connection {
        let role = Role(rawValue: caller.owner.role)
        if let known = callers[caller.credential], hasSession(known.connection.number) {
            callers[caller.credential]?.role = role
            return known.connection
        }
        callers = callers.filter { hasSession($0.value.connection.number) }
        lastConnection += 1
        // The top bit keeps the number distinct from those of ZeroMQ connections.
        let new = Connection(number: 1 << 63 | lastConnection, route: mark + Array(caller.owner.name.utf8))
        callers[caller.credential] = (new, role)
        return new
    }

    /// An HTTP caller's last known role. It needs no recheck here, because the token is verified with each request.
    func role(of credential: String) -> Role? { callers[credential]?.role }

    /// The name of the HTTP caller with this identity; nil for a ZeroMQ identity.
    func name(_ identity: [UInt8]) -> String? {
        guard identity.count >= mark.count, identity.starts(with: mark) else { return nil }
        return String(decoding: identity[mark.count...], as: UTF8.self)
    }
}

extension DoorCaller {
    /// Two tokens of one name are two credentials.
    var credential: String { "\(owner.name)#\(owner.mark)" }
}
