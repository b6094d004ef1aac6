internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes

/// The APNs or FCM host that an `Origin` connects to, with its TLS settings and the reporter for its problems.
struct PushHost: Sendable {
    let app: UInt16
    let endpoint: APNsEndpoint
    /// The name that the certificate must carry.
    let serverName: String
    let tls: TLSClientContext
    let streamsMax: Int
    let reporter: Reporter
    /// Why no connection may be opened, such as an unreadable CA file; nil if connections are allowed.
    var setupFault: Fault?
}

/// The part of sending that differs between APNs and FCM: credentials, building a request, and reading its response.
///
/// Threads: one, the loop that owns it.
protocol ProviderClient: AnyObject {
    var host: PushHost { get }
    /// The app's bundle ID or Firebase project ID, which names it in log messages.
    var subject: String { get }
    /// The serial of the provider token or access token that requests carry now.
    var serial: UInt32 { get }

    /// Gets the current provider or access token without blocking. Returns nil if requests can be sent, and otherwise
    /// when to ask again, in milliseconds since boot.
    func prepare(_ pool: ConnectionPool, _ now: Moment) -> Int64?
    /// Builds the HTTP request for a push and submits it. Returns false if the connection does not take it.
    func submit(_ request: PushRequest, _ identifiers: RequestIdentifiers, on connection: ClientConnection) -> Bool
    /// Extracts the status, reason and `Retry-After` from a response other than 200.
    func read(_ response: ClientResponse, _ now: Moment) -> ProviderResponse
    /// Notes what a response says about the provider or access token with this `serial`, such as that it has expired.
    func record(_ verdict: Verdict, serial: UInt32, _ now: Moment)
    /// Reports this turn's successes to the token source and the reporter.
    func endTurn()
    /// Builds the fault that tells the operator that the provider refuses the credentials for this reason.
    func refusal(_ reason: String) -> Fault
}

/// What a sending loop needs to know about an app.
protocol SendingApp: Sendable {
    var index: UInt16 { get }
    /// Whether the app has credentials for this provider. It turns false if a reload removes its FCM service account.
    var isConfigured: Bool { get }
    /// The most connections of one `PoolRoute` (pool) over all loops, the most concurrent requests on each, and the
    /// rate limit for new connections.
    var limits: (connections: Int, streams: Int, churn: Budget) { get }

    /// Adds the app's routes to the sender, and returns an `Origin` for each, in the same order.
    func addRoutes(to sender: Sender, pool: PoolSettings, now: Moment) -> [Origin]
}
