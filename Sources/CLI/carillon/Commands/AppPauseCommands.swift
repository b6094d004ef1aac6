internal import CarillonClient
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon app pause` and `carillon app resume`.
enum AppPauseCommands {
    private static let app = CommandArgument("APP", "Name of the app.")

    static let pause = Command(
        "app pause", "Stop an app's pushes on all nodes.",
        details: """
            Within 2 seconds, nothing more goes to APNs or FCM, except the ends of a sign-out and of carillon \
            activity end or channel end. Events are still stored and acknowledged. The pause outlasts restarts.
            """,
        arguments: [app], options: Program.askingOptions,
        examples: [CommandExample("carillon app pause cricket", "Stops the pushes of a bad deploy.")])

    static let resume = Command(
        "app resume", "Let a paused app send again.",
        details: """
            Each card gets its latest state, within the budgets. Alerts that are over two minutes old stay silent, \
            and runs that have ended start no cards.
            """,
        arguments: [app], options: [Confirmation.dryRun] + Program.askingOptions,
        examples: [
            CommandExample(
                "carillon app resume cricket --dry-run", "Counts what would be sent, and lists refused calls."),
            CommandExample("carillon app resume cricket", "Sends it."),
        ])

    static func pause(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let state: AppPause = try send(.pauseApp, program, invocation)
        program.console.report(
            "\(state.app) is paused. Its events are stored. To send them, run: carillon app resume \(state.app)",
            json: state.json)
        return .success
    }

    static func resume(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        guard !invocation.flag("dry-run") else { return try countHeld(program, invocation) }
        let state: AppPause = try send(.resumeApp, program, invocation)
        program.console.report("\(state.app) is sending. Each card gets its latest state.", json: state.json)
        return .success
    }

    private static func send(_ action: PlacementRequest.Action, _ program: Program, _ invocation: Invocation)
        throws(Fault) -> AppPause
    {
        let bytes: [UInt8] = try program.ask(invocation) { client throws(Refusal) in
            try await client.requestDocument { sequence in
                var request = PlacementRequest(action, app: invocation.argument("APP") ?? "")
                request.sequence = sequence
                return .placement(request)
            }
        }
        return AppPause(try NodeResponse.read(bytes).get())
    }

    private static func countHeld(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let selection = ActivitySelection(app: invocation.argument("APP") ?? "", status: .held)
        let held: [ActivityList.Entry] = try program.ask(invocation) { client throws(Refusal) in
            try await selection.read(with: client).activities
        }
        let updates = ActivityTally(held.filter { $0.isHeld && $0.cardCount > 0 })
        let channels: Int = held.count(where: \.isChannel)
        let starts: Int = held.reduce(0) { $0 + $1.heldStartCount }
        let text: String = """
            Would update or end \(updates.text), start about \(starts) more, \
            and broadcast on \(channels) of your channels. \
            To list them, run: carillon activity list --app \(selection.app) --status held
            """
        let disputes: DisputeList = try program.ask(invocation) { client throws(Refusal) in
            try await DisputeList(app: selection.app, with: client)
        }
        program.console.report(
            held.isEmpty ? "Nothing of \(selection.app) waits for a resume." : text,
            json: [
                "dry_run": true, "activities": .integer(Int64(updates.activities)),
                "cards": .integer(Int64(updates.cards)), "starts": .integer(Int64(starts)),
                "channels": .integer(Int64(channels)), "not_applied": disputes.json,
                "refused_channels": disputes.channelsJSON,
            ])
        for line in disputes.lines { program.console.say(line) }
        return .success
    }
}
