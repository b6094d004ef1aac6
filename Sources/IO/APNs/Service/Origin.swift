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
    let client: any ProviderClient
    let host: PushHost
    let route: Route
    /// There are only a few, so a linear search is faster than a dictionary.
    var links: [Link] = []
    /// Nothing is sent before this time, in milliseconds since boot, for lack of credentials.
    private(set) var heldUntilMilliseconds: Int64 = 0
    var metrics = AppMetrics()
    /// The last connection that was replaced because it was degraded.
    var lastReplaced: ProviderStatistics.Replacement?
    /// Why no connection could be opened since the last one that succeeded.
    var connectFault: Fault?

    var pool: ConnectionPool { route.pool }
    var endpoint: APNsEndpoint { host.endpoint }

    init(_ client: any ProviderClient, route: Route) { (self.client, host, self.route) = (client, client.host, route) }

    /// Gets the present credentials; false when nothing may be sent now.
    func prepare(_ now: Moment) -> Bool {
        let until: Int64? = client.prepare(pool, now)
        heldUntilMilliseconds = until ?? 0
        return until == nil
    }

    /// The open connection that the pool calls `id`.
    func link(_ id: ConnectionID) -> Link? {
        for link in links where link.id.connection == id { return link }
        return nil
    }

    /// Records a response in the metrics, and lets the client update the state of its credentials.
    func note(_ verdict: Verdict, tokenSerial: UInt32, nanoseconds: Int64, _ now: Moment) {
        metrics.latency.record(nanoseconds)
        if verdict.isAccepted { metrics.accepted += 1 } else { metrics.countRefusal(verdict.response) }
        client.note(verdict, serial: tokenSerial, now)
    }
}
