internal import CLinux
internal import CarillonClient
internal import CarillonImport
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon import`.
enum ImportCommand {
    private static let modes: [CommandOption] = [
        .flag("dry-run", "Check every line and count what would be imported, without changing anything."),
        .flag(
            "resume",
            "Send unsent events and keep audiences open. Only if the old cluster has sent nothing since the export."),
    ]

    static let command = Command(
        "import", "Restore an export, or load device tokens from CSV.",
        details: """
            Adds what the cluster lacks and keeps what it has, so it is safe to repeat. Nothing is sent to phones, \
            except starts, events and timeline entries that are not due yet. The command names each of these as \
            revived, and each that fell due since the export as lost. A cancellation or change that the cluster \
            remembers stands. Valid lines are kept; if any line is refused, the command names it and exits with \
            status 65. An export needs an admin of all apps.
            """,
        arguments: [CommandArgument("FILE", "The file to import; - is standard input.", path: true)],
        options: modes + CSVImportCommand.options + ExportCommand.askingOptions,
        examples: [
            CommandExample("carillon import backup.ndjson --dry-run", "Checks a backup."),
            CommandExample("carillon import backup.ndjson", "Restores it."),
            CommandExample("carillon import devices.csv --app cricket", "Loads device tokens (Docs/Migration.md)."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        if try CSVImportCommand.handles(invocation) { return try CSVImportCommand.run(program, invocation) }
        let path = invocation.argument("FILE") ?? "-"
        let console = program.console
        // The file comes first, because the options of CSV are no mistake if it is another provider's JSON.
        let total: Int? = try countRecords(in: path)
        try invocation.refuse(CSVImportCommand.ownOptions, because: "applies only to CSV files")
        let (result, plans): (BulkResult, PlanList) = try program.ask(invocation) { client throws(Refusal) in
            var reader: ExportReader
            do throws(Fault) { reader = try open(path) } catch { throw Refusal(error) }
            var options = ImportOptions()
            options.isDryRun = invocation.flag("dry-run")
            options.resumes = invocation.flag("resume")
            options.exportedAt = reader.header.exportedAt
            let importer = Importer(client, options, console, total: total)
            return (try await importer.addAll(from: &reader), importer.plans)
        }
        show(result, plans, isDryRun: invocation.flag("dry-run"), console)
        return result.refused == 0 ? .success : .data
    }

    private static func open(_ path: String) throws(Fault) -> ExportReader {
        let file = try ChunkReader(path)
        return try ExportReader(RecordReader { () throws(Fault) in try file.next() })
    }

    /// Reads a regular file ahead, so that a truncated one changes nothing. Nil for a stream.
    private static func countRecords(in path: String) throws(Fault) -> Int? {
        var status = stat()
        guard path != "-", stat(path, &status) != 0 || status.st_mode & mode_t(S_IFMT) == mode_t(S_IFREG) else {
            return nil
        }
        var reader: ExportReader = try open(path)
        while try reader.next() != nil {}
        return reader.count
    }

    private static func show(_ result: BulkResult, _ plans: PlanList, isDryRun: Bool, _ console: Console) {
        let skipped: Int = result.accepted - result.created
        let cells: [Table.Cell] = [result.created, skipped, result.refused].map { Table.Cell("\($0)") }
        let json: JSONValue = [
            "dry_run": .bool(isDryRun), "imported": .count(result.created), "skipped": .count(skipped),
            "refused": .count(result.refused), "errors": result.json["errors"] ?? [], "plans": plans.json,
        ]
        console.show(Table([.number("IMPORTED"), .number("SKIPPED"), .number("REFUSED")]).with([cells]), json: json)
        plans.show(on: console)
        if isDryRun { console.say("Dry run: nothing was changed.") }
    }
}
