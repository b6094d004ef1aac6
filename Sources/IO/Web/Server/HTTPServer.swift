internal import CLinux
internal import CMicroHTTP
package import CarillonAPI
internal import CarillonHTTP2
package import Codes
internal import Loops

/// Handles the requests of an `HTTPServer`. It is called on the server's thread.
package protocol HTTPHandler: AnyObject {
    /// Called when a request's header has arrived. Returns the limit for its body, or a refusal.
    func begin(_ exchange: HTTPExchange) -> HTTPOpening
    /// Handles a complete request. Return nil to respond with `HTTPExchange.respond` or `startStream` instead.
    func handle(_ exchange: HTTPExchange) -> HTTPResponse?
    /// Called when the response has been sent, or the client is gone.
    func end(_ exchange: HTTPExchange)
    /// Is shown every response but a stream, including the server's own refusals.
    func willSend(_ response: HTTPResponse, for exchange: HTTPExchange)
}

extension HTTPHandler {
    /// Does nothing.
    package func willSend(_ response: HTTPResponse, for exchange: HTTPExchange) {}
}

/// How to proceed with a request whose header has arrived.
package enum HTTPOpening {
    /// The body is read, up to `bytesMax` bytes.
    case read(bytesMax: Int)
    /// The handler does not get the body, and this response is sent.
    case refuse(HTTPResponse)
}

/// Serves HTTP/1.1 on one listener with GNU libmicrohttpd (Docs/Decisions/0011).
///
/// The library has no thread of its own, and makes progress only when the loop calls `run`.
///
/// Threads: one loop thread. Servers on several threads may share a listener, and whichever is free accepts.
package final class HTTPServer {
    /// Limits on clients' connections.
    package struct Limits: Sendable {
        /// The most connections that may be open at once on the listener.
        package var connections = 1000
        /// The most connections that may be open at once from one IP address.
        package var connectionsPerAddress = 250
        /// The memory that libmicrohttpd gives each connection, in bytes. A request's header must fit in it.
        package var connectionBytes = 32_768
        /// Whether eviction at a limit spares idle keep-alive connections, as long as they do not outnumber those still
        /// sending a request (`ConnectionRoom.protectsIdle`).
        var protectsIdle: Bool = true
        /// Reverse proxies, for which `connectionsPerAddress` applies to each of their clients.
        package var proxies: (any ProxyTrust)?

        /// Creates the default limits.
        package init() {}
    }

    /// A certificate chain with its key, as PEM.
    package struct Identity: Sendable, Equatable {
        let certificate: [UInt8]
        let key: [UInt8]

        /// Reads both files.
        package init(certificateFile: String, keyFile: String) throws(Fault) {
            certificate = try SmallFile.readPEM(.certificates, certificateFile)
            key = try SmallFile.readPEM(.privateKey, keyFile)
        }
    }

    /// Longest time from the beginning of a connection to the whole header of its first request, in milliseconds.
    static let firstHeaderMilliseconds: Int64 = 5_000
    /// Longest time from one request to the complete header of the next, in milliseconds. It disconnects clients that
    /// send a header byte by byte.
    static let headerMilliseconds: Int64 = 60_000
    /// How long a trusted proxy's connection may be idle. It must outlast the proxy's own limit, which is a fixed 600 s
    /// at Google's load balancers, or a request could cross the close.
    static let proxyIdleMilliseconds: Int64 = 650_000
    /// Longest time that a client may take to send a body or to read a response.
    static let transferMilliseconds: Int64 = 30_000
    /// How many connections libmicrohttpd may hold beyond `Limits.connections`, for evicted ones that have not closed
    /// yet.
    private static let leavingMax = 64

    let handler: any HTTPHandler
    let shared: HTTPListener
    private let listener: Listener
    private var limits: Limits { shared.limits }
    /// Suspends TLS connections while their handshake waits for the client. Nil without TLS.
    private let handshakes: TLSHandshakes?
    private let poller: Poller
    private let tag: UInt64
    private let callbacks: UnsafeMutablePointer<crl_http_callbacks>
    private var server: OpaquePointer
    /// The TLS certificate and key in use, or nil without TLS. `refused` is the last pair that could not be used.
    private var identity: Identity?
    private var refused: (identity: Identity, fault: Fault)?
    /// When the certificate in use is valid, in milliseconds since 1970.
    private(set) var validity: ClosedRange<Int64>?
    private var isStopped = false
    private var isListening: Bool = true
    /// When false, each response closes its connection, so that clients move to another node.
    var keepsAlive: Bool = true
    /// The libmicrohttpd instances that use an earlier TLS certificate. Each runs until its last connection closes.
    private var former: [OpaquePointer] = []
    private var connections: [ObjectIdentifier: HTTPConnection] = [:]
    /// How many calls of `check` in a row have found a client waiting to be accepted, with none accepted in between.
    private var deafPolls = 0
    /// Whether `run` must be called even if no descriptor is ready, as after a connection was resumed.
    var isDue = true
    /// Called for each client that connects with ZeroMQ instead of HTTP, so that the mistake can be logged.
    var whenRefused: @Sendable (_ fault: Fault, _ address: String) -> Void = { _, _ in }

    /// Serves one socket of `shared`, with TLS when there is an identity; `poller` wakes the loop with `tag`.
    init(
        _ listener: Listener, of shared: HTTPListener, _ identity: Identity?, poller: Poller, tag: UInt64,
        handler: any HTTPHandler
    ) throws(Fault) {
        self.handler = handler
        self.listener = listener
        self.shared = shared
        handshakes = identity == nil ? nil : TLSHandshakes()
        self.identity = identity
        validity = identity?.readValidity()
        self.poller = poller
        self.tag = tag
        callbacks = .allocate(capacity: 1)
        callbacks.initialize(to: httpCallbacks())
        do throws(Fault) {
            server = try Self.start(listener, shared.limits, identity, callbacks)
        } catch {
            callbacks.deallocate()
            throw error
        }
        callbacks.pointee.context = Unmanaged.passUnretained(self).toOpaque()
        poller.add(crl_http_poll_descriptor(server), tag: tag)
        if let handshakes { poller.add(handshakes.poller.descriptor, tag: tag) }
    }

    private static func start(
        _ listener: Listener, _ limits: Limits, _ identity: Identity?,
        _ callbacks: UnsafeMutablePointer<crl_http_callbacks>
    ) throws(Fault) -> OpaquePointer {
        var settings = crl_http_settings()
        settings.listener = listener.descriptor
        settings.connections_max = UInt32(clamping: limits.connections + leavingMax)
        settings.timeout_s = UInt32((limits.proxies == nil ? headerMilliseconds : proxyIdleMilliseconds) / 1000)
        settings.memory_bytes = limits.connectionBytes
        var server: OpaquePointer?
        if let identity {
            (identity.certificate + [0]).withUnsafeBytes { certificate in
                (identity.key + [0]).withUnsafeBytes { key in
                    settings.certificate = certificate.baseAddress?.assumingMemoryBound(to: CChar.self)
                    settings.key = key.baseAddress?.assumingMemoryBound(to: CChar.self)
                    server = crl_http_start(&settings, callbacks)
                }
            }
        } else {
            server = crl_http_start(&settings, callbacks)
        }
        guard let server else {
            let text = identity == nil ? "the HTTP server cannot start" : "certificate or key cannot be used"
            throw Fault(identity == nil ? .listenFailed : .tlsSettings, text, at: listener.address.description)
        }
        return server
    }

    /// Switches new connections to another TLS certificate and key; open ones keep the old pair. If it throws, the old
    /// pair stays in use.
    package func change(_ identity: Identity) throws(Fault) {
        guard isListening, identity != self.identity else { return }
        if let refused, refused.identity == identity { throw refused.fault }
        let offered = identity.readValidity()
        let now = Clock.wallMilliseconds()
        if let offered, let validity, offered.upperBound < now, validity.upperBound >= now {
            throw Fault(.tlsSettings, "the new certificate has expired", at: listener.address.description)
        }
        // Check for free descriptors first. libmicrohttpd does not say why it fails to start, and a lack of them must
        // not get the certificate remembered as unusable.
        guard (0..<8).compactMap({ _ in Wakeup.ifPossible() }).count == 8 else {
            throw Fault(
                .listenFailed, "no descriptors are left for the new certificate", at: listener.address.description)
        }
        let next: OpaquePointer
        do throws(Fault) {
            next = try Self.start(listener, limits, identity, callbacks)
        } catch {
            refused = (identity, error)
            throw error
        }
        guard poller.addIfPossible(crl_http_poll_descriptor(next), tag: tag) else {
            MHD_stop_daemon(next)
            throw Fault(
                .listenFailed, "epoll is full; raise fs.epoll.max_user_watches", at: listener.address.description)
        }
        self.identity = identity
        validity = offered
        let unused = MHD_quiesce_daemon(server)
        if unused >= 0 { close(unused) }
        former.append(server)
        server = next
        isDue = true
    }

    // MARK: The loop

    /// Does all work that is ready. Returns whether it should be called again at once.
    package func run() -> Bool {
        isDue = false
        handshakes?.resumeReady()
        MHD_run(server)
        for old in former { MHD_run(old) }
        handshakes?.suspendWaiting()
        return isDue || crl_http_is_busy(server) != 0 || former.contains { crl_http_is_busy($0) != 0 }
    }

    /// Closes connections that are past their deadline, and stops the instances in `former` that have no connection
    /// left. Call it about once a second.
    package func check(now bootMilliseconds: Int64) {
        for connection in connections.values where connection.deadline < bootMilliseconds { connection.cut() }
        // libmicrohttpd does not watch suspended connections, so it would not notice that a stream's client has left.
        for connection in connections.values {
            if let stream = connection.exchange?.stream, connection.hasHungUp { stream.end() }
        }
        if isListening { resumeAccepting() }
        former.removeAll { old in
            guard crl_http_connection_count(old) == 0 else { return false }
            poller.remove(crl_http_poll_descriptor(old))
            MHD_stop_daemon(old)
            return true
        }
        isDue = true
    }

    /// Closes one connection if clients are waiting and none is being accepted, so that accepting resumes.
    ///
    /// After an accept has failed for lack of descriptors, libmicrohttpd accepts no more until a connection closes,
    /// which a stream or a metrics scraper may never do.
    private func resumeAccepting() {
        var waiting = pollfd(fd: listener.descriptor, events: Int16(POLLIN), revents: 0)
        deafPolls = poll(&waiting, 1, 0) > 0 ? deafPolls + 1 : 0
        guard deafPolls > 2, Wakeup.ifPossible() != nil else { return }
        deafPolls = 0
        // Unauthenticated connections are cut first, and among equals the longest idle one.
        func rank(_ connection: HTTPConnection) -> (Int, Int64) { (connection.isKnown ? 1 : 0, connection.idleSince) }
        connections.values.filter { !$0.isCut }.min { rank($0) < rank($1) }?.cut()
    }

    /// Refuses new connections. Open ones are still served.
    func stopListening() {
        guard isListening else { return }
        isListening = false
        // Accept the clients that have already connected.
        MHD_run(server)
        let unused = MHD_quiesce_daemon(server)
        if unused >= 0 { close(unused) }
        shutdown(listener.descriptor, Int32(SHUT_RDWR))
        isDue = true
    }

    /// Whether a request other than a stream is in progress, or an idle connection was opened or used after `time`, in
    /// milliseconds since boot.
    func isInUse(after time: Int64) -> Bool {
        connections.values.contains { $0.exchange.map { $0.stream == nil } ?? ($0.idleSince > time) }
    }

    /// Stops the server if `stop` was never called, which happens only when it never ran and so has no connections.
    deinit { if !isStopped { stop() } }

    /// Answers all waiting requests with `draining` and ends all streams, as libmicrohttpd requires before it is
    /// stopped. Call `run` afterwards to send the responses.
    package func drain() {
        for connection in connections.values { connection.exchange?.abandon() }
    }

    /// Closes every connection and frees the server. No other method may be called afterwards.
    package func stop() {
        isStopped = true
        drain()
        handshakes?.resumeAll()
        for server in former + [server] {
            poller.remove(crl_http_poll_descriptor(server))
            MHD_stop_daemon(server)
        }
        former = []
        callbacks.deallocate()
    }

    // MARK: From libmicrohttpd

    fileprivate func connected(_ connection: OpaquePointer) -> HTTPConnection {
        deafPolls = 0
        // Run again at once: libmicrohttpd reads a new connection only in its next run, and more may wait to be
        // accepted.
        isDue = true
        let made = HTTPConnection(crl_http_descriptor(connection))
        if made.beginsLikeZeroMQ { whenRefused(Fault(.notHTTP, at: listener.address.description), made.address) }
        made.isFromProxy = limits.proxies?.trusts(made.address) ?? false
        made.join(shared.connections)
        handshakes?.add(made.descriptor, connection)
        connections[ObjectIdentifier(made)] = made
        shared.counts.withLock {
            $0.open += 1
            $0.accepted += 1
        }
        return made
    }

    /// Forgets a connection that has ended. libmicrohttpd closes its descriptor after this call.
    fileprivate func disconnected(_ connection: HTTPConnection) {
        connection.leave()
        handshakes?.remove(connection.descriptor)
        connections[ObjectIdentifier(connection)] = nil
        shared.counts.withLock { $0.open -= 1 }
    }

    fileprivate func begin(_ target: String, _ pointer: OpaquePointer, _ connection: HTTPConnection?) -> HTTPExchange {
        let exchange = HTTPExchange(self, pointer, connection, target: target)
        connection?.exchange = exchange
        connection?.waitForHeader()
        if let connection { handshakes?.remove(connection.descriptor) }
        return exchange
    }
}

// MARK: Callbacks

private func server(_ context: UnsafeMutableRawPointer?) -> HTTPServer? {
    context.map { Unmanaged<HTTPServer>.fromOpaque($0).takeUnretainedValue() }
}

private func httpCallbacks() -> crl_http_callbacks {
    crl_http_callbacks(
        context: nil,
        connected: { context, connection in
            guard let server = server(context), let connection else { return nil }
            return Unmanaged.passRetained(server.connected(connection)).toOpaque()
        },
        disconnected: { context, remembered in
            guard let remembered else { return }
            server(context)?.disconnected(Unmanaged<HTTPConnection>.fromOpaque(remembered).takeRetainedValue())
        },
        begin: { context, target, connection, remembered in
            guard let server = server(context), let target, let connection else { return nil }
            let known = remembered.map { Unmanaged<HTTPConnection>.fromOpaque($0).takeUnretainedValue() }
            return Unmanaged.passRetained(server.begin(String(cString: target), connection, known)).toOpaque()
        },
        handle: { _, request, method, bytes, count in
            guard let request, let method else { return 0 }
            let exchange = Unmanaged<HTTPExchange>.fromOpaque(request).takeUnretainedValue()
            return exchange.handle(method, UnsafeRawBufferPointer(start: bytes, count: count)) ? 1 : 0
        },
        end: { _, request in
            guard let request else { return }
            Unmanaged<HTTPExchange>.fromOpaque(request).takeRetainedValue().finish()
        })
}
