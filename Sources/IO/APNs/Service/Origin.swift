internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import CarillonTelemetry
internal import Codes
internal import Loops

/// One app's connections to one host on one loop: a `PoolRoute` of the sender together with the actual sockets.
///
/// Threads: one, the loop that owns it.
final class Origin {
    let client: any ProviderClient
    let host: PushHost
    let route: PoolRoute
    /// The established connections. There are only a few, so a linear search is faster than a dictionary.
    var links: [SendLink] = []
    /// While there is no usable provider or access token: when to ask again. Otherwise 0.
    private(set) var heldUntilMilliseconds: BootTime = .zero
    var metrics = AppMetrics()
    /// The last connection that was replaced because it was degraded.
    var lastReplaced: ProviderStatistics.Replacement?
    /// Why the latest attempt to connect failed or was held back; nil again once a connection opens.
    var connectFault: Fault?

    var pool: ConnectionPool { route.pool }
    var endpoint: APNsEndpoint { host.endpoint }

    init(_ client: any ProviderClient, route: PoolRoute) {
        self.client = client
        host = client.host
        self.route = route
    }

    /// Has the client get its current provider or access token. Returns false if it has none, so nothing may be sent.
    func prepare(_ now: Moment) -> Bool {
        let until: BootTime? = client.prepare(pool, now).map(BootTime.init(milliseconds:))
        heldUntilMilliseconds = until ?? .zero
        return until == nil
    }

    /// The open connection that the pool calls `id`.
    func link(_ id: ConnectionID) -> SendLink? {
        for link in links where link.id.connection == id { return link }
        return nil
    }

    /// Records a response in the metrics, and lets the client update the state of its credentials.
    func record(_ verdict: Verdict, tokenSerial: UInt32, nanoseconds: Int64, _ now: Moment) {
        metrics.latency.record(nanoseconds)
        if verdict.isAccepted { metrics.accepted += 1 } else { metrics.countRefusal(verdict.response) }
        client.record(verdict, serial: tokenSerial, now)
    }
}
