/// The limits, flow-control windows and proxy of one `ClientConnection`.
public struct ClientOptions: Sendable, Hashable {
    /// How many concurrent streams may be opened before the peer's first SETTINGS frame announces its limit.
    public var initialStreams = 1
    /// The most streams that are open at once, even if the peer allows more: 1 to 100,000. It also bounds memory.
    public var maxOpenStreams = 1_000
    /// Largest response body, in bytes; a longer one ends as `responseTooLarge`.
    public var maxResponseBytes = 1 << 20
    /// Largest sum of response header names and values, in bytes; more ends as `responseTooLarge`.
    public var maxHeaderBytes = 16 << 10
    /// Receive window of each stream, in bytes.
    public var streamWindow = 1 << 20
    /// Receive window of the connection, in bytes.
    public var connectionWindow = 16 << 20
    /// The largest TCP segment in both directions, for paths that silently drop larger packets. Nil uses the
    /// interface's default.
    public var maxSegmentBytes: Int?
    /// The highest stream ID to use. A connection that reaches it must be replaced (RFC 9113 5.1.1).
    public var maxStreamID: Int32 = .max
    /// The CONNECT exchange to run before TLS when connecting through an HTTP proxy. Nil for a direct connection.
    package var tunnel: ProxyTunnel?

    /// Creates options with the default values.
    public init() {}
}
