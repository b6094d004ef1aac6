internal import CLinux
internal import CarillonAPNsSimulator
internal import CarillonClient
internal import CarillonConfiguration
internal import CarillonLocalCluster
internal import CarillonTerminal
internal import CarillonWeb
internal import Codes
internal import Loops

/// The cluster that the demo is shown on: its own, or one that runs already.
final class DemoCluster {
    private enum Home {
        /// Child processes with fresh keys.
        case own(LocalCluster)
        /// A cluster that is already running; requests to kill and start nodes are appended to the file `orders`.
        case existing(Program, Settings, orders: String?)
    }

    /// The console's reader, which has a section in the default configuration.
    private static let reader = "wall"
    /// Long enough that nodes do not warn of the token's expiry. It is valid only for the demo's own cluster.
    private static let tokenLifetimeMilliseconds: Int64 = 90 * 86_400_000

    private let home: Home
    /// Names of the nodes.
    let nodes: [String]
    /// The app that is published for.
    let app: String
    /// The app's bundle ID.
    let bundleID: String
    let sendsToAndroid: Bool

    /// A cluster of its own; nothing runs yet.
    init(program: String, nodes count: Int) throws(Fault) {
        var options = LocalCluster.Options(program: program)
        options.nodes = count
        options.schemas = MatchPayload.schemas
        options.variables["CARILLON_SIMULATOR_STRICT_PHONES"] = "true"
        // The match's hours pass in a minute, so an hourly allowance does not fit it.
        options.variables["CARILLON_BUDGET_APP_PRIORITY_10_PER_HOUR"] = "0"
        options.variables["CARILLON_READER_\(Self.reader.uppercased())_PAYLOADS"] = "true"
        options.variables["CARILLON_APP_\(LocalCluster.app.uppercased())_FCM_KEY_FILE"] =
            "data/simulator/service-account.json"
        let cluster = try LocalCluster(options)
        home = .own(cluster)
        nodes = cluster.nodes.map(\.name)
        app = LocalCluster.app
        bundleID = LocalCluster.bundleID
        sendsToAndroid = true
    }

    /// The running cluster of the configuration, whose simulator must know `MatchPayload.schemas`.
    init(_ program: Program, orders: String?) throws(Fault) {
        let settings = try program.settings()
        guard let app = settings.apps.first(where: { $0.environment == .simulator }) else {
            throw Fault(.danglingName, "no [app.NAME] has environment = \"simulator\"", at: settings.file)
        }
        home = .existing(program, settings, orders: orders)
        nodes = settings.nodes.map(\.name)
        self.app = app.name
        bundleID = app.bundleID
        sendsToAndroid = app.sendsToAndroid
    }

    /// What is said when the demo begins.
    var opening: String {
        switch home {
        case .own:
            nodes.count == 1
                ? "Starting an APNs simulator and node \(nodes[0]) with fresh keys …"
                : "Starting an APNs simulator and \(nodes.count) nodes with fresh keys …"
        case .existing(_, let settings, _): "Using the \(nodes.count) nodes of \(settings.file) …"
        }
    }

    /// Whether nodes can be killed and started.
    var canKill: Bool {
        switch home {
        case .own: nodes.count > 1
        case .existing(_, _, let orders): orders != nil && nodes.count > 1
        }
    }

    /// Whether a node is dead when `kill` returns. An order takes effect later.
    var killsAtOnce: Bool { if case .own = home { true } else { false } }

    /// The directory with keys, data and logs; nil for an existing cluster.
    var directory: String? {
        guard case .own(let cluster) = home else { return nil }
        return cluster.directory
    }

    /// Where the match can be watched in a browser; nil: nowhere.
    func console() throws(Fault) -> DemoScene.ConsoleLink? {
        switch home {
        case .own(let cluster):
            let directory = cluster.directory + "/data/keys/reader"
            try KeysCommands.makeDirectory(directory)
            let token = try AccessToken.make(
                name: Self.reader, directory: directory,
                expiresAtMilliseconds: Clock.wallMilliseconds() + Self.tokenLifetimeMilliseconds)
            return DemoScene.ConsoleLink(url: Self.page(cluster.nodes[0].http), password: token.text)
        case .existing(_, let settings, _):
            return settings.nodes.first { !$0.http.isEmpty }.map { DemoScene.ConsoleLink(url: Self.page(of: $0)) }
        }
    }

    /// The address of a node's console: at its advertised host, or at loopback for a wildcard without one.
    static func page(of node: NodeSettings) -> String {
        let endpoint = node.advertisedHTTP ?? Endpoint(node.http)?.at("127.0.0.1")
        return page(endpoint?.description ?? node.http, scheme: node.httpCertificateFile.isEmpty ? "http" : "https")
    }

    private static func page(_ endpoint: String, scheme: String = "http") -> String {
        "\(scheme)://\(endpoint.dropFirst("tcp://".count))/"
    }

    /// Starts what is not running, and connects to the simulator.
    func open() throws(Fault) -> SimulatorControl {
        switch home {
        case .own(let cluster):
            let control = try cluster.startSimulator()
            try cluster.startNodes()
            return control
        case .existing(_, let settings, _):
            return try SimulatorControl(path: settings.simulator.controlSocket, waitMilliseconds: 10_000)
        }
    }

    /// Ends what was started; removes the directory of an own cluster unless it is to be kept.
    func close(keep: Bool, _ output: DemoOutput) {
        guard case .own(let cluster) = home else { return }
        cluster.stop()
        if keep { output.printLine("Kept the demo's files in \(cluster.directory)") } else { cluster.remove() }
    }

    // MARK: Clients

    /// A producer's connection to all nodes.
    func producer() throws(Fault) -> CarillonClient.ProducerSettings {
        switch home {
        case .own(let cluster): return try cluster.clientSettings()
        case .existing(let program, let settings, _):
            return try program.connection(settings, NodeReach(), settings.nodes)
        }
    }

    /// An admin's connection to each node. The default timeout is short, so that a dead node delays the others little.
    func connections(timeoutMilliseconds: Int64 = 1000) throws(Fault) -> NodeConnections {
        var members: [NodeConnections.Member] = []
        for name in nodes { members.append((name, try admin(name, timeoutMilliseconds))) }
        return NodeConnections(members)
    }

    private func admin(_ name: String, _ timeoutMilliseconds: Int64) throws(Fault) -> CarillonClient.ProducerSettings {
        var connection: CarillonClient.ProducerSettings
        switch home {
        case .own(let cluster): connection = try cluster.clientSettings(admin: true, nodes: [name])
        case .existing(let program, let settings, _):
            connection = try program.connection(settings, NodeReach(), settings.nodes.filter { $0.name == name })
        }
        connection.answerMilliseconds = timeoutMilliseconds
        return connection
    }

    // MARK: Losses

    /// Kills a node with SIGKILL, or requests that through the orders file.
    func kill(_ name: String) throws(Fault) {
        switch home {
        case .own(let cluster): cluster.killNode(name)
        case .existing(_, _, let orders): try order("kill \(name)", orders)
        }
    }

    /// Restarts a node, or requests that through the orders file.
    func start(_ name: String) throws(Fault) {
        switch home {
        case .own(let cluster): try cluster.startNode(name)
        case .existing(_, _, let orders): try order("start \(name)", orders)
        }
    }

    private func order(_ line: String, _ path: String?) throws(Fault) {
        guard let path else { return }
        let file = crl_open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw Fault(.outputUnwritable, String(cString: strerror(crl_errno())), at: path) }
        defer { CLinux.close(file) }
        guard Descriptor.writeAll(file, line + "\n") else { throw Fault(.outputUnwritable, at: path) }
    }
}
