public import Codes

/// A complete response.
public struct ClientResponse: Sendable, Hashable {
    /// The tag that the caller passed to `ClientConnection.submit` with the request.
    public let tag: UInt64
    /// The final status, 200 to 599 in practice.
    public let status: Int
    /// Fields of the response without pseudo-header fields and trailers.
    public let headers: HeaderBlock
    /// The body, decoded from DATA frames only.
    public let body: [UInt8]
}

/// Why a request has no response.
public enum StreamFailure: Sendable, Hashable {
    /// The peer has not acted on the request: it was never sent in full, was refused, or is above GOAWAY's last stream.
    /// A retry cannot cause a duplicate.
    case unprocessed
    /// The request was sent and its fate is unknown: the peer reset it, we cancelled it, or the connection was lost.
    case unknown(errorCode: ErrorCode)
    /// The response exceeded `maxResponseBytes` or `maxHeaderBytes`.
    case responseTooLarge
}

/// What happened on a client connection.
public enum ClientEvent: Sendable {
    /// TLS and ALPN are done; requests can be submitted.
    case connected(ConnectionInfo)
    /// How many concurrent streams the peer allows from now on, capped at `ClientOptions.maxOpenStreams`. It may be 0.
    case peerLimit(Int)
    /// A request got its response.
    case response(ClientResponse)
    /// A request will get no response.
    case streamFailed(tag: UInt64, StreamFailure)
    /// The peer takes no more requests. Streams above `lastStreamID` are reported as `unprocessed` next.
    case goAway(lastStreamID: Int32, errorCode: ErrorCode, debugData: [UInt8])
    /// The peer acknowledged `ping` after this round-trip time.
    case pong(nanoseconds: Int64)
    /// The connection has ended, and every request has had its outcome. The fault is nil after a clean shutdown.
    case closed(Fault?)
}
