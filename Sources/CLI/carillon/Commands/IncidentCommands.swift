internal import CarillonClient
import CarillonConfiguration
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon activity end` and `carillon activity reset`.
enum IncidentCommands {
    /// One of the commands, with the words for it.
    private struct Change {
        let operation: ActivityOperation
        let verb, doing, done, advice: String
        let applies: (ActivityList.Entry) -> Bool
        /// Whether it selects only activities whose last call was not applied.
        var isForNotApplied: Bool = false
        /// Splits the selection into what is changed and the notes on it.
        var review: ([ActivityList.Entry]) -> (chosen: [ActivityList.Entry], notes: [String]) = { ($0, []) }
    }

    static let end = Command(
        "activity end", "End activities silently, even while their app is paused.",
        details: """
            Select them by name, or by --prefix and --topic. Scheduled starts and timelines are dropped. The command \
            skips activities that have ended, so you can repeat it. Cards on a channel that your backend has chosen \
            end only with carillon channel end.
            """,
        arguments: [CommandArgument("NAME", "Activity names.", optional: true, repeated: true)],
        options: [
            Program.appOption, .text("prefix", "TEXT", "End the activities whose names begin with this."),
            .text("topic", "TOPIC", "End the activities that were started for this topic."),
            .flag("remove", "Remove the cards from the Lock Screen at once. An ended card cannot be removed later."),
        ] + Confirmation.options + Program.askingOptions,
        examples: [
            CommandExample("carillon activity end --prefix promo/ --dry-run", "Counts the activities and their cards."),
            CommandExample("carillon activity end --topic sale --remove --yes", "Takes their cards off all phones."),
        ])

    static let reset = Command(
        "activity reset", "Let the next put start over, even while its app is paused.",
        details: """
            Forgets what refuses a backend's calls: the revision, the runs that have ended, and recent IDs. It sends \
            nothing, and the cards stay. Select activities by name, or by --prefix and --topic. Those two skip what \
            the backend itself has ended, so that a late call cannot bring it back. With --remove they also skip \
            activities with a scheduled start, which a reset by name drops. --not-applied selects the activities for \
            which carillon app resume --dry-run prints this command, with or without --remove, unless their cards \
            merely differ from the last call.
            """,
        arguments: [CommandArgument("NAME", "Activity names.", optional: true, repeated: true)],
        options: [
            Program.appOption, .text("prefix", "TEXT", "Reset the activities whose names begin with this."),
            .text("topic", "TOPIC", "Reset the activities that were started for this topic."),
            .flag("not-applied", "Reset the activities whose last call was not applied, and needs this reset."),
            .flag("remove", "Remove the cards too. The next put starts its own audience, with its own attributes."),
        ] + Confirmation.options + Program.askingOptions,
        examples: [
            CommandExample("carillon activity reset order/17 --yes", "Lets a lower revision or an ended run in again."),
            CommandExample("carillon activity reset --prefix order/ --remove --yes", "Replaces a bad deploy's cards."),
        ])

    static func end(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let removes: Bool = invocation.flag("remove")
        let change = Change(
            operation: .endActivity(removesCards: removes), verb: removes ? "end and remove" : "end", doing: "Ending",
            done: "Ended",
            advice: "A `run` stays ended until `carillon activity reset`. A backend without one can reopen a name.",
            applies: needsEnd)
        return try run(change, program, invocation)
    }

    static func reset(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let removes: Bool = invocation.flag("remove")
        let isSelection: Bool = invocation.arguments("NAME").isEmpty
        let isForNotApplied: Bool = invocation.flag("not-applied")
        // A wrong end of a bad deploy is one of the things that refuse calls.
        let skipsEnded: Bool = isSelection && !isForNotApplied
        var change = Change(
            operation: .resetActivity(removesCards: removes, skipsEnded: skipsEnded),
            verb: removes ? "reset and remove" : "reset", doing: "Resetting", done: "Reset",
            advice: removes ? "The next `put` starts new cards." : "The next `put` decides what the cards show."
        ) { entry in
            guard !isForNotApplied else { return entry.dispute?.needsReset(removingCards: removes) == true }
            return !skipsEnded || entry.status != ActivityList.Status.ended.rawValue || entry.isCutShort
        }
        change.isForNotApplied = isForNotApplied
        if removes { change.review = { reviewRemoval(of: $0, isSelection: isSelection) } }
        return try run(change, program, invocation)
    }

    /// Names what no `put` brings back after a removal. A selection leaves scheduled starts alone.
    private static func reviewRemoval(of entries: [ActivityList.Entry], isSelection: Bool)
        -> (chosen: [ActivityList.Entry], notes: [String])
    {
        let scheduled: [String] = entries.filter { $0.scheduledCount > 0 }.map(\.activity)
        let chosen: [ActivityList.Entry] = entries.filter { !isSelection || $0.scheduledCount == 0 }
        let published: [String] = chosen.filter(\.usesEvents).map(\.activity)
        var notes: [String] = []
        if !scheduled.isEmpty {
            let names: String = "\(scheduled.count) with a scheduled start (\(scheduled.sample))"
            notes.append(
                isSelection
                    ? "This skips \(names), which no `put` would bring back. To drop one, reset it by name."
                    : "This includes \(names), which is dropped. No `put` brings it back.")
        }
        if !published.isEmpty {
            notes.append(
                "This removes the cards and waiting starts of \(published.count) whose backend publishes events "
                    + "(\(published.sample)). They return only if it publishes a new start.")
        }
        return (chosen, notes)
    }

    private static func run(_ change: Change, _ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus
    {
        let app: String = try program.app(invocation)
        let (chosen, notes): ([ActivityList.Entry], [String]) = change.review(
            try select(in: app, for: change, program, invocation).filter(change.applies))
        for note in notes { program.console.say(note) }
        let names: [String] = chosen.map(\.activity)
        let plan: String =
            "\(change.verb) \(ActivityTally(chosen).text)" + (names.isEmpty ? "" : " (\(names.sample))")
        if let status = Confirmation.withhold(plan, program, invocation) { return status }
        let requests = BulkOperation(
            targets: names.compactMap { Target(app: app, kind: .activity, name: $0) }, operation: change.operation,
            title: "\(change.doing) activities", isTerminal: program.console.diagnosticsAreTerminal)
        let result: BulkOperation.Summary = try program.ask(invocation) { client in await requests.send(with: client) }
        let done: String = change.done.lowercased()
        let advice: String = result.failure == nil ? change.advice : "The others were not \(done)."
        let nothing: String = notes.isEmpty ? "No running activity matches." : "Nothing was \(done)."
        program.console.report(
            names.isEmpty ? nothing : "\(change.done) \(result.changed.text). \(advice)",
            json: .object([
                .init(done, .count(result.changed.activities)), .init("cards", .count(result.changed.cards)),
            ]))
        if let failure = result.failure { throw program.explain(failure) }
        return .success
    }

    /// An end that a pause holds back has reached no card yet.
    static func needsEnd(_ entry: ActivityList.Entry) -> Bool {
        entry.isHeld || entry.status != ActivityList.Status.ended.rawValue && !entry.isCancelled
    }

    private static func select(in app: String, for change: Change, _ program: Program, _ invocation: Invocation)
        throws(Fault)
        -> [ActivityList.Entry]
    {
        let names = Set<String>(invocation.arguments("NAME"))
        let filters: [String] = ["prefix", "topic"].filter { invocation.text($0) != nil }
        guard names.isEmpty == (!filters.isEmpty || change.isForNotApplied) else {
            let selectors: String = change.isForNotApplied ? "--not-applied" : "--prefix or --topic"
            throw Fault(.argumentMissing, "specify either activity names, or \(selectors)")
        }
        // An unset shell variable must not select every activity.
        for filter in filters where invocation.text(filter) == "" {
            throw Fault(.argumentMissing, "must not be empty", at: "--\(filter)")
        }
        let selection = ActivitySelection(
            app: app, prefix: invocation.text("prefix") ?? "", topic: invocation.text("topic") ?? "",
            status: change.isForNotApplied ? .notApplied : nil)
        let found: [ActivityList.Entry] = try program.ask(invocation) { client throws(Refusal) in
            try await selection.read(named: names, with: client)
        }
        let hints = ChannelHints(app: app, operation: change.operation, program: program, invocation: invocation)
        if let hint = invocation.text("prefix").flatMap(hints.forPrefix) { program.console.say(hint) }
        if let unknown = names.subtracting(found.map(\.activity)).min() {
            throw Fault(
                .unknownKey,
                "\(app) has no activity \(Printable.text(unknown)), so nothing was \(change.done.lowercased())"
                    + (hints.forName(unknown).map { ". \($0)" } ?? "")
            ).naming(StrayText(inArgument: unknown))
        }
        return found
    }
}
