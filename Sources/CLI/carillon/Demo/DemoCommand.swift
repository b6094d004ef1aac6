internal import CLinux
internal import CarillonConfiguration
internal import CarillonTerminal
internal import Codes

/// `carillon demo`: a real match through a real node to simulated phones, with its promises checked at the end.
enum DemoCommand {
    static let command = Command(
        "demo", "Replay a cricket match through a cluster to simulated phones.",
        details: """
            Starts an APNs simulator and three nodes on loopback with new keys, and publishes every ball of the 2024 \
            Indian Premier League final (data from Cricsheet, match 1426312). One start reaches the followers of \
            both teams: by a channel on iOS 18, by tokens on iOS 17, and through FCM on Android. During the second \
            innings, it kills the node that owns the match with SIGKILL, then restarts it. Exits with status 0 if \
            every online device shows the final score, no device reverted to an older state, no acknowledged event was \
            lost, no alert was duplicated and the match failed over; otherwise with status 1. With --existing, it \
            uses the configured cluster, whose simulator must be running with the schemas in Deploy/match.json.
            """,
        options: [
            .flag("plain", "Print lines instead of a live view; for pipes and CI."),
            .integer("seconds", 5...3600, "How long the match takes.").fallback("60"),
            .integer("devices", 1...1_000_000, "Devices on iOS 18, which use the channel.").fallback("3000"),
            .integer("tokens", 1...10_000, "Devices on iOS 17, which use update tokens.").fallback("300"),
            .integer("nodes", 1...9, "Cluster size; one node is killed if there are several.").fallback("3"),
            .flag("no-kill", "Do not kill a node."),
            .word("sabotage", DemoPlan.sabotages, "Inject a fault that the final checks must detect."),
            .flag("keep", "Keep the directory with configuration, keys, data and logs."),
            .flag("existing", "Use the configured cluster, which must be running."),
            .path(
                "orders", "FILE",
                "With --existing: a file or pipe that receives `kill NAME` and `start NAME` lines."
            ),
        ],
        examples: [
            CommandExample("carillon demo", "Shows the match in about a minute."),
            CommandExample("carillon demo --plain --seconds 15", "Runs faster, with plain output."),
            CommandExample("carillon demo --sabotage reorder", "Exits with status 1: updates were reordered."),
            CommandExample("carillon demo --nodes 1", "Runs a single node."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let defaults = DemoSettings()
        let plan = DemoPlan(
            seconds: invocation.integer("seconds") ?? defaults.durationSeconds,
            channelDevices: invocation.integer("devices") ?? defaults.channelDevices,
            tokenDevices: invocation.integer("tokens") ?? defaults.tokenDevices,
            offlinePercent: defaults.offlinePercent, latePercent: defaults.latePercent,
            sabotage: invocation.text("sabotage"), kills: !invocation.flag("no-kill"))
        // Blocked before there is any other thread.
        let signals = Signals(SIGINT, SIGTERM)
        let screen = Screen(
            descriptor: invocation.asksForJSON ? 2 : 1, plain: invocation.flag("plain"),
            environment: program.environment)
        let cluster =
            invocation.flag("existing")
            ? try DemoCluster(program, orders: invocation.text("orders"))
            : try DemoCluster(program: try ownPath(), nodes: invocation.integer("nodes") ?? 3)
        InterruptedDemo.watch(signals, removing: invocation.flag("keep") ? nil : cluster.directory)
        let output = DemoOutput(screen, painter: program.console.painter)
        let hasPassed: Bool = try Demo(plan, cluster, output).run(keepsFiles: invocation.flag("keep"))
        let calledAs: String = CommandLine.arguments.first ?? "carillon"
        output.printNextStep(
            program: calledAs.contains("/") ? try ownPath() : calledAs, wentAsPlanned: hasPassed || plan.sabotage != nil
        )
        if invocation.asksForJSON { program.console.write("{\"passed\":\(hasPassed)}\n") }
        return hasPassed ? .success : .failed
    }

    /// The running program, which the demo starts again as node and simulator.
    static func ownPath() throws(Fault) -> String {
        var path = [CChar](repeating: 0, count: 4096)
        let count = readlink("/proc/self/exe", &path, path.count)
        guard count > 0 else { throw Fault(.internalTrouble, "/proc/self/exe cannot be read") }
        return String(decoding: path[..<count].map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
    }
}
