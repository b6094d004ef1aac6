internal import CarillonConfiguration
internal import CarillonGateway
import CarillonPrimitives
internal import CarillonTelemetry
internal import Codes
internal import Loops
internal import Messaging
internal import Wire

/// The parts between the network and the core: the ZeroMQ context, the allow-list with its ZAP handler, and the
/// producers' port.
struct ProducerTransport {
    /// The ZeroMQ authentication (ZAP) domain of producers, readers and admins. Connections between nodes use another.
    static let domain = "producers"

    let context: MessagingContext
    let allowList: AllowList?
    let credentials: NodeCredentials
    let authenticator: Authenticator?
    let port: ProducerPort
    /// The audit log, to which both the ZAP handler and the core write.
    let audit: AuditLog
    /// Tracks each caller's connections against its limits. The ZAP handler and the core thread share it.
    let quotaTracker: Lock<QuotaTracker>
    /// Tracks the connections of the other nodes against their limits, by the names in their certificates.
    let members = Lock(QuotaTracker([]))
    private let security: MeshSettings.Security?
    /// The node's own public key and, in a cluster, the allow-list of the other nodes; nil without certificates.
    let identity: (own: PublicKey, nodes: AllowList?)?

    var endpoint: String { port.endpoint }

    init(_ settings: Settings, _ node: NodeSettings, _ credentials: NodeCredentials, log: Logger) throws(Fault) {
        // In a cluster, the mesh's control plane gets a ZeroMQ I/O thread of its own, so that its messages never wait
        // behind other traffic.
        context = node.hasMesh ? MessagingContext(ioThreads: 2, socketsMax: 4096) : MessagingContext()
        let audit = AuditLog(log)
        self.audit = audit
        self.credentials = credentials
        let quotaTracker = Lock(QuotaTracker(settings.producers))
        self.quotaTracker = quotaTracker
        var options = SocketOptions()
        options.framesMax = ProducerProtocol.requestFramesMax
        options.frameBytesMax = Int64(settings.limits.frameBytes)
        options.sendHighWater = Int32(clamping: settings.limits.receiptsPerProducer)
        options.backlog = 1024
        options.ioThread = node.hasMesh ? 1 : nil
        guard !settings.cluster.insecure else {
            allowList = nil
            authenticator = nil
            security = nil
            identity = nil
            port = try Self.listen(node, .insecure, context, options, log: log)
            port.whenRefused = audit.refused
            return
        }
        let certificate = try Certificate.readOwn(settings.secretKeyFile(of: node))
        let list = try AllowList(Self.callerDirectories(settings.keys), extra: credentials.nextKeys)
        credentials.attach(callers: list)
        var producers = Authenticator.Domain(Self.domain, list, roles: [.producer, .reader, .admin]) {
            certificate, connection in
            let name = Certificate.name(ofUserID: certificate.userID)
            return quotaTracker.withLock {
                $0.allowsCaller(
                    connection, of: name, as: certificate.userID, now: .now())
            }
        }
        producers.objection = credentials.objection
        producers.limitReached = { Self.limit(of: Certificate.name(ofUserID: $0.userID), in: quotaTracker) }
        var domains = [producers]
        if node.hasMesh {
            let nodes = try AllowList([.node: settings.keys.directory(of: .node)], extra: credentials.nextKeys)
            domains.append(Self.meshDomain(nodes, members))
            security = Self.meshSecurity(certificate, nodes, settings.keys, members)
        } else {
            security = nil
        }
        authenticator = try Authenticator(
            context: context, domains: domains,
            report: { fault in
                log.warning("certificate ignored", ["code": .string(fault.code.id), "error": .text(fault)])
            }, whenRefused: audit.refused)
        allowList = list
        identity = (certificate.publicKey, security?.allowList)
        port = try Self.listen(node, .server(certificate: certificate, domain: Self.domain), context, options, log: log)
        port.whenRefused = audit.refused
    }

    private static func meshDomain(_ nodes: AllowList, _ members: Lock<QuotaTracker>) -> Authenticator.Domain {
        var domain = Authenticator.Domain(MeshSettings.Security.domain, nodes, roles: [.node]) { certificate, number in
            members.withLock {
                $0.allows(
                    number, of: certificate.name, as: certificate.userID,
                    now: .now())
            }
        }
        domain.limitReached = { limit(of: $0.name, in: members) }
        return domain
    }

    /// The limit at which `tracker` has just refused a handshake of `name`.
    private static func limit(of name: String, in tracker: Lock<QuotaTracker>) -> (name: String, text: String)? {
        tracker.withLock { $0.lastRefusal(of: name) }.map { ($0.limit.rawValue, $0.text(of: name)) }
    }

    private static func listen(
        _ node: NodeSettings, _ security: Security, _ context: MessagingContext, _ options: SocketOptions, log: Logger
    ) throws(Fault) -> ProducerPort {
        try PortRetry(log).open { () throws(Fault) in
            try ProducerPort(context: context, endpoint: node.producers, security: security, options: options)
        }
    }

    private static func callerDirectories(_ keys: KeySettings) -> [Certificate.Role: String] {
        [
            .producer: keys.directory(of: .producer), .admin: keys.directory(of: .admin),
            .reader: keys.directory(of: .reader),
        ]
    }

    private static func meshSecurity(
        _ certificate: Certificate, _ nodes: AllowList, _ keys: KeySettings, _ members: Lock<QuotaTracker>
    ) -> MeshSettings.Security {
        var security = MeshSettings.Security(certificate: certificate, allowList: nodes)
        guard !keys.sharedNodeKey.isEmpty else { return security }
        security.sharedName = keys.sharedNodeKey
        // All peers connect under the shared key's name, so its connection limits must be high enough for all of them.
        var limits = ProducerLimits.operators
        limits.connections = 2 * MeshPort.peersMax
        limits.connectionsPerMinute = 4 * MeshPort.peersMax
        members.withLock { [limits] in $0.use([keys.sharedNodeKey: ListenerLimits(limits)]) }
        return security
    }

    /// Binds the control and data sockets for traffic between nodes. Returns nil if the node has no such endpoints.
    func openMesh(_ node: NodeSettings, log: Logger) throws(Fault) -> MeshPort? {
        guard node.hasMesh else { return nil }
        var mesh = MeshSettings(control: node.control, data: node.data, security: security)
        mesh.ioThreads = (control: 0, data: 1)
        mesh.whenRefused = { [audit, members] refused in
            audit.refused(refused)
            guard let limit = CallerLimit(of: refused.fault), !refused.name.isEmpty else { return }
            members.withLock { $0.refused(refused.name, limit) }
        }
        mesh.whenPolled = { [members] changes, silentSince in
            members.withLock { $0.follow(changes, silentSince: silentSince, now: Clock.bootMilliseconds()) }
        }
        return try PortRetry(log).open { () throws(Fault) in try MeshPort(context: context, settings: mesh) }
    }

    /// Runs `body`, a later step of the node's startup. If it throws, closes the producers' port and the authenticator.
    func closingOnFault<Result: ~Copyable>(_ body: () throws(Fault) -> Result) throws(Fault) -> Result {
        do throws(Fault) {
            return try body()
        } catch {
            port.close()
            authenticator?.stop()
            throw error
        }
    }
}

extension NodeSettings {
    /// Whether the node has both the control and the data endpoint for traffic between nodes.
    fileprivate var hasMesh: Bool { !control.isEmpty && !data.isEmpty }
}
