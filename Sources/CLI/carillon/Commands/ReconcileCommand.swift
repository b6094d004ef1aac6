internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon channel reconcile`: where APNs and the cluster disagree about channels.
enum ReconcileCommand {
    static let command = Command(
        "channel reconcile", "Show where APNs and the cluster disagree about channels.",
        details: """
            "missing": the cluster uses the channel but APNs does not have it; the next event triggers a replacement. \
            "unknown": only APNs has it; it belongs to another system or to a create request whose response was lost. \
            "former": a previous ID of a channel; it receives every event and is deleted with the channel. Nothing \
            changes without --delete, which accepts only unknown channels. After you restore a backup, an unknown \
            channel may be newer than the backup and have subscribers: keep it, and see channel restore.
            """,
        options: [
            Program.appOption,
            .text("delete", "ID", "Permanently delete this unknown channel at APNs.").repeatable(),
        ] + Confirmation.options + Program.askingOptions,
        examples: [
            CommandExample("carillon channel reconcile --app cricket", "Lists the differences."),
            CommandExample(
                "carillon channel reconcile --app cricket --delete dHN0LXNyY2gtY2hubA== --yes",
                "Deletes an unknown channel."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let app: String = try program.app(invocation)
        let unwanted = invocation.all("delete")
        guard unwanted.isEmpty else { return try delete(unwanted, app, program, invocation) }
        let found = try program.ask(invocation) { client throws(Refusal) in try await client.reconcile(app: app) }
        if found.differences.isEmpty, program.console.format != .json {
            program.console.write("APNs and the cluster agree about the channels of \(Printable.text(app)).\n")
            return .success
        }
        program.console.show(
            ChannelCommands.table(found.differences),
            json: [
                "differences": ChannelCommands.json(found.differences),
                "unanswered_creates": .integer(Int64(found.unansweredCreates)),
            ])
        if found.unansweredCreates > 0 {
            program.console.say(
                "\(found.unansweredCreates) create requests got no valid response since the coordinator was "
                    + "elected. Each may have left an unknown channel.")
        }
        return .success
    }

    private static func delete(
        _ unwanted: [String], _ app: String, _ program: Program, _ invocation: Invocation
    ) throws(Fault) -> ExitStatus {
        let change: String = "delete channel \(unwanted.joined(separator: ", ")) permanently"
        if let status = Confirmation.withhold(change, program, invocation) { return status }
        var results: [JSONValue] = []
        defer { if program.console.format == .json { program.console.write(JSONValue.array(results).pretty + "\n") } }
        for id in unwanted {
            let response = try program.ask(invocation) { client throws(Refusal) in
                try await client.channel(ChannelRequest(action: .discard, app: app, channelID: id))
            }
            program.console.say(
                (response.channels.isEmpty ? "APNs has no channel " : "Deleted ") + Printable.text(id) + ".")
            results.append(["channel_id": .string(id), "deleted": .bool(!response.channels.isEmpty)])
        }
        return .success
    }
}
