internal import CarillonDelivery
internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes

/// The host of an origin's connections, with the reporter for their problems.
struct PushHost: Sendable {
    let app: UInt16
    let endpoint: APNsEndpoint
    /// The name that the certificate must carry.
    let serverName: String
    let tls: TLSClientContext
    let streamsMax: Int
    let reporter: Reporter
    /// Why no connection may be opened.
    var setupFault: Fault?
}

/// What a sending loop leaves to the provider: credentials, the request, and reading its response.
///
/// Threads: one, the loop that owns it.
protocol ProviderClient: AnyObject {
    var host: PushHost { get }
    /// The bundle ID or project, for messages.
    var subject: String { get }
    /// The serial of the provider token or access token that requests carry now.
    var serial: UInt32 { get }

    /// Gets the present credentials without blocking. Without any, it returns when to ask again, in milliseconds since
    /// boot.
    func prepare(_ pool: ConnectionPool, _ now: Moment) -> Int64?
    /// Returns false if the connection does not take the request.
    func submit(_ request: PushRequest, _ identifiers: RequestIdentifiers, on connection: ClientConnection) -> Bool
    /// Reads a response other than 200.
    func read(_ response: ClientResponse, _ now: Moment) -> ProviderResponse
    /// Updates the state of the credentials with that serial from a response.
    func note(_ verdict: Verdict, serial: UInt32, _ now: Moment)
    /// Reports this turn's successes to the token source and the reporter.
    func endTurn()
    /// Describes refused credentials.
    func refusal(_ reason: String) -> Fault
}

/// What a sending loop needs to know about an app.
protocol SendingApp: Sendable {
    var index: UInt16 { get }
    /// False once its credentials have been removed.
    var isConfigured: Bool { get }
    /// Most connections over all loops, and most requests on each.
    var limits: (connections: Int, streams: Int, churn: Budget) { get }

    /// Adds its routes to the sender, and returns an origin for each.
    func addRoutes(to sender: Sender, pool: PoolSettings, now: Moment) -> [Origin]
}
