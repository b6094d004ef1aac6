internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// `carillon activity list`.
enum ActivityListCommand {
    private enum Order: String, CaseIterable {
        case audience, recent

        /// The highest comes first.
        func rank(of entry: ActivityList.Entry) -> Int64 {
            self == .audience ? Int64(entry.cardCount) : entry.updatedAtMilliseconds
        }
    }

    private static let filters: [CommandOption] = [
        .text("prefix", "TEXT", "Only names that begin with this."),
        .word("status", ActivityListing.Status.allCases.map(\.rawValue), "Only activities with this status."),
        .text("topic", "TOPIC", "Only activities that were started for this topic."),
        .word("sort", Order.allCases.map(\.rawValue), "List the whole cluster's largest or latest activities first."),
        .integer("limit", 1...1_000_000, "The most activities to list.").fallback("100"),
        .text("cursor", "CURSOR", "Continue a previous listing."),
    ]

    static let command = Command(
        "activity list", "List activities and their scheduled starts.",
        details: "-o wide adds the cards, and the time and age of the latest event.",
        options: [Program.appOption, AppCoverage.option] + filters + Program.askingOptions,
        examples: [
            CommandExample("carillon activity list --status scheduled", "Lists the starts that are not due yet."),
            CommandExample("carillon activity list --status lost", "Lists the plans that a recovery has dropped."),
            CommandExample("carillon activity list --prefix order/ --status live -o json", "Lists running orders."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let selection = ActivitySelection(
            app: try program.app(invocation), prefix: invocation.text("prefix") ?? "",
            topic: invocation.text("topic") ?? "",
            status: invocation.text("status").flatMap(ActivityListing.Status.init))
        let limit: Int = invocation.integer("limit") ?? 100
        let cursor: String? = invocation.text("cursor")
        let order: Order? = invocation.text("sort").flatMap(Order.init)
        if order != nil {
            try invocation.refuse(["cursor"], because: "a sorted list has no pages; raise --limit instead")
        }
        let list: ActivityList = try program.ask(invocation) { client throws(Refusal) in
            let found: ActivityList = try await selection.read(
                with: client, cursor: cursor, limit: order == nil ? limit : .max)
            let sorted: [ActivityList.Entry] = found.activities.sorted {
                (order?.rank(of: $1) ?? 0, $0.activity) < (order?.rank(of: $0) ?? 0, $1.activity)
            }
            return ActivityList(Array(sorted.prefix(limit)), next: found.next)
        }
        let columns: [Table.Column] = [
            .text("ACTIVITY"), .number("INSTANCE"), .text("STATUS"), .number("TOKENS"), .text("NEXT START"),
            .number("CARDS", wide: order == nil), .text("UPDATED", wide: order == nil), .number("AGE", wide: true),
        ]
        let rows: [[Table.Cell]] = list.activities.map(row)
        program.console.show(Table(columns).with(rows), json: list.json)
        if let next = list.next, program.console.format != .json {
            program.console.say("For more, add --cursor \(Printable.text(next))")
        }
        return .success
    }

    private static func status(of entry: ActivityList.Entry) -> String {
        guard let first = entry.lost.first(where: { $0.kind == .end }) ?? entry.lost.first else {
            let refusal: String = entry.dispute.flatMap { $0.isRoutine ? nil : ", last call not applied" } ?? ""
            return entry.status + (entry.isHeld || entry.heldStartCount > 0 ? ", held" : "") + refusal
        }
        let more: String = entry.lostCount > 1 ? " (1 of \(entry.lostCount))" : ""
        return "lost: \(first.kind.rawValue) \(first.id) at \(TimeText.utc(milliseconds: first.dueAt))" + more
    }

    private static func row(_ entry: ActivityList.Entry) -> [Table.Cell] {
        let later: String = entry.scheduledCount > 1 ? " (1 of \(entry.scheduledCount))" : ""
        let end: String = entry.endsAtMilliseconds.map { " until \(TimeText.utc(milliseconds: $0))" } ?? ""
        let age: Int64 = max(0, Clock.wallMilliseconds() - entry.updatedAtMilliseconds)
        let texts: [String] = [
            entry.activity + (entry.isChannel ? " (channel)" : ""), "\(entry.instance)", status(of: entry) + end,
            "\(entry.tokenCount)",
            (entry.scheduled.first?.summary ?? "-") + later,
            "\(entry.cardCount)",
            entry.updatedAtMilliseconds > 0 ? TimeText.utc(milliseconds: entry.updatedAtMilliseconds) : "-",
            entry.updatedAtMilliseconds > 0 ? Humanized.duration(milliseconds: age) : "-",
        ]
        return texts.map { Table.Cell(Printable.text($0)) }
    }
}

extension ScheduledStartView {
    /// The ID, time and audience in one line.
    var summary: String {
        let people: [String] = recipients.map { [$0.user, $0.device].filter { !$0.isEmpty }.joined(separator: "/") }
        let names: [String] = topics.map { "topic \($0)" } + people
        let more: Int = topicCount + recipientCount - names.count
        let audience: String = names.joined(separator: ", ") + (more > 0 ? " and \(more) more" : "")
        let start: String = "\(id) at \(TimeText.utc(milliseconds: notBeforeMilliseconds))"
        return names.isEmpty ? start : "\(start) for \(audience)"
    }
}
