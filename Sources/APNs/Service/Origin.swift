internal import Delivery
internal import HTTP2
internal import Loops
internal import Telemetry

/// One app's connections to one host on one loop: Delivery's pool together with the actual sockets.
///
/// Threads: one, the loop that owns it.
final class Origin {
    let context: AppContext
    let endpoint: APNsEndpoint
    /// The lanes that are sent from here.
    let outlets: [Outlet]
    let pool: ConnectionPool
    /// There are only a few, so a linear search is faster than a dictionary.
    var links: [Link] = []
    /// Requests with the present token.
    private(set) var requests = SendRequests()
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
    /// When APNs last accepted a request, in milliseconds since boot.
    private(set) var acceptedAt = Int64.min
    /// Which outlet goes first; changes from turn to turn.
    var turn = 0
    var figures = AppFigures()
    /// The last connection that was replaced because it was sick.
    var lastReplaced: APNsStatistics.Replacement?

    /// Whether this origin's own requests may be what breaks its connections, so that failures are not blamed on APNs.
    var isDoubtful: Bool { trust == .doubtful || trust == .stuck }
    /// The trust class of this origin's lanes.
    var trust: Outlet.Trust { outlets.first?.trust ?? .proven }

    init(context: AppContext, endpoint: APNsEndpoint, outlets: [Outlet], pool: ConnectionPool) {
        self.context = context
        self.endpoint = endpoint
        self.outlets = outlets
        self.pool = pool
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
        for link in links where link.id == id { return link }
        return nil
    }

    /// The connection for the next request; nil when none has room.
    func choose() -> Link? {
        guard let id = pool.choose() else { return nil }
        return link(id)
    }

    /// Submits the request that brings `item` to `destination` on the chosen connection; false when it does not take
    /// it.
    func submit(
        _ item: PushItem, to destination: Destination, identifier: (UInt64, UInt64), body: [UInt8], on link: Link,
        tag: UInt64, _ now: Moment
    ) -> Bool {
        let taken = requests.submit(
            item, to: destination, identifier: identifier, body: body, on: link.connection, tag: tag)
        guard taken else { return false }
        pool.requestStarted(link.id, now: now)
        figures.requests += 1
        return true
    }

    /// Counts an answer and tells the pool.
    func answered(
        _ verdict: Verdict, on link: Link, tokenGeneration: UInt32, nanoseconds: Int64, _ now: Moment
    ) {
        figures.latency.record(nanoseconds)
        if verdict.isAccepted {
            figures.accepted += 1
            hasAccepted = true
            acceptedAt = now.bootMilliseconds
        } else {
            figures.countRefusal(verdict.answer)
        }
        if verdict.provesCredentials { believedGeneration = tokenGeneration }
        pool.requestFinished(link.id, .answered(verdict), now: now)
    }
}
