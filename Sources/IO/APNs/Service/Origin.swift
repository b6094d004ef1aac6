internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import CarillonTelemetry
internal import Codes
internal import Loops

/// One app's connections to one host on one loop: a `Route` of the sender together with the actual sockets.
///
/// Threads: one, the loop that owns it.
final class Origin {
    let context: AppContext
    let endpoint: APNsEndpoint
    let route: Route
    /// There are only a few, so a linear search is faster than a dictionary.
    var links: [Link] = []
    /// Requests with the present token.
    var requests = SendRequests()
    /// The source of the current provider token.
    private var signer: ProviderTokenSource?
    /// The bundle ID that the requests name.
    private var bundleID = ""
    /// Nothing is sent before this time, in milliseconds since boot: APNs refused the token.
    private(set) var heldUntilMilliseconds: Int64 = 0
    /// The generation of a provider token that APNs accepted in this turn; 0 if none.
    var believedGeneration: UInt32 = 0
    /// Whether APNs accepted a request in this turn.
    var hasAccepted = false
    var metrics = AppMetrics()
    /// The last connection that was replaced because it was sick.
    var lastReplaced: APNsStatistics.Replacement?
    /// Why no connection could be opened since the last one that succeeded.
    var connectFault: Fault?

    var pool: ConnectionPool { route.pool }

    init(context: AppContext, route: Route) {
        self.context = context
        self.route = route
        endpoint = route.isBroadcastHost ? context.app.broadcastEndpoint : context.app.send
    }

    /// Gets the present token; false when nothing may be sent now.
    func prepare(_ now: Moment) -> Bool {
        let tokens = context.tokens
        switch tokens.current(now) {
        case .hold(let until):
            heldUntilMilliseconds = until
            return false
        case .token(let token):
            heldUntilMilliseconds = 0
            let hasChanged = signer !== tokens || bundleID != context.bundleID
            guard requests.generation != token.generation || hasChanged else { return true }
            let isOtherSender = signer != nil && hasChanged
            let wasFirst = requests.generation == 0
            signer = tokens
            let app = context.app
            bundleID = app.bundleID
            requests = SendRequests(app: app, token: token)
            // A pool that stopped because of the old token need not wait for its trial; and APNs binds a connection to
            // the key that it saw first there, with the topics that this key had then.
            if isOtherSender || !wasFirst && pool.isRefused { pool.credentialsChanged(now: now) }
            return true
        }
    }

    /// The open connection that the pool calls `id`.
    func link(_ id: ConnectionID) -> Link? {
        for link in links where link.id.connection == id { return link }
        return nil
    }

    /// Counts an answer, and draws from it what concerns the app's provider token.
    func note(_ verdict: Verdict, tokenGeneration: UInt32, nanoseconds: Int64, _ now: Moment) {
        metrics.latency.record(nanoseconds)
        if verdict.isAccepted {
            metrics.accepted += 1
            hasAccepted = true
        } else {
            metrics.countRefusal(verdict.response)
            context.judge(verdict, tokenGeneration: tokenGeneration, now)
        }
        if verdict.provesCredentials { believedGeneration = tokenGeneration }
    }
}
