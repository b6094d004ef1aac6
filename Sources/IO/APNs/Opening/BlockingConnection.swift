internal import CarillonHTTP2
import CarillonPrimitives
internal import Codes
internal import Loops

/// An HTTP/2 connection that sends one request at a time, and each only once. Every call blocks.
final class BlockingConnection {
    let tlsVersion: String
    private let connection: ClientConnection
    private let poller: Poller
    private let timeoutMilliseconds: Int64
    private var events: [ClientEvent]
    private var tag: UInt64 = 0

    private init(_ winner: Opening.Winner, poller: Poller, timeoutMilliseconds: Int64) {
        if case .connected(let info)? = winner.events.first { tlsVersion = info.tlsVersion } else { tlsVersion = "TLS" }
        connection = winner.connection
        events = winner.events
        self.poller = poller
        self.timeoutMilliseconds = timeoutMilliseconds
    }

    deinit {
        if !connection.isClosed { connection.close(into: &events) }
    }

    /// Looks up the addresses of a host, or of its proxy.
    static func resolve(_ endpoint: APNsEndpoint, timeoutMilliseconds: Int64) throws(Fault) -> [SocketAddress] {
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

    /// Connects to the first address that completes the TLS handshake.
    static func connect(
        _ endpoint: APNsEndpoint, addresses: [SocketAddress], tls: TLSClientContext, serverName: String,
        timeoutMilliseconds: Int64
    ) throws(Fault) -> BlockingConnection {
        let poller = Poller()
        let opening = Opening(tag: 0, endpoint: endpoint, memory: AddressMemory(), poller: poller) {
            address throws(Fault) in
            var options = ClientOptions()
            options.tunnel = endpoint.tunnel
            options.maxSegmentBytes = Opening.segmentBytes
            return try ClientConnection(
                context: tls, serverName: serverName, address: address, options: options)
        }
        defer { opening.end() }
        opening.resolved(addresses, .now())
        let deadline = BootTime.now() + timeoutMilliseconds
        while BootTime.now() < deadline {
            if let fault = opening.advance(.now(), mayOpenBeside: true) { throw fault }
            let wait =
                min(opening.nextDeadline ?? deadline, deadline) - BootTime.now()
            var ready: [Poller.Readiness] = []
            poller.wait(milliseconds: Int32(clamping: max(wait, 0))) { ready.append($0) }
            for readiness in ready {
                guard let winner = opening.ready(readiness, .now()) else { continue }
                return BlockingConnection(winner, poller: poller, timeoutMilliseconds: timeoutMilliseconds)
            }
        }
        if endpoint.proxy != nil { throw opening.timeOut(.now()) }
        throw Fault(.connectFailed, "no TLS connection within \(timeoutMilliseconds) ms", at: endpoint.authority)
    }

    func send(_ request: ClientRequest) throws(Fault) -> ClientResponse {
        tag += 1
        var isSubmitted = false
        let deadline = Clock.bootMilliseconds() + timeoutMilliseconds
        while true {
            if !isSubmitted, connection.canSubmit { isSubmitted = connection.submit(request, tag: tag) }
            connection.flush(into: &events)
            if let response = try takeResponse() { return response }
            let wait = deadline - Clock.bootMilliseconds()
            guard wait > 0 else { throw Fault(.apnsTimeout, "no response within \(timeoutMilliseconds) ms") }
            poller.change(connection.descriptor, tag: 0, writable: connection.wantsWrite)
            poller.wait(milliseconds: Int32(clamping: wait)) {
                connection.ready(readable: $0.readable, writable: $0.writable, into: &events)
            }
        }
    }

    /// Returns the response to the current request, or nil while it may still arrive. Throws if it no longer can.
    private func takeResponse() throws(Fault) -> ClientResponse? {
        var isOver = connection.isClosed
        var cause: Fault?
        for event in events {
            switch event {
            case .response(let response) where response.tag == tag: return response
            case .streamFailed(tag, _): isOver = true
            case .goAway(_, let code, let data):
                cause = Fault(.apnsGoAway, "GOAWAY \(ResponseBody.reason(in: data).0 ?? code.description)")
            case .closed(let fault): cause = cause ?? fault
            default: break
            }
        }
        guard isOver else { return nil }
        throw cause ?? Fault(.connectionLost, "the request ended without a response")
    }
}
