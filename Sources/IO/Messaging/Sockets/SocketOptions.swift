/// The libzmq options that matter, set explicitly because the library's defaults wait forever or queue without bound.
public struct SocketOptions: Sendable {
    /// How long closing may wait for what is still to be sent.
    public var lingerMilliseconds: Int32 = 2000
    /// Most messages that wait to be sent to one peer.
    public var sendHighWater: Int32 = 10_000
    /// Most messages of one peer that wait to be received; 0: any number.
    ///
    /// A limit switches heartbeats off. When libzmq 4.3 has stopped reading a connection and the peer goes away, the
    /// next heartbeat aborts the process (`!_io_error`). The ports of a node bound what waits by cutting connections.
    public var receiveHighWater: Int32 = 0
    /// Largest frame; a peer that sends a larger one is disconnected before it is stored.
    public var frameBytesMax: Int64 = 65_536
    /// The most frames that are kept of a received message, not counting the routing identity. Further frames are
    /// dropped, and `Socket.receive` returns `tooManyFrames`.
    public var framesMax: Int = 3
    /// The interval between ZMTP heartbeat pings, or 0 for none. A nonzero `receiveHighWater` disables them too.
    public var heartbeatMilliseconds: Int32 = 5000
    /// How long a ping may go unanswered before the connection is closed. The peer is asked to apply the same timeout.
    public var heartbeatTimeoutMilliseconds: Int32 = 15_000
    /// How long a connection may take for greeting, CURVE and ZAP.
    public var handshakeMilliseconds: Int32 = 5000
    /// How long connecting may take.
    public var connectMilliseconds: Int32 = 5000
    /// Seconds of silence before the kernel probes the connection.
    public var keepAliveIdleSeconds: Int32 = 30
    /// How long the kernel may retransmit without success before it drops the connection, even after the socket is
    /// closed. If nil, a write-only socket uses the heartbeat timeout, and any other uses the system's default.
    public var retransmitMilliseconds: Int32?
    /// First wait before connecting again.
    public var reconnectMilliseconds: Int32 = 100
    /// The longest wait before reconnecting. The wait starts at `reconnectMilliseconds` and doubles up to this.
    public var reconnectMillisecondsMax: Int32 = 3000
    /// For a ROUTER: sending to a peer that is gone or whose queue is full fails instead of dropping the message.
    public var routerMandatory = true
    /// For a DEALER that never receives: messages are queued only for a connected peer, and are dropped if its
    /// connection is lost.
    public var isWriteOnly = false
    /// The index, from 0, of the context's I/O thread that serves this socket. If nil, libzmq picks the least busy one.
    public var ioThread: Int?
    /// The socket's own routing identity, 1…255 bytes. If nil, the ROUTER at the other end generates one.
    public var routingID: [UInt8]?
    /// The length of the listening socket's queue of unaccepted connections.
    public var backlog: Int32 = 256
    /// How peers are authenticated.
    public var security: Security = .insecure

    /// Creates options with the default values.
    public init() {}
}

/// How a socket authenticates.
public enum Security: Sendable {
    /// No encryption and no authentication (ZMTP NULL). It is used only if the configuration asks for it.
    case insecure
    /// Encrypts, and asks the ZAP handler of the context about every client. `certificate` needs its secret key.
    case server(certificate: Certificate, domain: String = Security.domain)
    /// Encrypts towards a server whose public key is known. `certificate` needs its secret key.
    case client(certificate: Certificate, serverKey: PublicKey)

    /// The ZAP domain of Carillon's sockets unless another is given. Peers never see it.
    public static let domain = "carillon"
}
