internal import CarillonNode
internal import CarillonTerminal
internal import Codes
internal import LiveActivity

/// `carillon migrate`: converts the data directories of a stopped 0.1 cluster.
enum MigrateCommand {
    static let command = Command(
        "migrate", "Migrate the data of a stopped 0.1 cluster.",
        details: """
            Run it on the host of the first voter, which gets all data. The other nodes then replicate it when they \
            start. Each old database is kept as node.0.1.sqlite. A single node migrates by itself when it starts.
            """,
        options: [
            .path("from", "DIR", "The data directory of a node from another host.").repeatable(),
            .flag("dry-run", "Check and count the data without migrating it."),
            .flag("accept-loss", "Continue if a node's directory is missing or records cannot be imported."),
        ],
        examples: [
            CommandExample("carillon migrate", "Migrates a cluster whose directories are all on this host."),
            CommandExample("carillon migrate --from copies/n2 --from copies/n3", "Adds directories of other hosts."),
        ])
    private static let types: [String] = ["channels", "states", "tokens", "devices", "starts"]

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        var migration = DataMigration(try program.settings())
        migration.isDryRun = invocation.flag("dry-run")
        migration.acceptsLoss = invocation.flag("accept-loss")
        let report = try migration.run(others: invocation.all("from"))
        let console = program.console
        for warning in report.warnings { console.say("Not migrated: \(Printable.text(warning)).") }
        if report.counts == nil { console.say("The data of \(report.node) was migrated earlier.") }
        let counts: [Int] = types.map { report.counts?[$0] ?? 0 }
        console.show(
            Table(types.map { .number($0.uppercased()) }).with([counts.map { Table.Cell("\($0)") }]),
            json: .object(zip(types, counts).map { JSONValue.Member($0, .count($1)) }))
        for path in report.kept { console.say("Kept \(Printable.text(path)).") }
        let next =
            "Start all nodes; the others replicate the data from \(report.node). \(DataMigration.keptAdvice)"
        console.say(migration.isDryRun ? "Dry run: nothing was migrated." : next)
        return .success
    }
}
