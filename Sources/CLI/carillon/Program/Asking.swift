internal import CLinux
internal import CarillonClient
internal import CarillonConfiguration
internal import CarillonTerminal
internal import Codes
internal import Loops
internal import Messaging
internal import Wire

/// The endpoint, identity and timeout with which a command connects to nodes.
struct NodeReach {
    /// Overrides the configured endpoint.
    var endpoint: String?
    /// Whose certificate; nil: the first admin's, or the first producer's.
    var user: String?
    /// Used if the keys directory has no certificate for the command.
    var spareCertificate: Certificate?
    /// How long an answer may take.
    var timeoutMilliseconds: Int64 = 5000
    /// For how long the command waits out a node's limit on new connections, if that is longer than the timeout.
    var limitPatienceMilliseconds: Int64 = 60_000
    /// Whether the command stops an incident, and so must get in ahead of those that a script is running.
    var isUrgent: Bool = false

    init() {}

    /// What the command line says; the command has `Program.askingOptions`.
    init(_ invocation: Invocation) {
        endpoint = invocation.text("endpoint")
        user = invocation.text("as")
        timeoutMilliseconds = invocation.milliseconds("timeout") ?? timeoutMilliseconds
        if [.commandLine, .environment].contains(invocation.origin("timeout")) { limitPatienceMilliseconds = 0 }
        isUrgent = invocation.command == "app pause"
    }

    /// A node admits an admin twice a second. Commands that wait try less often than that, each at its own pace, which
    /// leaves the next free place to an urgent one.
    var limitPolicy: LimitWait.Policy {
        LimitWait.Policy(
            patienceMilliseconds: limitPatienceMilliseconds,
            retryMilliseconds: isUrgent ? 150 : .random(in: 1_200...2_400))
    }
}

/// How a command reaches nodes: which endpoint, as whom.
extension Program {
    /// Options of every command that asks a node.
    static let askingOptions: [CommandOption] = RemoteCluster.options + directOptions

    /// Options for connecting over ZeroMQ.
    static let directOptions: [CommandOption] = [
        .text("node", "NAME", "Node to connect to. Defaults to any node that responds.")
            .variable("CARILLON_NODE"),
        .text("endpoint", "ENDPOINT", "Address to connect to, instead of the node's configured address.")
            .variable("CARILLON_ENDPOINT"),
        .text(
            "as", "NAME",
            "Admin, producer or reader to authenticate as. Defaults to the first admin, in alphabetical order, whose "
                + "secret key is on this host."
        )
        .variable("CARILLON_AS"),
        .duration("timeout", "How long to wait for a response. If set, it also bounds the wait at a connection limit.")
            .variable("CARILLON_TIMEOUT").fallback("5s"),
    ]

    /// Asks any node and waits for what `body` returns. All calls of a command share one connection.
    func ask<Response: Sendable>(
        _ invocation: Invocation, _ body: @escaping @Sendable (CarillonProducer) async throws(Refusal) -> Response
    ) throws(Fault) -> Response {
        try response(from: try commandConnection.client { () throws(Fault) in try client(invocation) }, body)
    }

    /// A client for any node, by `--url` or by the configuration.
    func client(_ invocation: Invocation) throws(Fault) -> CarillonProducer {
        let reach = NodeReach(invocation)
        if let remote = try RemoteCluster(self, invocation) {
            return remote.client(timeoutMilliseconds: reach.timeoutMilliseconds)
        }
        let settings = try settingsToAsk()
        return try CarillonProducer(try connection(settings, reach, try nodes(settings, invocation)))
    }

    /// Asks over a connection and waits for what `body` returns.
    func ask<Response: Sendable>(
        _ connection: CarillonClient.ProducerSettings,
        _ body: @escaping @Sendable (CarillonProducer) async throws(Refusal) -> Response
    ) throws(Fault) -> Response {
        let client = try CarillonProducer(connection)
        defer { Waiting.until { await client.close(flushMilliseconds: 1000) } }
        return try response(from: client, body)
    }

    private func response<Response: Sendable>(
        from client: CarillonProducer, _ body: @escaping @Sendable (CarillonProducer) async throws(Refusal) -> Response
    ) throws(Fault) -> Response {
        switch Waiting.result({ () async throws(Refusal) in try await body(client) }) {
        case .success(let response): return response
        case .failure(let refusal): throw explain(refusal)
        }
    }

    /// A refusal as a fault, with what the linter found.
    func explain(_ refusal: Refusal) -> Fault {
        guard let nack = refusal.nack else { return refusal.fault }
        for finding in nack.findings {
            let place: String = finding.line == 0 ? "" : "\(finding.line):\(finding.column)"
            let parts: [String] = [place, finding.severity.rawValue, finding.path, "\(finding.text) (\(finding.rule))"]
            console.say(parts.filter { !$0.isEmpty }.joined(separator: ": "))
        }
        let code = nack.known ?? refusal.fault.code
        var detail = nack.text
        // The node's text already ends with the advice, which the fault would print again.
        if detail.hasSuffix(code.action) {
            detail.removeLast(code.action.count)
            while detail.last == " " || detail.last == "." { detail.removeLast() }
        }
        if let retry = nack.retryMilliseconds {
            if detail.isEmpty { detail = code.meaning }
            if detail.hasSuffix(".") { detail.removeLast() }
            detail += "; retry in \(retry) ms"
        }
        return Fault(code, detail, at: nack.field)
    }

    // MARK: Nodes

    /// The nodes to ask: the one that is named, or all of the configuration.
    func nodes(_ settings: Settings, _ invocation: Invocation) throws(Fault) -> [NodeSettings] {
        guard let name = invocation.text("node") else {
            guard let first = settings.nodes.first else {
                let detail: String = "[this_node] has no name; set CARILLON_NAME to that of this host's node"
                throw Fault(.unknownNode, detail, at: settings.file)
            }
            guard let endpoint = invocation.text("endpoint") else { return settings.nodes }
            // An endpoint says which node is meant, if it is one of the configuration.
            return [settings.nodes.first { $0.clientEndpoint == endpoint } ?? first]
        }
        guard let node = settings.node(name) else {
            throw Fault(.unknownNode, "no section [node.\(Printable.text(name))]", at: settings.file)
        }
        return [node]
    }

    /// A connection to some nodes, tried in turn.
    func connection(
        _ settings: Settings, _ reach: NodeReach, _ nodes: [NodeSettings]
    ) throws(Fault) -> CarillonClient.ProducerSettings {
        var addresses: [CarillonClient.ProducerSettings.Node] = []
        // A node whose key was withdrawn must not keep a command from asking the others.
        let known = nodes.filter { hasKey($0, settings) }
        for node in known.isEmpty ? nodes : known {
            let endpoint = reach.endpoint ?? (node.name == peers?.own.name ? node.localEndpoint : node.clientEndpoint)
            guard !settings.cluster.insecure else {
                addresses.append(.init(endpoint))
                continue
            }
            // During a key rotation the node may use either key, so try both.
            for key in try serverKeys(of: node.name, settings) {
                addresses.append(.init(endpoint, serverKey: key))
            }
        }
        let own: Certificate?
        do { own = settings.cluster.insecure ? nil : try certificate(settings, reach.user) } catch {
            guard let spare = reach.spareCertificate else { throw error }
            own = spare
        }
        var connection = CarillonClient.ProducerSettings(nodes: addresses, certificate: own)
        connection.answerMilliseconds = reach.timeoutMilliseconds
        // Split the timeout so that every address is tried before it runs out.
        let turns = Int64(addresses.count) + 1
        if addresses.count > 1 { connection.connectMilliseconds = connection.answerMilliseconds / turns }
        connection.name = "carillon"
        connection.limitPolicy = reach.limitPolicy
        connection.whenLimited = { [console] in
            console.say("Waiting: the node holds back this connection, usually at its `connections_per_minute`.")
        }
        return connection
    }

    /// Whether a node can be asked from here: its public key is there, or none is needed.
    func hasKey(_ node: NodeSettings, _ settings: Settings) -> Bool {
        settings.cluster.insecure || CertificateFiles(settings, .node, node.name).exists
    }

    /// The certificate of the named admin, producer or reader, or of the first of these.
    private func certificate(_ settings: Settings, _ name: String?) throws(Fault) -> Certificate {
        let admins = settings.admins.map { (KeySettings.Role.admin, $0.name) }
        let producers = settings.producers.map { (KeySettings.Role.producer, $0.name) }
        let candidates = (admins + producers).filter { name == nil || $0.1 == name } + readers(settings, name)
        for (role, name) in candidates {
            let path = settings.keys.secretFile(role, name)
            if access(KeyDirectory.locate(path), R_OK) == 0 { return try Certificate.read(path, secret: true) }
        }
        guard let (role, first) = candidates.first else {
            if let name, Certificate.isName(name) {
                for role in [KeySettings.Role.admin, .producer]
                where access(KeyDirectory.locate(settings.keys.secretFile(role, name)), F_OK) == 0 {
                    let detail = "\(name) has a key, but no section [\(role.rawValue).\(name)]"
                    throw Fault(.danglingName, detail, at: settings.file)
                }
            }
            throw Fault(
                .certificateMissing, "'\(Printable.text(name ?? ""))' is not a configured admin, producer or reader",
                at: settings.file)
        }
        throw Fault(.certificateMissing, "", at: settings.keys.secretFile(role, first))
    }
}

extension Program {
    /// The named reader, or all readers, whose secret keys are readable. They are found by their files, because a
    /// reader needs no section in the configuration.
    fileprivate func readers(_ settings: Settings, _ name: String?) -> [(KeySettings.Role, String)] {
        let list = try? AllowList([.reader: settings.keys.directory(of: .reader)])
        let names = name.map { [$0] } ?? list?.snapshot.byName.keys.sorted() ?? []
        return names.filter { Certificate.isName($0) }
            .filter { access(KeyDirectory.locate(settings.keys.secretFile(.reader, $0)), R_OK) == 0 }
            .map { (.reader, $0) }
    }
}

extension CertificateFiles {
    /// The files of an owner where the configuration says that they are.
    init(_ settings: Settings, _ role: KeySettings.Role, _ name: String) {
        let name = role == .node ? settings.keys.nodeKeyName(name) : name
        self.init(directory: settings.keys.directory(of: role), name: name)
    }
}

extension NodeSettings {
    /// Where a client connects: the advertised endpoint, or loopback for a wildcard without `advertise_host`.
    var clientEndpoint: String {
        if let advertised = advertisedProducers { return advertised.description }
        return localEndpoint
    }

    /// Where a client in the node's own container connects, which may have no route to the advertised address.
    var localEndpoint: String {
        guard let bound = Endpoint(producers), bound.isWildcard else { return producers }
        return bound.at("127.0.0.1").description
    }
}
