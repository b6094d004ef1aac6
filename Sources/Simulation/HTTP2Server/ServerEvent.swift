package import CarillonHTTP2
package import Codes

/// A request with everything in it.
package struct ServerRequest: Sendable, Hashable {
    /// Names the request on its connection.
    package let stream: Int32
    /// The `:method`.
    package let method: [UInt8]
    /// The `:path`.
    package let path: [UInt8]
    /// Fields without pseudo-header fields and trailers.
    package let headers: HeaderBlock
    /// The body, or its first `maxBodyBytes`.
    package let body: [UInt8]
    /// The body was longer than `maxBodyBytes`.
    package let bodyTooLarge: Bool
}

/// What happened on a server connection.
package enum ServerEvent: Sendable {
    /// TLS and ALPN are done.
    case connected(ConnectionInfo)
    /// A whole request arrived; answer it with `respond` or `reset`.
    case request(ServerRequest)
    /// A reported request is over: answered (`noError`) or reset by either side. It cannot be answered any more.
    case streamClosed(stream: Int32, errorCode: ErrorCode)
    /// The client takes its leave, or complains.
    case goAway(errorCode: ErrorCode)
    /// The connection is over; requests that were open are gone without `streamClosed`. Nil: it ended in order.
    case closed(Fault?)
}
