internal import CLinux
internal import CarillonAPNsSimulator
internal import CarillonConfiguration
internal import CarillonNode
internal import CarillonTelemetry
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops

/// `carillon node`: runs one node until SIGTERM or SIGINT.
enum NodeCommand {
    static let command = Command(
        "node", "Run a node of the cluster.",
        details: """
            On SIGTERM or SIGINT, the node hands off its shards, rejects new events, finishes requests in flight and \
            exits. SIGUSR1 also waits for its replicas to move and removes it from the cluster permanently. A second \
            signal exits immediately, which is safe: acknowledged events are on disk. SIGHUP reloads the \
            configuration.
            """,
        options: [
            .text("name", "NAME", "The node to run. Optional if there is only one [node.NAME] section.")
                .variable("CARILLON_NAME"),
            .flag("check", "Check files, keys, ports, disk and memory without starting the node."),
            .flag("dry-run", "The same as --check."),
            .flag("restored", "Start after restoring all nodes from backups, without resending old events."),
            .flag(
                "container",
                "First set up the node from variables (Docs/Hosting.md). A single node serves plain HTTP on every "
                    + "interface."),
            .flag("end-with-parent", "Exit when the parent process exits."),
        ],
        examples: [
            CommandExample("carillon node", "Runs a single-node cluster."),
            CommandExample("carillon node --config cluster.toml --name n1", "Runs node n1."),
            CommandExample("carillon node --name n1 --check", "Checks that n1 can start."),
        ])

    /// After this time a start or a reload is taken to be over, and the memory that it needed is given back.
    private static let startSeconds = 3

    /// Reports everything that would keep the node from starting, with the exit status that a start would have.
    /// An expired certificate allows a start, and gives the status of an unhealthy node.
    private static func check(_ program: Program, _ settings: Settings, _ name: String, isRestored: Bool) -> ExitStatus
    {
        let findings = NodeCheck.findings(settings, name: name, isRestored: isRestored) { program.console.warn($0) }
        for warning in findings.warnings { program.console.warn(warning) }
        let statuses = findings.faults.map { program.console.fail($0) }
        if findings.running != nil { program.console.say("Memory is checked only while the node is stopped.") }
        let runs = findings.running.map { "is running: \($0.detail)" }
        let isUnhealthy = findings.warnings.contains { $0.code == .certificateExpired }
        if let runs, !statuses.isEmpty {
            program.console.say("\(settings.file): node \(name) \(runs); a restart would fail")
        } else if statuses.isEmpty {
            let verdict = runs.map { "\($0); it can restart" } ?? "can start"
            program.console.say("\(settings.file): node \(name) \(verdict)\(isUnhealthy ? ", but is unhealthy" : "")")
        }
        let json: JSONValue = ["node": .string(name), "can_start": .bool(statuses.isEmpty)]
        if program.console.format == .json { program.console.write(json.pretty + "\n") }
        return statuses.first ?? (isUnhealthy ? .unhealthy : .success)
    }

    /// The node that is named, or the only one.
    private static func name(_ invocation: Invocation, _ settings: Settings) throws(Fault) -> String {
        let names = settings.nodes.map(\.name)
        guard let name = invocation.text("name") else {
            guard settings.thisNode == nil else {
                throw Fault(
                    .argumentMissing, "[this_node] needs a name; pass --name or set CARILLON_NAME", at: "--name")
            }
            guard names.count == 1 else {
                throw Fault(.argumentMissing, "choose a node: \(names.joined(separator: ", "))", at: "--name")
            }
            return names[0]
        }
        guard names.contains(name) else {
            throw Fault(.unknownNode, "no section [node.\(name)]", at: settings.file)
        }
        return name
    }

    /// Starts the simulator as a child that prints what its phones show, so that trying Carillon takes one command.
    /// Returns nil if a simulator is already running and still is after 2 s; one left by a killed node ends sooner.
    private static func startSimulator(_ settings: Settings, variables: [String: String]) throws(Fault) -> ChildProcess?
    {
        let deadline = Clock.bootMilliseconds() + 2_000
        while (try? SimulatorControl(path: settings.simulator.controlSocket)) != nil {
            guard Clock.bootMilliseconds() < deadline else { return nil }
            Waiting.pause(milliseconds: 50)
        }
        let program = try DemoCommand.ownPath()
        let arguments = ["apns-simulator", "--config", settings.file, "--watch", "--end-with-parent"]
        let child: ChildProcess
        do throws(ChildProcess.StartFailure) {
            child = try ChildProcess(
                program: program, arguments: arguments, environment: variables.map { "\($0)=\($1)" })
        } catch {
            throw Fault(.inputUnreadable, "\(error)", at: program)
        }
        let patience = Clock.bootMilliseconds() + 20_000
        while (try? SimulatorControl(path: settings.simulator.controlSocket)) == nil {
            // A simulator that exited has printed why. Fail, because the node could deliver nothing without it.
            guard child.poll() == nil, Clock.bootMilliseconds() < patience else {
                throw Fault(.simulatorUnreachable, "the simulator did not start", at: settings.simulator.controlSocket)
            }
            Waiting.pause(milliseconds: 20)
        }
        return child
    }

    private static func awaitAddresses(of node: NodeSettings, _ console: Console) throws(Fault) {
        let hosts = ListenerHosts(node)
        try hosts.wait { console.warn($0) }
        for warning in hosts.warnings { console.warn(warning) }
    }

    /// Waits for the next signal, and gives memory back once the start or reload before it is over.
    private static func wait(for signals: inout Signals) -> Int32 {
        if let signal = signals.next(withinSeconds: startSeconds) { return signal }
        CarillonNode.trimMemory()
        return signals.next()
    }

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let isTrial: Bool = invocation.flag("check") || invocation.flag("dry-run")
        if invocation.flag("container") {
            let wasSetUp: Bool = try ContainerVolume(program).prepare(isTrial: isTrial)
            if isTrial, !wasSetUp {
                program.console.report("\(program.configPath): a node can be set up", json: ["can_start": true])
                return .success
            }
        }
        return try run(program.confiningPlainHTTP(), invocation, isTrial: isTrial)
    }

    private static func credentials(_ program: Program, _ invocation: Invocation, _ settings: Settings) throws(Fault)
        -> NodeCredentials
    {
        guard invocation.flag("container") else { return NodeCredentials() }
        return try NextCredentials(settings, ContainerVariables(program.environment)).forNode()
    }

    private static func run(_ program: Program, _ invocation: Invocation, isTrial: Bool) throws(Fault) -> ExitStatus {
        var settings = try program.settings()
        let name = try name(invocation, settings)
        try program.requireClusterVariables(settings, node: name)
        for warning in settings.setupWarnings { program.console.warn(warning) }
        for secret in settings.furtherSecrets where !invocation.flag("container") && !isTrial {
            program.console.warn(Fault(variable: secret.variable, "takes effect only with --container"))
        }
        if isTrial, invocation.flag("container") { FurtherCredentials.omitUnwritten(from: &settings) }
        if isTrial { return check(program, settings, name, isRestored: invocation.flag("restored")) }
        if invocation.flag("restored"), let node = settings.node(name) { try NodeCheck.requireBackup(of: node) }
        if let node = settings.node(name) { try awaitAddresses(of: node, program.console) }
        let credentials: NodeCredentials = try credentials(program, invocation, settings)
        let simulator =
            settings.simulator.startsWithNode ? try startSimulator(settings, variables: program.environment) : nil
        defer { simulator?.end() }
        var signals = Signals(SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2)
        if invocation.flag("end-with-parent") { ParentWatch.start() }
        CarillonNode.hideMemory()
        let (log, writer) = program.log(settings.log)
        defer { writer.stop() }
        // Only the first run that takes part finds the backup.
        var isRestored = invocation.flag("restored")
        var hasBegunAnew = false
        while true {
            let keepsDirectory = Lock<Bool?>(nil)
            let node = try CarillonNode.start(
                settings, name: name, log: log, isRestored: isRestored,
                hasBegunAnew: hasBegunAnew, readSettings: program.loader,
                simulator: SimulatorAppPhones.control(settings), credentials: credentials
            ) { keeps in
                keepsDirectory.withLock { $0 = keeps }
                kill(getpid(), SIGUSR2)
            }
            var signal = wait(for: &signals)
            while signal == SIGHUP || signal == SIGUSR2 && keepsDirectory.withLock({ $0 }) == nil {
                if signal == SIGHUP { node.reload() }
                signal = wait(for: &signals)
            }
            guard signal == SIGUSR2 else {
                // From here on a second request to stop ends the process at once. A reload must not do that.
                signals.release(except: SIGHUP, SIGUSR2)
                node.beginStop()
                Waiting.pause(milliseconds: .init(settings.node(name)?.shutdownDelayMilliseconds ?? 0))
                let hasEnded = node.stop(withinMilliseconds: 10_000, isFinal: signal == SIGUSR1)
                if signal == SIGUSR1, !node.hasLeft { throw Fault(.notLeft, at: name) }
                return hasEnded ? .success : .internalError
            }
            guard node.abandon() else { return .internalError }
            isRestored = isRestored && node.endedUnconfirmed
            if keepsDirectory.withLock({ $0 }) == false {
                try CarillonNode.putAside(settings, name: name)
                hasBegunAnew = true
            }
            // A file that has become unusable must not undo the reloads since the first start.
            settings = (try? program.load().get().settings) ?? node.reloadedSettings ?? settings
        }
    }
}
