/// The endpoints, security settings and queue limits of a `MeshPort`.
public struct MeshSettings: Sendable {
    /// Where the control plane listens, `tcp://HOST:PORT`.
    public var control: String
    /// Where the data plane listens.
    public var data: String
    /// The node's secret certificate and its allow-list. Nil disables encryption and authentication.
    public var security: Security?
    /// The most bytes that may be queued for sending to one peer on the control plane. Further messages are dropped.
    public var controlBytesMax = 8 << 20
    /// The most bytes that may be queued for sending to one peer on the data plane. Further messages are dropped.
    public var dataBytesMax = 64 << 20
    /// The most bytes from one peer that may wait unread on the control plane before its connections are closed. It is
    /// higher than `controlBytesMax`, which is all that an honest peer queues.
    public var controlWaitingMax = 16 << 20
    /// The most bytes from one peer that may wait unread on the data plane before its connections are closed.
    public var dataWaitingMax = 128 << 20
    /// The index of the libzmq I/O thread that serves each plane. If nil, libzmq picks the least busy one.
    public var ioThreads: (control: Int, data: Int)?
    /// Resolves host names. It is the system's resolver, unless a test replaces it.
    public var lookUp: NameResolver.LookUp = NameResolver.addresses(of:)

    /// Called for each connection that was cut, or refused before presenting a key; `Authenticator` reports the other
    /// refusals. If a limit was exceeded, `Fault.place` names it.
    public var whenRefused: @Sendable (RefusedConnection) -> Void = { _ in }

    /// Called ten times a second, and only with encryption, to feed the connection limit that handshakes check.
    /// `changes` lists the connections that sent their first message or closed. `silentSince` has the accept time, in
    /// milliseconds since boot, of each connection that has sent no message yet.
    public var whenPolled: @Sendable (_ changes: [ProducerPort.Change], _ silentSince: [Int64]) -> Void = { _, _ in }

    /// How nodes authenticate each other.
    public struct Security: Sendable {
        /// The ZAP domain of the mesh's listening sockets, under which `Authenticator` checks other nodes' keys.
        public static let domain = "nodes"

        /// This node's certificate, with its secret.
        public var certificate: Certificate
        /// The certificates of all nodes. An `Authenticator` must let them in under `domain`.
        public var allowList: AllowList
        /// The name of the certificate that all nodes use; nil if each has its own.
        public var sharedName: String?

        /// Creates settings in which each node has its own certificate, until `sharedName` is set.
        public init(certificate: Certificate, allowList: AllowList) {
            self.certificate = certificate
            self.allowList = allowList
        }
    }

    /// Creates settings with these endpoints and the default limits.
    public init(control: String, data: String, security: Security?) {
        self.control = control
        self.data = data
        self.security = security
    }
}

/// The two kinds of traffic between nodes. They share neither ports nor queues, so a heartbeat never waits behind bulk
/// data.
public enum MeshPlane: Sendable, Hashable, CaseIterable {
    /// Membership, consensus, leases.
    case control
    /// Replication, catch-up and forwarded requests.
    case data
}
