/// What a `MeshPort` needs to know.
public struct MeshSettings: Sendable {
    /// Where the control plane listens, `tcp://HOST:PORT`.
    public var control: String
    /// Where the data plane listens.
    public var data: String
    /// The node's secret certificate and its allow-list. Nil disables encryption and authentication.
    public var security: Security?
    /// Most bytes that wait for one peer on the control plane; what exceeds them is dropped.
    public var controlBytesMax = 8 << 20
    /// Most bytes that wait for one peer on the data plane.
    public var dataBytesMax = 64 << 20
    /// The most unread bytes per peer on the control plane; beyond that, its connections are cut. The limit is higher
    /// than what an honest peer queues on its own side.
    public var controlWaitingMax = 16 << 20
    /// The most unread bytes per peer on the data plane.
    public var dataWaitingMax = 128 << 20
    /// I/O threads of the two planes; nil: whichever has least to do.
    public var ioThreads: (control: Int, data: Int)?
    /// Resolves host names. It is the system's resolver, unless a test replaces it.
    public var lookUp: NameResolver.LookUp = NameResolver.addresses(of:)

    /// Called for each connection that was cut, or refused before presenting a key; `Authenticator` reports the other
    /// refusals. If a limit was exceeded, `Fault.place` names it.
    public var whenRefused: @Sendable (RefusedConnection) -> Void = { _ in }

    /// Called ten times a second with the connection changes and the accept times (milliseconds since boot) of
    /// connections that have sent no message yet. The connection limit that is checked during handshakes relies on
    /// these. It is not called without encryption.
    public var whenLooked: @Sendable (_ changes: [ProducerPort.Change], _ silentSince: [Int64]) -> Void = { _, _ in }

    /// How nodes authenticate each other.
    public struct Security: Sendable {
        /// ZAP domain of nodes; see `Authenticator`.
        public static let domain = "nodes"

        /// This node's certificate, with its secret.
        public var certificate: Certificate
        /// The certificates of all nodes. An `Authenticator` must let them in under `domain`.
        public var allowList: AllowList
        /// The name of the certificate that all nodes use; nil if each has its own.
        public var sharedName: String?

        /// Creates the security settings.
        public init(certificate: Certificate, allowList: AllowList) {
            self.certificate = certificate
            self.allowList = allowList
        }
    }

    /// Begins with the defaults.
    public init(control: String, data: String, security: Security?) {
        self.control = control
        self.data = data
        self.security = security
    }
}

/// The two planes between nodes. They share neither ports nor queues, so a heartbeat never waits behind bulk data.
public enum MeshPlane: Sendable, Hashable, CaseIterable {
    /// Membership, consensus, leases.
    case control
    /// Replication, catch-up and forwarded requests.
    case data
}
