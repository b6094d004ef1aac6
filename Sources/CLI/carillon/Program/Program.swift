internal import CLinux
internal import CarillonConfiguration
internal import CarillonTelemetry
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops

/// What every command works with: the console, the environment, the configuration when it is asked for.
struct Program {
    /// Where the Debian package and the image keep the configuration.
    static let systemConfigPath: String = "/etc/carillon/cluster.toml"

    private(set) var environment: [String: String]
    let console: Console
    /// The error from writing to standard output, if any.
    private let loss: Lock<Fault?>
    /// Where the configuration is, or is to be.
    let configPath: String
    let commandConnection = CommandConnection()
    private let askedSettings = Lock<Settings?>(nil)

    init(environment: [String: String], invocation: Invocation?) {
        var environment = environment
        // The configuration needs the node's name for [this_node].
        if let invocation, ["node", "cluster recover"].contains(invocation.command) {
            environment["CARILLON_NAME"] = invocation.text("name")
        }
        let isContainer: Bool =
            invocation.map { ["node", "apns-simulator"].contains($0.command) && $0.flag("container") } ?? false
        // Hosting platforms pass fields that were left blank as empty variables.
        if isContainer { environment = environment.filter { !$0.key.hasPrefix("CARILLON_APP_") || !$0.value.isEmpty } }
        self.environment = environment
        let path: String = invocation?.text("config") ?? "cluster.toml"
        let isDefault: Bool = invocation.map { $0.origin("config") == .fallback && $0.command != "init" } ?? false
        let places: [String] = isContainer ? [ContainerVolume.configPath] : Self.defaultPlaces(after: path)
        configPath = isDefault ? places.first { access($0, F_OK) == 0 } ?? places[0] : path
        let loss = Lock<Fault?>(nil)
        self.loss = loss
        console = Console(
            format: invocation?.text("output").flatMap(OutputFormat.init(rawValue:)) ?? .table,
            environment: environment, noColor: invocation?.flag("no-color") ?? false
        ) { fault in loss.withLock { $0 = fault } }
    }

    /// Where to look for the configuration. In the image's working directory, the volume's comes first.
    private static func defaultPlaces(after local: String) -> [String] {
        var below = stat()
        var volume = stat()
        let isAboveVolume: Bool =
            stat("single/cluster.toml", &below) == 0 && stat(ContainerVolume.configPath, &volume) == 0
            && (below.st_dev, below.st_ino) == (volume.st_dev, volume.st_ino)
        return isAboveVolume ? [ContainerVolume.configPath] : [local, systemConfigPath, ContainerVolume.configPath]
    }

    /// The final exit status: success becomes a failure if the output could not be written.
    func end(_ status: ExitStatus) -> ExitStatus {
        guard status == .success, let loss = loss.withLock({ $0 }) else { return status }
        return console.fail(loss)
    }

    /// Reads and checks the configuration; several problems are all shown, the last one is thrown.
    func settings() throws(Fault) -> Settings { try settings(of: load()) }

    private func settings(of result: Result<LoadedSettings, SettingsProblems>) throws(Fault) -> Settings {
        switch result {
        case .success(let loaded):
            for warning in loaded.warnings { console.warn(warning) }
            return loaded.settings
        case .failure(let problems):
            for fault in problems.faults.dropLast() { _ = console.fail(fault) }
            throw problems.faults.last ?? Fault(.internalTrouble)
        }
    }

    /// Checks a configuration that is not written yet. Its warnings are left for when it is read.
    func settings(_ text: [UInt8]) throws(Fault) -> Settings {
        try Settings.parse(text, file: configPath, environment: overrides()).mapError { $0.faults[0] }.get().settings
    }

    /// Like `settings()`, but errors become warnings as long as the nodes can be read: a mistake elsewhere in the file
    /// must not keep an operator from querying the cluster. The file is read once for all of a command's requests.
    func settingsToAsk() throws(Fault) -> Settings {
        if let known = askedSettings.withLock({ $0 }) { return known }
        let read: Settings = try readableSettings()
        askedSettings.withLock { $0 = read }
        return read
    }

    private func readableSettings() throws(Fault) -> Settings {
        let result: Result<LoadedSettings, SettingsProblems> = load()
        guard case .failure(let problems) = result, let readable = problems.readable, !readable.nodes.isEmpty else {
            return try settings(of: result)
        }
        for fault in problems.faults + problems.warnings { console.warn(fault) }
        return readable
    }

    func load() -> Result<LoadedSettings, SettingsProblems> { loader() }

    /// Reads the configuration whenever it is called.
    var loader: @Sendable () -> Result<LoadedSettings, SettingsProblems> {
        let variables = Grammar.carillon.variables.union(Self.ownVariables).union(ContainerVariables.own)
        let environment = Result<[String: String], Fault>(catching: overrides)
        return { [configPath] in
            environment.mapError(SettingsProblems.init).flatMap {
                Settings.load(path: configPath, environment: $0, otherVariables: variables)
            }
        }
    }

    /// The cluster, if this runs in one of its containers. Loading the configuration reports invalid variables.
    var peers: ContainerPeers? { try? ContainerPeers(environment) }

    /// The variables that override settings.
    private func overrides() throws(Fault) -> [String: String] {
        try ContainerPeers(environment).map { ClusterOverrides($0, environment).environment } ?? environment
    }

    /// The program for a cluster's container, which must not offer plain HTTP to the network unasked.
    func confiningPlainHTTP() -> Program {
        guard let peers, let node = (try? load().get())?.settings.node(peers.own.name) else { return self }
        var confined: Program = self
        let moved: [String: String] = ClusterOverrides(peers, environment).confiningPlainHTTP(of: node)
        for (name, endpoint) in moved.sorted(by: <) {
            confined.environment[name] = endpoint
            console.say(
                "Plain HTTP stays on \(endpoint), since no port mapping guards it. \(name) sets another address.")
        }
        return confined
    }

    /// Variables beginning with CARILLON_ that tools beside the command read.
    private static let ownVariables: Set<String> = [
        "CARILLON_BINARY", "CARILLON_BENCHMARKS", "CARILLON_SEED", "CARILLON_UPDATE_DOCS", RemoteCluster.tokenVariable,
    ]

    /// A log on standard error as configured; stop the writer at the end.
    func log(_ settings: LogSettings) -> (Logger, LogWriter) {
        let format: LogFormat =
            switch settings.format {
            case .auto: console.diagnosticsAreTerminal ? .text : .json
            case .json: .json
            case .text: .text
            }
        let writer = LogWriter(
            format: format, journal: LogWriter.isJournal(environment: environment), linesMax: settings.linesMax)
        writer.start()
        return (Logger(writer, level: LogLevel(name: settings.level.rawValue) ?? .info, component: "node"), writer)
    }
}
