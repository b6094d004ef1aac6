internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes

/// Sends one app's pushes to one host of APNs.
///
/// Threads: one, the loop that owns it.
final class APNsClient: ProviderClient {
    let host: PushHost
    private let context: AppContext
    /// The prepared requests, which carry the current provider token.
    private var requests = SendRequests()
    /// The source of the current provider token.
    private var signer: ProviderTokenSource?
    /// The bundle ID that the requests name.
    private var bundleID: String = ""
    /// The serial of a provider token that APNs accepted in this turn; 0 if none.
    private var acceptedSerial: UInt32 = 0
    private var hasAccepted: Bool = false

    init(_ context: AppContext, isBroadcastHost: Bool) {
        self.context = context
        let endpoint: APNsEndpoint = isBroadcastHost ? context.app.broadcastEndpoint : context.app.send
        host = PushHost(
            app: context.index, endpoint: endpoint, serverName: context.serverName(endpoint), tls: context.tls,
            streamsMax: context.app.streamsPerConnection, reporter: context.reporter, setupFault: context.setupFault)
    }

    var subject: String { context.bundleID }
    var serial: UInt32 { requests.serial }

    func prepare(_ pool: ConnectionPool, _ now: Moment) -> Int64? {
        let tokens: ProviderTokenSource = context.tokens
        switch tokens.current(now) {
        case .hold(let until): return until
        case .token(let token):
            let hasChanged: Bool = signer !== tokens || bundleID != context.bundleID
            guard requests.serial != token.serial || hasChanged else { return nil }
            let isOtherSender: Bool = signer != nil && hasChanged
            let wasFirst: Bool = requests.serial == 0
            signer = tokens
            let app: APNsApp = context.app
            bundleID = app.bundleID
            requests = SendRequests(app: app, token: token)
            // Replace the connections if the signing key or bundle ID has changed, because APNs binds a connection to
            // its first key and the bundle IDs that this key had then. Also restart a pool that stopped because the old
            // token was refused.
            if isOtherSender || !wasFirst && pool.isRefused { pool.credentialsChanged(now: now) }
            return nil
        }
    }

    func submit(_ request: PushRequest, _ identifiers: RequestIdentifiers, on connection: ClientConnection) -> Bool {
        let item: PushItem = request.item
        return requests.submit(
            item, to: request.destination,
            identifier: identifiers.halves(of: item, to: request.destination), body: request.body,
            on: connection, tag: request.id.rawValue)
    }

    func read(_ response: ClientResponse, _ now: Moment) -> ProviderResponse { ResponseReader.read(response) }

    func record(_ verdict: Verdict, serial: UInt32, _ now: Moment) {
        if verdict.isAccepted { hasAccepted = true } else { context.judge(verdict, tokenSerial: serial, now) }
        if verdict.provesCredentials { acceptedSerial = serial }
    }

    func endTurn() {
        if acceptedSerial > 0 { context.tokens.accepted(serial: acceptedSerial) }
        if hasAccepted { context.reporter.served(app: context.index) }
        acceptedSerial = 0
        hasAccepted = false
    }

    func refusal(_ reason: String) -> Fault { context.refusal(.providerTokenRefused, reason) }
}

extension AppContext: SendingApp {
    var isConfigured: Bool { true }

    var limits: (connections: Int, streams: Int, churn: Budget) {
        let app: APNsApp = app
        let churn = Budget(
            capacity: app.connectionBurst, refillMillitokensPerSecond: max(1, app.connectionsPerMinute * 1000 / 60))
        return (app.connections, app.streamsPerConnection, churn)
    }

    func addRoutes(to sender: Sender, pool: PoolSettings, now: Moment) -> [Origin] {
        let added: Range<Int> = sender.addApp(
            index, pool: pool, broadcastsApart: app.broadcastEndpoint != app.send, now: now)
        let origins: [Origin] = sender.routes[added].map {
            Origin(APNsClient(self, isBroadcastHost: $0.isBroadcastHost), route: $0)
        }
        guard let other else { return origins }
        let route: PoolRoute = sender.addOtherEnvironment(
            other.app.environment == .sandbox ? .sandbox : .production, app: index, pool: pool, now: now)
        return origins + [Origin(APNsClient(other, isBroadcastHost: false), route: route)]
    }
}
