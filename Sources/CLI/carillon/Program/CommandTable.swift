internal import CarillonTerminal
internal import Codes

/// Every command with what it runs.
enum CommandTable {
    typealias Body = @Sendable (Program, Invocation) throws(Fault) -> ExitStatus
    typealias Entry = (command: Command, body: Body)

    /// The commands by task, in the order of the help.
    static let groups: [(title: String, entries: [Entry])] = [
        ("Every day", everyday), ("Stop a bad deploy", incident), ("Get started", start), ("Events and cards", events),
        ("Devices and tokens", devices), ("Channels", channels), ("Investigate", investigation),
        ("Settings and keys", settings), ("Nodes", nodes), ("Backup and recovery", recovery), ("Other", other),
    ]

    static let all: [Entry] = groups.flatMap(\.entries)

    /// The commands that ask a node and change nothing.
    static let reading: Set<String> = [
        "status", "why", "log", "get", "names", "trace", "budget", "metrics", "shards", "members", "node list",
        "export", "activity list", "activity show", "app list", "channel list", "channel show", "device list",
        "event show", "topic list", "topic show",
    ]

    /// The commands that act on this machine's files, although they may seem to be about the cluster.
    private static let local: Set<String> = [
        "apns-simulator", "cluster recover", "config check", "init", "keys export", "keys list", "keys new",
        "keys rotate", "migrate",
    ]

    private static let everyday: [Entry] = [
        (StatusCommand.command, StatusCommand.run),
        (WhyCommand.command, WhyCommand.run),
        (LogCommand.command, LogCommand.run),
        (PutCommands.put, PutCommands.put),
        (PutCommands.end, PutCommands.end),
        (GetCommand.command, GetCommand.run),
        (ActivityListCommand.command, ActivityListCommand.run),
        (ActivityCommand.command, ActivityCommand.run),
        (AppListCommand.command, AppListCommand.run),
    ]

    private static let incident: [Entry] = [
        (AppPauseCommands.pause, AppPauseCommands.pause),
        (IncidentCommands.end, IncidentCommands.end),
        (IncidentCommands.reset, IncidentCommands.reset),
        (ChannelIncidentCommands.end, ChannelIncidentCommands.end),
        (ChannelIncidentCommands.reset, ChannelIncidentCommands.reset),
        (AppPauseCommands.resume, AppPauseCommands.resume),
    ]

    private static let start: [Entry] = [
        (DemoCommand.command, DemoCommand.run),
        (InitCommand.command, InitCommand.run),
        (NodeCommand.command, NodeCommand.run),
        (DoctorCommand.command, DoctorCommand.run),
        (SimulatorCommand.command, SimulatorCommand.run),
        (SchemaCommand.command, SchemaCommand.run),
        (LintCommand.command, LintCommand.run),
    ]

    private static let events: [Entry] = [
        (PublishCommand.command, PublishCommand.run),
        (EventCommand.command, EventCommand.run),
        (CardCommands.restart, CardCommands.run),
        (CardCommands.end, CardCommands.run),
        (ScheduleCommands.move, ScheduleCommands.move),
        (ScheduleCommands.cancel, ScheduleCommands.cancel),
        (ForgetCommands.activity, ForgetCommands.run),
    ]

    private static let devices: [Entry] = [
        (RegisterCommands.register, RegisterCommands.register),
        (RegisterCommands.unregister, RegisterCommands.unregister),
        (DeviceCommands.add, DeviceCommands.add),
        (DeviceCommands.list, DeviceCommands.list),
        (DeviceCommands.remove, DeviceCommands.remove),
        (TopicListCommand.command, TopicListCommand.run),
        (DeviceCommands.topic, DeviceCommands.topic),
        (UserEraseCommand.command, UserEraseCommand.run),
    ]

    private static let channels: [Entry] = [
        (ChannelCommands.create, ChannelCommands.create),
        (ChannelCommands.list, ChannelCommands.list),
        (ChannelCommands.show, ChannelCommands.show),
        (ChannelCommands.delete, ChannelCommands.delete),
        (ChannelCommands.restore, ChannelCommands.restore),
        (ReconcileCommand.command, ReconcileCommand.run),
        (ForgetCommands.channel, ForgetCommands.run),
    ]

    private static let investigation: [Entry] = [
        (NamesCommand.command, NamesCommand.run),
        (TraceCommand.command, TraceCommand.run),
        (BudgetCommand.command, BudgetCommand.run),
        (MetricsCommand.command, MetricsCommand.run),
        (ErrorsCommand.command, ErrorsCommand.run),
    ]

    private static let settings: [Entry] = [
        (ConfigCommands.check, ConfigCommands.check),
        (ConfigCommands.explain, ConfigCommands.explain),
        (ConfigCommands.initial, ConfigCommands.initial),
        (ReloadCommand.command, ReloadCommand.run),
        (KeysCommands.new, KeysCommands.new),
        (KeysCommands.list, KeysCommands.list),
        (KeysExportCommand.command, KeysExportCommand.run),
        (KeysRotateCommand.command, KeysRotateCommand.run),
    ]

    private static let nodes: [Entry] = [
        (MembersCommand.command, MembersCommand.run),
        (MembersCommand.alias, MembersCommand.run),
        (PlacementCommands.drain, PlacementCommands.drain),
        (PlacementCommands.resume, PlacementCommands.resume),
        (PlacementCommands.weight, PlacementCommands.weight),
        (NodeRemoveCommand.command, NodeRemoveCommand.run),
        (PlacementCommands.rebalance, PlacementCommands.rebalance),
        (ShardsCommand.command, ShardsCommand.run),
    ]

    private static let recovery: [Entry] = [
        (ExportCommand.command, ExportCommand.run),
        (ImportCommand.command, ImportCommand.run),
        (ShardRecoverCommand.command, ShardRecoverCommand.run),
        (ClusterRecoverCommand.command, ClusterRecoverCommand.run),
        (MigrateCommand.command, MigrateCommand.run),
    ]

    private static let other: [Entry] = [
        (SimulateCommand.command, SimulateCommand.run),
        (CompletionCommand.command, CompletionCommand.run),
        (VersionCommand.command, { program, _ in VersionCommand.run(program) }),
    ]

    /// What the command runs; the grammar only lets known names through.
    static func body(of name: String) -> Body {
        guard let entry = all.first(where: { $0.command.name == name }) else {
            preconditionFailure("command \(name) has no body")
        }
        return { program, invocation throws(Fault) in
            if local.contains(name), program.environment[RemoteCluster.urlVariable]?.isEmpty == false {
                let path: String = Printable.text(program.configPath)
                program.console.say(
                    "Note: carillon \(name) acts on local files (\(path)), not on the cluster at "
                        + "\(RemoteCluster.urlVariable).")
            }
            do throws(Fault) {
                return try entry.body(program, invocation)
            } catch {
                let isDryRun: Bool = invocation.declares("dry-run") && invocation.flag("dry-run")
                let fault: Fault = naming(error, in: invocation)
                throw isDryRun || reading.contains(name) ? fault.whileReading : fault
            }
        }
    }

    /// Adds the name that was not found, which a node leaves out because its caller knows it.
    private static func naming(_ fault: Fault, in invocation: Invocation) -> Fault {
        guard [.unknownKey, .unknownChannel].contains(fault.code), fault.place.isEmpty else { return fault }
        let options: [String] = ["activity", "channel"].filter(invocation.declares).compactMap(invocation.text)
        let names: [String] = options + (invocation.declaresArgument("NAME") ? invocation.arguments("NAME") : [])
        guard names.count == 1, !fault.detail.contains(" \(names[0])") else { return fault }
        return Fault(fault.code, fault.detail, at: Printable.text(names[0]))
    }
}

extension Grammar {
    /// The command line of `carillon`.
    static let carillon = Grammar(
        program: "carillon", summary: "Deliver iOS Live Activities and Android Live Updates.",
        examples: [
            CommandExample(
                #"carillon put order/7 '{"eta":12}' --user anna --attributes-type Order"#,
                "Starts or updates a card."),
            CommandExample("carillon demo", "Replays a cricket match to simulated phones."),
            CommandExample("carillon init", "Creates a single-node cluster for your app or the simulator."),
            CommandExample("carillon node --config cluster.toml --name n1", "Runs a node."),
        ],
        globals: [
            .path("config", "FILE", "Configuration file. If the default is missing, \(Program.systemConfigPath).")
                .variable("CARILLON_CONFIG").fallback("cluster.toml"),
            OutputFormat.option,
            .flag("no-color", "Disable colored output. NO_COLOR has the same effect."),
        ],
        groups: CommandTable.groups.map { ($0.title, $0.entries.map(\.command)) })
}
