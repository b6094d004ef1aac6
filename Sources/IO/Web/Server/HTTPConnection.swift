internal import CLinux
internal import Loops

/// A client's connection, with the deadline for the client's next step.
final class HTTPConnection {
    let descriptor: Int32
    /// When the connection is closed unless the client makes progress, in milliseconds since boot. It is `.max` while
    /// the client is waiting for the server.
    var deadline: Int64
    /// The request in progress. It refers to this connection too, until `HTTPExchange.finish` ends the cycle.
    var exchange: HTTPExchange? { didSet { reportState() } }
    /// Whether the latest authentication on this connection succeeded.
    var isKnown = false { didSet { if isKnown != oldValue { reportState() } } }
    /// Whether the peer is a trusted reverse proxy.
    var isFromProxy: Bool = false
    /// When the connection was opened or its last request ended, in milliseconds since boot.
    var idleSince = Clock.bootMilliseconds()
    /// The connection has been shut down and will close soon.
    private(set) var isCut = false
    /// The listener's table of connections, while this one counts against its limits.
    private var others: OpenConnections?

    init(_ descriptor: Int32) {
        self.descriptor = descriptor
        deadline = Clock.bootMilliseconds() + HTTPServer.firstHeaderMilliseconds
    }

    private var guest: ConnectionRoom.Guest {
        let state: ConnectionRoom.Guest.State = exchange.map { $0.isCharged ? .served : .arriving } ?? .idle
        return ConnectionRoom.Guest(address: address, idleSince: idleSince, state: isKnown ? state : .arriving)
    }

    func join(_ others: OpenConnections) {
        self.others = others
        others.add(descriptor, guest, isFromProxy: isFromProxy)
    }

    func reportState() { others?.update(descriptor, guest) }

    func leave() {
        others?.remove(descriptor)
        others = nil
    }

    func wait(_ milliseconds: Int64) { deadline = Clock.bootMilliseconds() + milliseconds }

    func waitForNextRequest() { wait(isFromProxy ? HTTPServer.proxyIdleMilliseconds : HTTPServer.headerMilliseconds) }

    /// Once a proxy has begun a request, it has no more time for the header than other clients.
    func waitForHeader() {
        if isFromProxy { deadline = min(deadline, Clock.bootMilliseconds() + HTTPServer.headerMilliseconds) }
    }

    /// Shuts the socket down and stops counting it against the limits. libmicrohttpd then closes it as if the client
    /// had left.
    func cut() {
        isCut = true
        leave()
        shutdown(descriptor, Int32(SHUT_RDWR))
        deadline = .max
    }

    /// Whether the client has closed its side.
    var hasHungUp: Bool {
        var watched = pollfd(fd: descriptor, events: Int16(EPOLLRDHUP.rawValue), revents: 0)
        return poll(&watched, 1, 0) == 1
    }

    /// Whether the first unread byte is that of a ZeroMQ greeting. Neither HTTP nor TLS begins with it.
    var beginsLikeZeroMQ: Bool {
        var first: UInt8 = 0
        let count = recv(descriptor, &first, 1, Int32(MSG_PEEK) | Int32(MSG_DONTWAIT))
        return count == 1 && first == 0xFF
    }

    /// The client's address, without a port.
    lazy var address: String = {
        var storage = sockaddr_storage()
        var size = socklen_t(MemoryLayout<sockaddr_storage>.size)
        var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
        let result = withUnsafeMutablePointer(to: &storage) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
                getpeername(descriptor, address, &size) == 0
                    && getnameinfo(address, size, &text, socklen_t(text.count), nil, 0, NI_NUMERICHOST) == 0
            }
        }
        guard result else { return "" }
        let host = String(decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
        // A dual-stack socket reports IPv4 addresses as IPv4-mapped IPv6 addresses.
        return host.hasPrefix("::ffff:") && host.contains(".") ? String(host.dropFirst(7)) : host
    }()
}
