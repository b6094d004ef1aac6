internal import CarillonTerminal
internal import Codes

/// Every command with what it runs.
enum CommandTable {
    typealias Body = @Sendable (Program, Invocation) throws(Fault) -> ExitStatus

    static let all: [(command: Command, body: Body)] = [
        (DemoCommand.command, DemoCommand.run),
        (InitCommand.command, InitCommand.run),
        (MigrateCommand.command, MigrateCommand.run),
        (DoctorCommand.command, DoctorCommand.run),
        (NodeCommand.command, NodeCommand.run),
        (MembersCommand.alias, MembersCommand.run),
        (PlacementCommands.drain, PlacementCommands.drain),
        (PlacementCommands.resume, PlacementCommands.resume),
        (PlacementCommands.weight, PlacementCommands.weight),
        (NodeRemoveCommand.command, NodeRemoveCommand.run),
        (SimulatorCommand.command, SimulatorCommand.run),
        (SimulateCommand.command, SimulateCommand.run),
        (KeysCommands.new, KeysCommands.new),
        (KeysCommands.list, KeysCommands.list),
        (KeysExportCommand.command, KeysExportCommand.run),
        (KeysRotateCommand.command, KeysRotateCommand.run),
        (ChannelCommands.create, ChannelCommands.create),
        (ChannelCommands.list, ChannelCommands.list),
        (ChannelCommands.show, ChannelCommands.show),
        (ChannelCommands.delete, ChannelCommands.delete),
        (ChannelCommands.restore, ChannelCommands.restore),
        (ReconcileCommand.command, ReconcileCommand.run),
        (ForgetCommands.channel, ForgetCommands.run),
        (PutCommands.put, PutCommands.put),
        (PutCommands.end, PutCommands.end),
        (PublishCommand.command, PublishCommand.run),
        (GetCommand.command, GetCommand.run),
        (EventCommand.command, EventCommand.run),
        (ActivityListCommand.command, ActivityListCommand.run),
        (ActivityCommand.command, ActivityCommand.run),
        (ForgetCommands.activity, ForgetCommands.run),
        (CardCommands.restart, CardCommands.run),
        (CardCommands.end, CardCommands.run),
        (ScheduleCommands.move, ScheduleCommands.move),
        (ScheduleCommands.cancel, ScheduleCommands.cancel),
        (RegisterCommands.register, RegisterCommands.register),
        (RegisterCommands.unregister, RegisterCommands.unregister),
        (DeviceCommands.add, DeviceCommands.add),
        (DeviceCommands.list, DeviceCommands.list),
        (DeviceCommands.remove, DeviceCommands.remove),
        (UserEraseCommand.command, UserEraseCommand.run),
        (DeviceCommands.topic, DeviceCommands.topic),
        (ExportCommand.command, ExportCommand.run),
        (ImportCommand.command, ImportCommand.run),
        (LintCommand.command, LintCommand.run),
        (SchemaCommand.command, SchemaCommand.run),
        (StatusCommand.command, StatusCommand.run),
        (BudgetCommand.command, BudgetCommand.run),
        (ReloadCommand.command, ReloadCommand.run),
        (MembersCommand.command, MembersCommand.run),
        (PlacementCommands.rebalance, PlacementCommands.rebalance),
        (ShardsCommand.command, ShardsCommand.run),
        (ShardRecoverCommand.command, ShardRecoverCommand.run),
        (ClusterRecoverCommand.command, ClusterRecoverCommand.run),
        (TraceCommand.command, TraceCommand.run),
        (NamesCommand.command, NamesCommand.run),
        (WhyCommand.command, WhyCommand.run),
        (MetricsCommand.command, MetricsCommand.run),
        (ConfigCommands.check, ConfigCommands.check),
        (ConfigCommands.explain, ConfigCommands.explain),
        (ConfigCommands.initial, ConfigCommands.initial),
        (ErrorsCommand.command, ErrorsCommand.run),
        (CompletionCommand.command, CompletionCommand.run),
        (VersionCommand.command, { program, _ in VersionCommand.run(program) }),
    ]

    /// What the command runs; the grammar only lets known names through.
    static func body(of name: String) -> Body {
        guard let entry = all.first(where: { $0.command.name == name }) else {
            preconditionFailure("command \(name) has no body")
        }
        return entry.body
    }
}

extension Grammar {
    /// The command line of `carillon`.
    static let carillon = Grammar(
        program: "carillon", summary: "Deliver iOS Live Activity updates.",
        examples: [
            CommandExample("carillon demo", "Replays a cricket match to simulated phones."),
            CommandExample("carillon init", "Creates a single-node cluster for your app or the simulator."),
            CommandExample("carillon node --config cluster.toml --name n1", "Runs a node."),
            CommandExample("carillon channel create match/7", "Creates a broadcast channel."),
        ],
        globals: [
            .path("config", "FILE", "Configuration file. If the default is missing, \(Program.systemConfigPath).")
                .variable("CARILLON_CONFIG").fallback("cluster.toml"),
            OutputFormat.option,
            .flag("no-color", "Disable colored output. NO_COLOR has the same effect."),
        ],
        commands: CommandTable.all.map(\.command))
}
