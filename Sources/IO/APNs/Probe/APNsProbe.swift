public import CarillonHTTP2
import CarillonPrimitives
public import Codes
internal import Loops

/// Connects to APNs with one app's settings, step by step and without retries, so that each step can be diagnosed.
/// It loads keys, trusts certificates and chooses addresses as a node does. Every call blocks.
public struct APNsProbe {
    /// Problems that do not prevent sending, such as a key file that other users can read.
    public let warnings: [Fault]
    private let context: AppContext
    private let token: ProviderToken
    private let timeoutMilliseconds: Int64

    /// Loads the provider key and the CA file, and signs one provider token. The timeout applies to each step.
    public init(app: APNsApp, timeoutMilliseconds: Int64) throws(Fault) {
        let notes = Lock<[Fault]>([])
        let reporter = Reporter { notice in notes.withLock { $0.append(notice.fault) } }
        context = try AppContext.make(APNsSettings(apps: [app]), reporter)[0]
        guard case .token(let token) = context.tokens.current(.now()) else { throw Fault(.providerTokenNotSigned) }
        self.token = token
        self.timeoutMilliseconds = timeoutMilliseconds
        warnings = notes.withLock { $0 }
    }

    /// Looks up the addresses of a host, or of its proxy.
    public func resolve(_ endpoint: APNsEndpoint) throws(Fault) -> [SocketAddress] {
        // The system resolver has no timeout, so it runs on a thread that can be left behind.
        let result = Lock<Result<[SocketAddress], Fault>>(
            .failure(Fault(.resolveFailed, "no DNS response within \(timeoutMilliseconds) ms", at: endpoint.host)))
        let done = Wakeup()
        let resolver = Resolver()
        defer { resolver.stop() }
        let isAsked = resolver.resolve(endpoint) { found in
            result.withLock { $0 = found }
            done.signal()
        }
        guard isAsked else { throw Fault(.resolveFailed, "cannot start the resolver thread", at: endpoint.host) }
        _ = done.wait(milliseconds: timeoutMilliseconds)
        return try result.withLock { $0 }.mapError(endpoint.attributed).get()
    }

    /// Opens an HTTP/2 connection to the first address that completes the TLS handshake.
    public func connect(_ endpoint: APNsEndpoint, addresses: [SocketAddress]) throws(Fault) -> ProbeConnection {
        let poller = Poller()
        let opening = Opening(tag: 0, endpoint: endpoint, memory: AddressMemory(), poller: poller) {
            [context] address throws(Fault) in
            var options = ClientOptions()
            options.tunnel = endpoint.tunnel
            options.maxSegmentBytes = Opening.segmentBytes
            return try ClientConnection(
                context: context.tls, serverName: context.serverName(endpoint), address: address, options: options)
        }
        defer { opening.end() }
        opening.resolved(addresses, .now())
        let deadline = Clock.bootMilliseconds() + timeoutMilliseconds
        while Clock.bootMilliseconds() < deadline {
            if let fault = opening.advance(.now(), mayOpenBeside: true) { throw fault }
            let wait = min(opening.nextDeadline ?? deadline, deadline) - Clock.bootMilliseconds()
            var ready: [Poller.Readiness] = []
            poller.wait(milliseconds: Int32(clamping: max(wait, 0))) { ready.append($0) }
            for readiness in ready {
                guard let winner = opening.ready(readiness, .now()) else { continue }
                return ProbeConnection(
                    winner, poller: poller, app: context.app, token: token, timeoutMilliseconds: timeoutMilliseconds)
            }
        }
        if endpoint.proxy != nil { throw opening.timeOut(.now()) }
        throw Fault(.connectFailed, "no TLS connection within \(timeoutMilliseconds) ms", at: endpoint.authority)
    }
}
