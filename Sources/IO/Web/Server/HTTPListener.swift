internal import CLinux
import CarillonHTTP2
import Loops

/// The listening sockets of one endpoint, with the limits and counts that hold across them and all their threads.
///
/// Threads: any.
final class HTTPListener: @unchecked Sendable {  // `sockets` never change, and the kernel lets threads share them
    /// One for each address of the host, and never empty.
    let sockets: [Listener]
    let limits: HTTPServer.Limits
    let counts: Lock<ListenerCounts>
    let connections: OpenConnections
    /// Counts the requests of each client behind a trusted proxy. Nil if no proxy is trusted.
    let forwarded: Lock<ForwardedClients>?

    var port: UInt16 { sockets[0].port }

    init(_ sockets: [Listener], _ limits: HTTPServer.Limits) {
        let counts = Lock<ListenerCounts>(ListenerCounts())
        self.sockets = sockets
        self.limits = limits
        self.counts = counts
        connections = OpenConnections(limits, counts: counts)
        forwarded = limits.proxies.map { Lock(ForwardedClients($0, limit: limits.connectionsPerAddress)) }
        // A connection is accepted only once its first bytes have arrived, so that the server can peek at them before
        // libmicrohttpd reads them. A silent connection is accepted after a second.
        setOption(TCP_DEFER_ACCEPT, to: 1)
        // Connections inherit this limit on how long sent data may go unacknowledged. Otherwise a stream whose client
        // has vanished would count against the limits for the quarter of an hour that the kernel retransmits.
        setOption(TCP_USER_TIMEOUT, to: Int32(clamping: HTTPServer.transferMilliseconds))
    }

    private func setOption(_ option: Int32, to value: Int32) {
        var value: Int32 = value
        for socket in sockets {
            setsockopt(socket.descriptor, Int32(IPPROTO_TCP), option, &value, socklen_t(MemoryLayout<Int32>.size))
        }
    }
}
