internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon activity list`.
enum ActivityListCommand {
    private static let filters: [CommandOption] = [
        .text("prefix", "TEXT", "Only names that begin with this."),
        .word("status", ActivityListing.Status.allCases.map(\.rawValue), "Only activities with this status."),
        .integer("limit", 1...1_000_000, "The most activities to list.").fallback("100"),
        .text("cursor", "CURSOR", "Continue a previous listing."),
    ]

    static let command: Command = Command(
        "activity list", "List activities and their scheduled starts.",
        options: [Program.appOption] + filters + Program.askingOptions,
        examples: [
            CommandExample("carillon activity list --status scheduled", "Lists the starts that are not due yet."),
            CommandExample("carillon activity list --status lost", "Lists the plans that a recovery has dropped."),
            CommandExample("carillon activity list --prefix order/ --status live -o json", "Lists running orders."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let app: String = try program.app(invocation)
        let list: ActivityList = try program.ask(invocation) { client throws(Refusal) in
            let limit: Int = invocation.integer("limit") ?? 100
            var (entries, cursor): ([ActivityList.Entry], String?) = ([], invocation.text("cursor"))
            repeat {
                let page: ActivityList = try await client.listActivities(
                    app: app, prefix: invocation.text("prefix") ?? "",
                    status: invocation.text("status").flatMap(ActivityListing.Status.init), cursor: cursor,
                    limit: min(limit - entries.count, DeviceRequest.pageMax))
                entries += page.activities
                cursor = page.next
            } while entries.count < limit && cursor != nil
            return ActivityList(entries.sorted { $0.activity < $1.activity }, next: cursor)
        }
        let columns: [Table.Column] = [
            .text("ACTIVITY"), .number("INSTANCE"), .text("STATUS"), .number("TOKENS"), .text("NEXT START"),
        ]
        program.console.show(Table(columns).with(list.activities.map(row)), json: list.json)
        if let next = list.next, program.console.format != .json {
            program.console.say("For more, add --cursor \(Printable.text(next))")
        }
        return .success
    }

    private static func status(of entry: ActivityList.Entry) -> String {
        guard let first = entry.lost.first(where: { $0.kind == .end }) ?? entry.lost.first else {
            return entry.status
        }
        let more: String = entry.lostCount > 1 ? " (1 of \(entry.lostCount))" : ""
        return "lost: \(first.kind.rawValue) \(first.id) at \(TimeText.utc(milliseconds: first.dueAt))" + more
    }

    private static func row(_ entry: ActivityList.Entry) -> [Table.Cell] {
        let later: String = entry.scheduledCount > 1 ? " (1 of \(entry.scheduledCount))" : ""
        let end: String = entry.endsAtMilliseconds.map { " until \(TimeText.utc(milliseconds: $0))" } ?? ""
        let texts: [String] = [
            entry.activity + (entry.isChannel ? " (channel)" : ""), "\(entry.instance)", status(of: entry) + end,
            "\(entry.tokenCount)",
            (entry.scheduled.first?.summary ?? "-") + later,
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
