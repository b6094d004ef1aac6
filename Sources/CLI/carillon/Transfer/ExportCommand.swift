internal import CarillonClient
internal import CarillonImport
internal import CarillonTerminal
internal import Codes
internal import LiveActivity

/// `carillon export`.
enum ExportCommand {
    /// The timeout outlasts a failover.
    static let askingOptions: [CommandOption] = Program.askingOptions.map {
        $0.name == "timeout" ? $0.fallback("30s") : $0
    }

    static let command = Command(
        "export", "Back up a running cluster as NDJSON.",
        details: """
            Writes channels, devices, topics, tokens, audiences, start records and newest states. The output contains \
            push tokens, so only you can read the file. It replaces an existing file once it is complete. Needs an \
            admin of all apps, or a reader with `export = true`.
            """,
        arguments: [
            CommandArgument("FILE", "Where to write. Defaults to standard output.", optional: true, path: true)
        ],
        options: askingOptions,
        examples: [
            CommandExample("carillon export backup.ndjson", "Writes a backup."),
            CommandExample("carillon export -", "Writes it to standard output."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let path = invocation.argument("FILE") ?? "-"
        let console = program.console
        guard invocation.argument("FILE") != nil || !console.isTerminal else {
            throw Fault(.argumentMissing, "an export contains push tokens; specify a FILE or redirect the output")
        }
        let count: Int = try program.ask(invocation) { client throws(Refusal) in
            try await ExportWriter.export(from: client, to: path, TransferProgress("Exported", console))
        }
        if path == "-" || path == "/dev/stdout" {
            console.say("Exported \(Humanized.count(count)) records.")
        } else {
            console.show(Table([.number("RECORDS")]).with([[Table.Cell("\(count)")]]), json: ["records": .count(count)])
        }
        return .success
    }
}
