/// The cumulative counters of the control or the data connections between nodes (one `MeshPlane`).
public struct MeshStatistics: Sendable, Equatable {
    /// Messages received and passed to the caller.
    public var received: UInt64 = 0
    /// The bytes of the received messages.
    public var receivedBytes: UInt64 = 0
    /// Messages dropped because they had too many frames.
    public var tooManyFrames: UInt64 = 0
    /// Messages dropped because their connection's certificate is no longer allowed or is not a node's.
    public var revoked: UInt64 = 0
    /// Messages handed to libzmq.
    public var sent: UInt64 = 0
    /// The bytes of the sent messages.
    public var sentBytes: UInt64 = 0
    /// Outgoing messages dropped because the peer's send queue was full.
    public var sendsFull: UInt64 = 0
    /// Messages dropped because the peer is not connected.
    public var sendsUnreachable: UInt64 = 0
    /// Messages dropped because the peer's endpoint is unknown or its certificate is missing.
    public var sendsUnknown: UInt64 = 0
    /// Outgoing messages dropped because libzmq returned an unexpected error.
    public var sendsFailed: UInt64 = 0
    /// TCP connections accepted.
    public var accepted: UInt64 = 0
    /// Connections of peers whose handshake succeeded.
    public var handshakesSucceeded: UInt64 = 0
    /// Handshakes that broke off.
    public var handshakesFailed: UInt64 = 0
    /// Handshakes that `Authenticator` refused, because the peer's key is not allowed or has exceeded a limit.
    public var handshakesRefused: UInt64 = 0
    /// Incoming connections that this node closed because they exceeded `MeshBounds` or their key was revoked.
    public var cut: UInt64 = 0
    /// Connections of peers that ended.
    public var disconnected: UInt64 = 0
    /// Outgoing sockets created: one for each link's first dial, and one for each redial after a change of address or
    /// key, or while the peer is unreachable.
    public var dialed: UInt64 = 0
    /// Dials that failed locally, because the peer's endpoint was invalid or no socket could be set up.
    public var dialsFailed: UInt64 = 0
    /// DNS look-ups that failed or returned no address.
    public var resolvesFailed: UInt64 = 0

    mutating func count(_ result: Socket.SendResult, bytes: Int) {
        switch result {
        case .sent:
            sent += 1
            sentBytes += UInt64(bytes)
        case .full: sendsFull += 1
        case .unreachable: sendsUnreachable += 1
        case .failed: sendsFailed += 1
        }
    }

    mutating func count(_ event: SocketMonitor.Event) {
        switch event {
        case .accepted: accepted += 1
        case .handshakeSucceeded: handshakesSucceeded += 1
        case .handshakeFailed: handshakesFailed += 1
        case .handshakeRefused: handshakesRefused += 1
        case .disconnected: disconnected += 1
        case .listening, .connected, .redialing: break
        }
    }
}
