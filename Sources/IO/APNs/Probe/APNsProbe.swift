package import CarillonHTTP2
import CarillonPrimitives
package import Codes
internal import Loops

/// Connects to APNs with one app's settings, step by step and without retries, so that each step can be diagnosed.
/// It loads keys, trusts certificates and chooses addresses as a node does. Every call blocks.
package struct APNsProbe {
    /// Problems that do not prevent sending, such as a key file that other users can read.
    package let warnings: [Fault]
    private let context: AppContext
    private let token: ProviderToken
    private let timeoutMilliseconds: Int64

    /// Loads the provider key and the CA file, and signs one provider token. The timeout applies to each step.
    package init(app: APNsApp, timeoutMilliseconds: Int64) throws(Fault) {
        let notes = Lock<[Fault]>([])
        let reporter = Reporter { notice in notes.withLock { $0.append(notice.fault) } }
        context = try AppContext.make(APNsSettings(apps: [app]), reporter)[0]
        guard case .token(let token) = context.tokens.current(.now()) else { throw Fault(.providerTokenNotSigned) }
        self.token = token
        self.timeoutMilliseconds = timeoutMilliseconds
        warnings = notes.withLock { $0 }
    }

    /// Looks up the addresses of a host, or of its proxy.
    package func resolve(_ endpoint: APNsEndpoint) throws(Fault) -> [SocketAddress] {
        try BlockingConnection.resolve(endpoint, timeoutMilliseconds: timeoutMilliseconds)
    }

    /// Opens an HTTP/2 connection to the first address that completes the TLS handshake.
    package func connect(_ endpoint: APNsEndpoint, addresses: [SocketAddress]) throws(Fault) -> ProbeConnection {
        let connection: BlockingConnection = try BlockingConnection.connect(
            endpoint, addresses: addresses, tls: context.tls, serverName: context.serverName(endpoint),
            timeoutMilliseconds: timeoutMilliseconds)
        return ProbeConnection(connection, app: context.app, token: token)
    }
}
