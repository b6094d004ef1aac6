import CarillonClient
import CarillonConfiguration
import CarillonTerminal
import Codes
import LiveActivity
import Wire

/// `carillon channel end` and `carillon channel reset`.
enum ChannelIncidentCommands {
    /// One of the commands, with the words for it.
    private struct Change {
        let operation: ActivityOperation
        let name, verb, doing, done, advice: String
        /// Whether it selects only channels whose events keep being refused.
        var isForNotApplied: Bool = false
    }

    private static let names = CommandArgument("NAME", "Channel names.", optional: true, repeated: true)

    static let end = Command(
        "channel end", "End the cards on your own channels silently, even while their app is paused.",
        details: """
            Select the channels by name, or by --prefix, which skips those that have had no event. Timelines are \
            dropped. The command skips channels that have ended, so you can repeat it. The channels keep their IDs, \
            but delete_channels_after_ms counts from this end, until an event with begin or a channel reset.
            """,
        arguments: [names],
        options: [
            Program.appOption, .text("prefix", "TEXT", "End the channels whose names begin with this."),
            .flag("remove", "Remove the cards from the Lock Screen at once. An ended card cannot be removed later."),
        ] + Confirmation.options + Program.askingOptions,
        examples: [
            CommandExample("carillon channel end --prefix match/ --dry-run", "Counts the channels."),
            CommandExample("carillon channel end match/7 --remove --yes", "Takes its cards off all phones."),
        ])

    static let reset = Command(
        "channel reset", "Let a channel accept its backend's events again.",
        details: """
            Forgets the revision and recent IDs, and lets the next event follow an end. It sends nothing, and keeps \
            the state and the timeline. Select channels by name, or by --prefix, which skips what the backend itself \
            has ended. For a scheduled end or a wrong instance, use carillon channel forget.
            """,
        arguments: [names],
        options: [
            Program.appOption, .text("prefix", "TEXT", "Reset the channels whose names begin with this."),
            .flag("not-applied", "Reset the channels whose events keep being refused, and need this reset."),
        ] + Confirmation.options + Program.askingOptions,
        examples: [CommandExample("carillon channel reset match/7 --yes", "Lets a lower revision in again.")])

    static func end(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let removes: Bool = invocation.flag("remove")
        let change = Change(
            operation: .endActivity(removesCards: removes), name: "end",
            verb: removes ? "end and remove the cards of" : "end",
            doing: "Ending", done: "Ended",
            advice: "Events without `begin` are refused until `carillon channel reset`.")
        return try run(change, program, invocation)
    }

    static func reset(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let isForNotApplied: Bool = invocation.flag("not-applied")
        let skipsEnded: Bool = invocation.arguments("NAME").isEmpty && !isForNotApplied
        let change = Change(
            operation: .resetActivity(removesCards: false, skipsEnded: skipsEnded),
            name: "reset", verb: "reset", doing: "Resetting", done: "Reset",
            advice: "The next event decides what running cards show.", isForNotApplied: isForNotApplied)
        return try run(change, program, invocation)
    }

    /// Whether the operation would change a listed channel.
    static func applies(_ operation: ActivityOperation, to entry: ActivityList.Entry) -> Bool {
        guard case .resetActivity(_, let skipsEnded) = operation else { return IncidentCommands.needsEnd(entry) }
        return !skipsEnded || entry.status != ActivityList.Status.ended.rawValue || entry.isCutShort
    }

    static func count(_ channels: Int) -> String { "\(channels) channel\(channels == 1 ? "" : "s")" }

    private static func run(_ change: Change, _ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus
    {
        let app: String = try program.app(invocation)
        let names: [String] = try select(in: app, for: change, program, invocation)
        let plan: String = "\(change.verb) \(count(names.count))" + (names.isEmpty ? "" : " (\(names.sample))")
        if let status = Confirmation.withhold(plan, program, invocation) { return status }
        let requests = BulkOperation(
            targets: names.compactMap { Target(app: app, kind: .channel, name: $0) }, operation: change.operation,
            title: "\(change.doing) channels", isTerminal: program.console.diagnosticsAreTerminal)
        let result: BulkOperation.Summary = try program.ask(invocation) { client in await requests.send(with: client) }
        let done: String = change.done.lowercased()
        let changed: Int = result.changed.activities
        let advice: String = result.failure == nil ? change.advice : "The others were not \(done)."
        program.console.report(
            names.isEmpty ? "No running channel matches." : "\(change.done) \(count(changed)). \(advice)",
            json: .object([.init(done, .count(changed))]))
        if let failure = result.failure { throw program.explain(failure) }
        return .success
    }

    private static func select(in app: String, for change: Change, _ program: Program, _ invocation: Invocation)
        throws(Fault) -> [String]
    {
        let names: Set<String> = Set(invocation.arguments("NAME"))
        let prefix: String? = invocation.text("prefix")
        guard names.isEmpty == (prefix != nil || change.isForNotApplied) else {
            let selector: String = change.isForNotApplied ? "--not-applied" : "--prefix"
            throw Fault(.argumentMissing, "specify either channel names or \(selector)")
        }
        // An unset shell variable must not select every channel.
        guard prefix != "" else { throw Fault(.argumentMissing, "must not be empty", at: "--prefix") }
        let selection = ActivitySelection(
            app: app, prefix: prefix ?? ActivitySelection.commonPrefix(of: names),
            status: change.isForNotApplied ? .notApplied : nil, scope: .channels)
        let found: [ActivityList.Entry] = try program.ask(invocation) { client throws(Refusal) in
            try await selection.read(with: client).activities
        }.filter { names.isEmpty || names.contains($0.activity) }
        let unused: [String] = names.subtracting(found.map(\.activity)).sorted()
        for name in unused { try requireOwnChannel(name, in: app, for: change, program, invocation) }
        let chosen: [String] = found.filter { applies(change.operation, to: $0) }
            .filter { !change.isForNotApplied || $0.dispute?.needsReset(removingCards: false) == true }.map(\.activity)
        // A channel without events may have cards, but has nothing to reset.
        guard case .endActivity = change.operation else { return chosen.sorted() }
        return (chosen + unused).sorted()
    }

    private static func requireOwnChannel(
        _ name: String, in app: String, for change: Change, _ program: Program, _ invocation: Invocation
    ) throws(Fault) {
        let shown: String = Printable.text(name)
        let result: String = "so nothing was \(change.done.lowercased())"
        guard try ChannelCommands.find(name, in: app, program, invocation) != nil else {
            throw Fault(.unknownKey, "\(app) has no channel \(shown), \(result)").naming(StrayText(inArgument: name))
        }
        // Its activity would go on broadcasting, with timestamps of its own.
        guard name.hasPrefix("auto/"),
            let activity = try ChannelUse.activities(on: name, in: app, program, invocation).first
        else { return }
        throw Fault(
            .badOptionValue,
            "\(shown) belongs to the activity \(Printable.text(activity)), \(result). "
                + "Use `carillon activity \(change.name)`", at: "NAME")
    }
}
