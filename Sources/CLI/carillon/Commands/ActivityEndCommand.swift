internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon activity end`.
enum ActivityEndCommand {
    private static let namesShown: Int = 5

    static let command: Command = Command(
        "activity end", "End activities silently, even while their app is paused.",
        details: """
            Select them by name, or by --prefix and --topic. Scheduled starts and timelines are dropped. The command \
            skips activities that have ended, so you can repeat it. Cards on a channel that your backend has chosen \
            end only with that channel.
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

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let app: String = try program.app(invocation)
        let running: [ActivityList.Entry] = try select(in: app, program, invocation).filter(needsEnd)
        let removes: Bool = invocation.flag("remove")
        let names: [String] = running.map(\.activity)
        let sample: String = names.prefix(namesShown).joined(separator: ", ") + (names.count > namesShown ? ", …" : "")
        let change: String =
            "\(removes ? "end and remove" : "end") \(ActivityTally(running).text)"
            + (names.isEmpty ? "" : " (\(Printable.text(sample)))")
        if let status = Confirmation.withhold(change, program, invocation) { return status }
        let ends: BulkEnd = BulkEnd(
            targets: names.compactMap { Target(app: app, kind: .activity, name: $0) }, removesCards: removes,
            isTerminal: program.console.diagnosticsAreTerminal)
        let result: BulkEnd.Summary = try program.ask(invocation) { client in await ends.send(with: client) }
        let advice: String =
            result.failure == nil
            ? "A backend that still runs can reopen a name, with a start or a `put`."
            : "The others have not ended."
        program.console.report(
            names.isEmpty ? "No running activity matches." : "Ended \(result.ended.text). \(advice)",
            json: ["ended": .integer(Int64(result.ended.activities)), "cards": .integer(Int64(result.ended.cards))])
        if let failure = result.failure { throw program.explain(failure) }
        return .success
    }

    /// An end that a pause holds back has reached no card yet.
    private static func needsEnd(_ entry: ActivityList.Entry) -> Bool {
        entry.isHeld || entry.status != ActivityList.Status.ended.rawValue && !entry.isCancelled
    }

    private static func select(in app: String, _ program: Program, _ invocation: Invocation) throws(Fault)
        -> [ActivityList.Entry]
    {
        let names: Set<String> = Set(invocation.arguments("NAME"))
        let filters: [String] = ["prefix", "topic"].filter { invocation.text($0) != nil }
        guard names.isEmpty != filters.isEmpty else {
            throw Fault(.argumentMissing, "specify either activity names, or --prefix or --topic")
        }
        // An unset shell variable must not select every activity.
        for filter in filters where invocation.text(filter) == "" {
            throw Fault(.argumentMissing, "must not be empty", at: "--\(filter)")
        }
        let selection: ActivitySelection = ActivitySelection(
            app: app, prefix: invocation.text("prefix") ?? commonPrefix(of: names),
            topic: invocation.text("topic") ?? "")
        let found: [ActivityList.Entry] = try program.ask(invocation) { client throws(Refusal) in
            try await selection.read(with: client).activities
        }
        if let unknown = names.subtracting(found.map(\.activity)).min() {
            throw Fault(.unknownKey, "\(app) has no activity \(Printable.text(unknown)), so nothing was ended")
        }
        return names.isEmpty ? found : found.filter { names.contains($0.activity) }
    }

    private static func commonPrefix(of names: Set<String>) -> String {
        var prefix: String = names.first ?? ""
        while !names.allSatisfy({ $0.utf8.starts(with: prefix.utf8) }) { prefix.removeLast() }
        return prefix
    }
}
