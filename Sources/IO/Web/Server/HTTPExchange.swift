internal import CLinux
internal import CMicroHTTP
package import CarillonAPI
internal import Codes
internal import Loops

/// One request and its response.
///
/// Threads: the server's.
package final class HTTPExchange {
    private enum Phase {
        case begun
        case reading
        /// The connection is suspended until there is a response.
        case waiting
        /// The response is ready, and is sent in libmicrohttpd's next callback.
        case responding(HTTPResponse)
        /// A streaming response is ready, and is opened in libmicrohttpd's next callback.
        case opening(HTTPStream, contentType: String)
        case answered
    }

    private static let unwantedBytesMax = 4 << 20

    /// The request as received so far.
    package private(set) var request: HTTPRequest
    /// The handler's own state for this request.
    package var note: AnyObject?
    /// Whether the request counts against its caller's limits. Only such a request protects its connection from
    /// eviction; otherwise one caller could occupy every connection with requests that it never finishes.
    var isCharged = false { didSet { connection?.reportState() } }
    /// A hook called with the size that the body is about to reach, before each piece is stored. It returns a refusal
    /// if there is no room, and otherwise nil.
    var reserve: ((Int) -> HTTPResponse?)?
    private unowned let server: HTTPServer
    private let pointer: OpaquePointer
    private let connection: HTTPConnection?
    private var phase = Phase.begun
    private var bytesMax = 0
    /// The refusal to send once the body has been read and discarded.
    private var refusal: HTTPResponse?
    private var unwantedBytes = 0
    /// The client's address from `X-Forwarded-For` if the request came through a trusted proxy, and otherwise nil.
    private var forwardedClient: String?
    private(set) var stream: HTTPStream?

    init(_ server: HTTPServer, _ pointer: OpaquePointer, _ connection: HTTPConnection?, target: String) {
        self.server = server
        self.pointer = pointer
        self.connection = connection
        request = HTTPRequest(method: "", target: target)
    }

    /// The client's address, without a port.
    package var address: String { forwardedClient ?? connection?.address ?? "" }

    /// The body length that the header announces.
    package private(set) var bodyLength = BodyLength.untold

    /// Whether the caller is authenticated. Only then is the connection kept alive. Otherwise each anonymous request
    /// could hold a connection for a minute, and a few machines could occupy them all.
    package var isKnown: Bool {
        get { connection?.isKnown ?? false }
        set { connection?.isKnown = newValue }
    }

    /// The hash of the bearer token. It is computed once, although the token is checked more often.
    private(set) lazy var bearerToken: CredentialDigest? = AccessTokens.token(in: request)
        .map(CredentialDigest.init(presented:))

    /// The hash of a console visitor's token (`AccessTokens.password`).
    var password: CredentialDigest? { AccessTokens.password(in: request).map(CredentialDigest.init(presented:)) }

    func field(_ name: String) -> String? {
        guard let start = name.withCString({ crl_http_field(pointer, $0) }) else { return nil }
        var count: Int = strlen(start)
        // libmicrohttpd before 1.0 keeps trailing whitespace, which is not part of the value.
        while count > 0, start[count - 1] == 0x20 || start[count - 1] == 0x09 { count -= 1 }
        return String(decoding: UnsafeRawBufferPointer(start: start, count: count), as: UTF8.self)
    }

    // MARK: From libmicrohttpd

    /// Handles a libmicrohttpd callback for this request: its header, a piece of its body in `bytes`, or its end.
    /// Returns false if the connection must be closed.
    func handle(_ method: UnsafePointer<CChar>, _ bytes: UnsafeRawBufferPointer) -> Bool {
        switch phase {
        case .begun: return begin(String(cString: method))
        case .reading where !bytes.isEmpty: return read(bytes)
        case .reading:
            connection?.deadline = .max
            if let refusal { return send(refusal) }
            if let response = server.handler.handle(self) { return send(response) }
            if stream != nil { return true }
            phase = .waiting
            MHD_suspend_connection(pointer)
            return true
        case .responding(let response): return send(response)
        case .opening(let stream, let contentType):
            open(stream, contentType)
            return true
        case .waiting, .answered: return true
        }
    }

    private func begin(_ method: String) -> Bool {
        request.method = method
        for name in HTTPRequest.fields {
            if let value = field(name) { request.header[name] = value }
        }
        if request.header["prefer"] != nil { request.header["prefer"] = listField("prefer", of: pointer) }
        phase = .reading
        connection?.wait(HTTPServer.transferMilliseconds)
        guard crl_http_field_count(pointer, "content-length") < 2,
            let length = BodyLength(
                contentLength: field("content-length"), transferEncoding: field("transfer-encoding"))
        else {
            isKnown = false
            let text = "The request needs one valid Content-Length or Transfer-Encoding, not both"
            refusal = HTTPResponse(refusing: .malformed, text)
            return true
        }
        bodyLength = length
        switch admit() {
        case .refuse(let response): refusal = response
        case .read(let bytesMax):
            self.bytesMax = bytesMax
            if case .bytes(let announced) = length, announced > bytesMax { refuseLength() }
        }
        // A client that sends `Expect` waits before sending its body, so it can be refused at once.
        if let refusal, field("expect") != nil { return send(refusal) }
        // Refuse at once if the body is too long to be read and discarded first.
        if let refusal, case .bytes(let count) = length, count > Self.unwantedBytesMax + bytesMax {
            return send(refusal)
        }
        return true
    }

    private func admit() -> HTTPOpening {
        if connection?.isFromProxy == true,
            let counted = server.shared.forwarded?.withLock({ $0.begin(pointer, peer: address) })
        {
            forwardedClient = counted.client
            if let refusal = counted.refusal {
                noteTurnedAway("`limits.http_connections_per_address` was reached")
                return .refuse(refusal)
            }
        }
        return server.handler.begin(self)
    }

    private func refuseLength() {
        refusal = HTTPResponse(refusing: .bodyTooLong, "The body exceeds this route's limit of \(bytesMax) bytes")
        request.body = []
    }

    /// Stores a piece of the body, or discards it if the request is refused. Returns false, which closes the
    /// connection, once too much was discarded. Reading on lets a client that is still sending see the refusal.
    private func read(_ bytes: UnsafeRawBufferPointer) -> Bool {
        if refusal == nil, request.body.count + bytes.count > bytesMax { refuseLength() }
        if refusal == nil, let response = reserve?(request.body.count + bytes.count) {
            refusal = response
            request.body = []
        }
        guard refusal != nil else {
            request.body.append(contentsOf: bytes)
            return true
        }
        unwantedBytes += bytes.count
        return unwantedBytes <= Self.unwantedBytesMax + (reserve == nil ? 0 : bytesMax)
    }

    private func send(_ response: HTTPResponse) -> Bool {
        phase = .answered
        server.handler.willSend(response, for: self)
        server.shared.counts.withLock { $0.responses[response.status, default: 0] += 1 }
        connection?.wait(HTTPServer.transferMilliseconds)
        guard let outgoing = OutgoingResponse(copying: response.body) else { return false }
        outgoing.add("Content-Type", response.contentType)
        for field in response.header { outgoing.add(field.name, field.value) }
        if !isKnown || !server.keepsAlive { outgoing.add("Connection", "close") }
        return outgoing.queue(status: response.status, on: pointer)
    }

    func finish() {
        phase = .answered
        connection?.idleSince = Clock.bootMilliseconds()
        connection?.exchange = nil
        connection?.waitForNextRequest()
        stream?.isOver = true
        if let forwardedClient { server.shared.forwarded?.withLock { $0.end(forwardedClient) } }
        server.handler.end(self)
    }

    // MARK: From the handler

    /// Decompresses the complete request body in place and, if `isText`, converts it to plain UTF-8.
    func decodeBody(isText: Bool = true) throws(Fault) {
        request.body = try RequestBody.decode(
            request, bytesMax: bytesMax, isText: isText, contentType: field("content-type"))
    }

    /// Records that the request is refused because of a limit that all clients share.
    func noteTurnedAway(_ reason: String) {
        server.shared.counts.withLock { $0.noteTurnedAway(reason, now: Clock.bootMilliseconds()) }
    }

    /// Sends the response to a request for which `HTTPHandler.handle` returned nil. Does nothing if the request is not
    /// waiting for one, as when its client has gone.
    package func respond(_ response: HTTPResponse) {
        guard case .waiting = phase else { return }
        phase = .responding(response)
        resume()
    }

    func resume() {
        MHD_resume_connection(pointer)
        server.isDue = true
    }

    /// Responds with a stream whose first bytes are `beginning`. Call it from `HTTPHandler.handle`, which must then
    /// return nil, or later.
    func startStream(contentType: String, _ beginning: [UInt8], feed: HTTPFeed = HTTPFeed()) -> HTTPStream {
        let stream = HTTPStream(self, pointer, connection, beginning, feed)
        self.stream = stream
        if case .waiting = phase {
            phase = .opening(stream, contentType: contentType)
            resume()
        } else {
            open(stream, contentType)
        }
        return stream
    }

    private func open(_ stream: HTTPStream, _ contentType: String) {
        phase = .answered
        server.shared.counts.withLock { $0.responses[200, default: 0] += 1 }
        guard let outgoing = OutgoingResponse(reading: stream) else { return }
        outgoing.add("Content-Type", contentType)
        outgoing.add("Cache-Control", "no-store")
        outgoing.add("X-Accel-Buffering", "no")
        _ = outgoing.queue(status: 200, on: pointer)
    }

    /// Answers a waiting request with `draining`, or ends its stream. libmicrohttpd must not be stopped while a
    /// connection is suspended.
    func abandon() {
        if case .waiting = phase { respond(HTTPResponse(refusing: .draining)) }
        stream?.end()
    }
}

/// The value of a header field that is a list, with all its lines joined (RFC 9110 5.3).
func listField(_ name: String, of connection: OpaquePointer) -> String {
    var header: String = ""
    withUnsafeMutablePointer(to: &header) { pointer in
        crl_http_each_field(connection, name, pointer) { context, value in
            guard let joined = context?.assumingMemoryBound(to: String.self), let value else { return }
            if !joined.pointee.isEmpty { joined.pointee += "," }
            joined.pointee += String(cString: value)
        }
    }
    return header
}
