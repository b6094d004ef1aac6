internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes
internal import Loops

/// The FCM state of one app that all sending loops share.
final class FCMContext: SendingApp {
    /// The most concurrent requests on one connection. FCM closes a connection that carries more.
    private static let streamsMax: Int = 100

    let index: UInt16
    let host: PushHost
    let limits: (connections: Int, streams: Int, churn: Budget)
    /// The access tokens. The source changes when the service account is replaced, and is nil once that is removed.
    let source: Lock<AccessTokenSource?>

    /// Allows at least `connections` connections, and more for a high quota, so that one node can use the whole quota
    /// if requests take 100 ms.
    init(index: UInt16, source: AccessTokenSource, connections: Int, reporter: Reporter) {
        let app: FCMApp = source.access.app
        self.index = index
        self.source = Lock(source)
        host = PushHost(
            app: index, endpoint: app.send, serverName: app.serverName ?? app.send.host, tls: source.access.tls,
            streamsMax: Self.streamsMax, reporter: reporter)
        let count: Int = max(connections, min(100, app.perMinute / 600 / Self.streamsMax))
        limits = (count, Self.streamsMax, Budget(capacity: 2 * count, refillMillitokensPerSecond: 1_000))
    }

    var isConfigured: Bool { source.withLock { $0 != nil } }

    func addRoutes(to sender: Sender, pool: PoolSettings, now: Moment) -> [Origin] {
        let added: Range<Int> = sender.addApp(index, pool: pool, broadcastsApart: false, now: now)
        return sender.routes[added].map { Origin(FCMClient(self), route: $0) }
    }
}

/// Sends one app's messages to FCM.
///
/// Threads: one, the loop that owns it.
private final class FCMClient: ProviderClient {
    private static let pollMilliseconds: Int64 = 20

    private(set) var serial: UInt32 = 0
    private let context: FCMContext
    private var source: AccessTokenSource?
    private var request: ClientRequest?
    private var hasAccepted: Bool = false

    init(_ context: FCMContext) { self.context = context }

    var host: PushHost { context.host }
    var subject: String { source?.access.account.project ?? "FCM" }

    func prepare(_ pool: ConnectionPool, _ now: Moment) -> Int64? {
        source = context.source.withLock { $0 }
        guard let current = source?.current(now: now.boot.milliseconds) else {
            return now.boot.milliseconds + (source == nil ? 1_000 : Self.pollMilliseconds)
        }
        (request, serial) = current
        return nil
    }

    func submit(_ push: PushRequest, _ identifiers: RequestIdentifiers, on connection: ClientConnection) -> Bool {
        request?.body = push.body
        return request.map { connection.submit($0, tag: push.id.rawValue) } ?? false
    }

    func read(_ response: ClientResponse, _ now: Moment) -> ProviderResponse {
        FCMAccess.read(response, nowMilliseconds: now.wall.milliseconds)
    }

    func record(_ verdict: Verdict, serial: UInt32, _ now: Moment) {
        switch verdict.reaction {
        case .accepted: hasAccepted = true
        case .signAgain: source?.refused(serial: serial, now: now.boot.milliseconds)
        case .configuration: host.reporter.raise(.token, .error, refusal(verdict.response.text), app: host.app)
        default: break
        }
    }

    func endTurn() {
        guard hasAccepted else { return }
        hasAccepted = false
        source?.accepted()
        host.reporter.clear(.token, saying: Fault(.fcmReachable), app: host.app)
    }

    func refusal(_ reason: String) -> Fault { Fault(.fcmUnavailable, "FCM answers \(reason) for project \(subject)") }
}
