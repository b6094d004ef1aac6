import CarillonHTTP2
import Loops

/// A listening socket, with the limits and counts that hold across all threads that serve it.
///
/// Threads: any.
final class HTTPListener: @unchecked Sendable {  // `socket` never changes, and the kernel lets threads share it
    let socket: Listener
    let limits: HTTPServer.Limits
    let counts: Lock<ListenerCounts>
    let connections: OpenConnections
    /// Counts the requests of each client behind a trusted proxy. Nil if no proxy is trusted.
    let forwarded: Lock<ForwardedClients>?

    init(_ socket: Listener, _ limits: HTTPServer.Limits) {
        let counts: Lock<ListenerCounts> = Lock(ListenerCounts())
        (self.socket, self.limits, self.counts) = (socket, limits, counts)
        connections = OpenConnections(limits, counts: counts)
        forwarded = limits.proxies.map { Lock(ForwardedClients($0, limit: limits.connectionsPerAddress)) }
    }
}
