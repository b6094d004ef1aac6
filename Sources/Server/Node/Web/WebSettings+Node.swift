internal import CarillonAPI
internal import CarillonConfiguration
internal import CarillonGateway
import CarillonPrimitives
internal import CarillonTelemetry
internal import CarillonWeb
internal import Codes
internal import Loops

extension WebSettings {
    /// A node's HTTP settings from the configuration; nil if it has no HTTP listener.
    init?(_ settings: Settings, _ node: NodeSettings) {
        self.init()
        api = Place(endpoint: node.http)
        probes = Place(endpoint: node.probes)
        phones = Phones(settings, node)
        guard api != nil || probes != nil || phones != nil else { return nil }
        if !node.httpCertificateFile.isEmpty { identityFiles = (node.httpCertificateFile, node.httpKeyFile) }
        if !settings.cluster.insecure {
            tokens = [KeySettings.Role.admin, .producer, .reader].map { ($0.rawValue, settings.keys.directory(of: $0)) }
        }
        limits.connections = settings.limits.httpConnections
        limits.connectionsPerAddress = settings.limits.httpConnectionsPerAddress
        limits.proxies = TrustedProxies(settings.network.trustedProxies)
    }
}

extension TrustedProxies: ProxyTrust {}

extension WebSettings.Place {
    /// Parses an endpoint; nil if it is empty or invalid. Port `*` means any free port. Configuration files may not use
    /// it, because callers could not find the port.
    init?(endpoint text: String) {
        if let endpoint = Endpoint(text) {
            self.init(host: endpoint.host, port: UInt16(clamping: endpoint.port))
        } else if text.hasPrefix("tcp://"), text.hasSuffix(":*") {
            self.init(host: Endpoint(host: text.dropFirst(6).dropLast(2), port: 0).host, port: 0)
        } else {
            return nil
        }
    }
}

extension ProducerTransport {
    /// Opens the ports for HTTP; nil when the node has none.
    func openWeb(
        _ settings: Settings, _ node: NodeSettings, _ rules: Lock<GatewaySettings>, simulator: SimulatorAccess.Control?,
        thread: LoopThread, log: Logger
    ) throws(Fault) -> WebService? {
        guard let places = WebSettings(settings, node) else { return nil }
        var listener = ListenerNode(settings, rules, thread: thread, quotaTracker: quotaTracker, audit: audit, log: log)
        listener.simulator = SimulatorAccess(settings, rules, control: simulator)
        listener.credentials = credentials.gate
        listener.phoneRefused = { [audit] in audit.refused($0) }
        listener.refusalOrdered = { [audit] in audit.eventLog.order($0, of: $1, by: $2, isSettled: $3) }
        listener.requestRefused = { [audit] in audit.eventLog.add($0, of: $1, by: $2) }
        return try closingOnFault { () throws(Fault) in
            try PortRetry(log).open { () throws(Fault) in try WebService(places, listener) }
        }
    }
}

extension ListenerNode {
    /// Connects the HTTP service to a node whose core runs on `thread`. `rules` are the gateway's current settings.
    init(
        _ settings: Settings, _ rules: Lock<GatewaySettings>, thread: LoopThread, quotaTracker: Lock<QuotaTracker>,
        audit: AuditLog, log: Logger
    ) {
        let isInsecure = settings.cluster.insecure
        self.init(
            asked: Mailbox(capacity: 1 << 16, wakeup: thread.wakeup),
            limitReached: { name, connections, bytes in
                guard !isInsecure else { return nil }
                let now = Clock.bootMilliseconds()
                return quotaTracker.withLock {
                    $0.countRequest(of: name, connections: connections, bytes: bytes, now: BootTime(milliseconds: now))
                }
            },
            batchRefused: { name in quotaTracker.withLock { $0.refused(name, .batchLines) } },
            workRefused: { name in quotaTracker.withLock { $0.refused(name, .httpWork) } },
            linter: { owner, target in
                rules.withLock { $0 }.linter(of: target, user: owner.name, role: Role(rawValue: owner.role))
            },
            metrics: { NodeMetrics.text($0, withNames: false) },
            refused: { fault, address in audit.refused(fault, from: address) },
            warn: { fault in log.warning("web", ["code": .string(fault.code.id), "text": .text(fault)]) })
    }
}
