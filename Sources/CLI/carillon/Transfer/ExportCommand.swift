internal import CarillonClient
internal import CarillonImport
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// `carillon export`.
enum ExportCommand {
    /// The timeout outlasts a failover.
    static let askingOptions: [CommandOption] = Program.askingOptions.map {
        $0.name == "timeout" ? $0.fallback("30s") : $0
    }

    static let command: Command = Command(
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
        let (path, console) = (invocation.argument("FILE") ?? "-", program.console)
        guard invocation.argument("FILE") != nil || !console.isTerminal else {
            throw Fault(.argumentMissing, "an export contains push tokens; specify a FILE or redirect the output")
        }
        let count: Int = try program.ask(invocation) { client throws(Refusal) in
            try await export(from: client, to: path, TransferProgress("Exported", console))
        }
        if path == "-" || path == "/dev/stdout" {
            console.say("Exported \(Humanised.count(count)) records.")
        } else {
            console.show(Table([.number("RECORDS")]).with([[Table.Cell("\(count)")]]), json: ["records": .count(count)])
        }
        return .success
    }

    private static func export(
        from client: CarillonProducer, to path: String, _ progress: TransferProgress
    ) async throws(Refusal) -> Int {
        defer { progress.clear() }
        let output: PrivateOutput = try locally { () throws(Fault) in try PrivateOutput(path) }
        var (header, trailer, cursor) = (TransferRecord.Header(), TransferRecord.Trailer(), ExportCursor())
        header.exportedAt = Clock.wallMilliseconds()
        var unwritten: [UInt8] = TransferRecord.header(header).line + [0x0A]
        while cursor.phase != .finished {
            let page: ExportPage = try await client.exportPage(at: cursor)
            try locally { () throws(Fault) in try output.write(unwritten + page.lines) }
            (cursor, unwritten) = (page.next, [])
            trailer.records += page.count
            progress.show(trailer.records)
        }
        try locally { () throws(Fault) in
            try output.write(TransferRecord.trailer(trailer).line + [0x0A])
            try output.finish()
        }
        // A request with the finished cursor tells the cluster that the backup is stored.
        do throws(Refusal) { _ = try await client.exportPage(at: cursor) } catch {
            progress.say("The export is complete, but the cluster's metrics do not show it: \(error.fault.detail)")
        }
        return trailer.records
    }
}
