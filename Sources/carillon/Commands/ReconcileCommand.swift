internal import CarillonClient
internal import Codes
internal import LiveActivity
internal import Terminal
internal import Wire

/// `carillon channel reconcile`: where APNs and the cluster disagree about channels.
enum ReconcileCommand {
    static let command = Command(
        "channel reconcile", "Show where APNs and the cluster disagree about channels.",
        details: """
            "missing": in use here, but APNs does not have it; the next event for the name finds that out and makes \
            another. "unknown": APNs has it, and no name here does: it belongs to another system, or is left over from \
            a create whose answer was lost. "former": a name here had it before, and devices may follow it; if both \
            live, it gets every event. It goes with its name. Changes nothing unless channels are named with \
            --delete, and never deletes one that a name here has or had. After a backup was restored, an "unknown" \
            channel may be one that was made since and that phones follow: keep it, and see channel restore.
            """,
        options: [
            ChannelCommands.app,
            .text("delete", "ID", "An unknown channel to delete at APNs for ever; as often as there are.").repeatable(),
            .flag("yes", "Do it; without, only say what would be deleted."),
        ] + Program.askingOptions,
        examples: [
            CommandExample("carillon channel reconcile --app cricket", "Lists the differences."),
            CommandExample(
                "carillon channel reconcile --app cricket --delete dHN0LXNyY2gtY2hubA== --yes",
                "Deletes a channel that no name has."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let app = invocation.text("app") ?? ""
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
                "APNs gave no answer or a faulty one to \(found.unansweredCreates) creates since the coordinator "
                    + "began: as many of the unknown channels may be left over from them.")
        }
        return .success
    }

    private static func delete(
        _ unwanted: [String], _ app: String, _ program: Program, _ invocation: Invocation
    ) throws(Fault) -> ExitStatus {
        guard invocation.flag("yes") else {
            for id in unwanted { program.console.say("Would delete channel \(Printable.text(id)) for ever.") }
            program.console.say("Add --yes to do it.")
            return .usage
        }
        for id in unwanted {
            let answer = try program.ask(invocation) { client throws(Refusal) in
                try await client.channel(ChannelRequest(action: .discard, app: app, channelID: id))
            }
            program.console.say((answer.channels.isEmpty ? "APNs has no " : "Deleted ") + Printable.text(id) + ".")
        }
        return .success
    }
}
