internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// `carillon activity show`: who follows an activity, where it was started, and what has happened to it.
enum ActivityCommand {
    static let command = Command(
        "activity show", "Show an activity's push tokens, its devices and its history.",
        details: """
            The funnel counts the devices of all starts; up to 100 starts and 100 tokens are listed. \
            Tokens are abbreviated. A start is `pending` until the app registers its update token, `overdue` if that \
            takes too long, and `unknown` if the APNs response was lost. A quarantined token \
            is retried only occasionally until it is registered again. An Android device has no update token \
            of its own: it is `joined` as soon as FCM accepts its start. An admin also gets the revision, the \
            attributes, and the calls, starts, tokens, swipes and ends in order of time.
            """,
        arguments: [CommandArgument("NAME", "Activity name.")],
        options: [Program.appOption] + Program.askingOptions,
        examples: [
            CommandExample("carillon activity show order/4711", "Lists its tokens and starts."),
            CommandExample("carillon activity show order/4711 --app cricket -o json", "Prints them as JSON."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let target: Target = try program.activity(invocation)
        let (report, past) = try program.ask(invocation) { client throws(Refusal) in
            (try await client.activity(target), await HistoryOutput.read(target, with: client))
        }
        let console: Console = program.console
        let history: HistoryOutput? = try? past?.get()
        let fields: [JSONValue.Member] = (json(report).object ?? []) + (history?.fields ?? HistoryOutput.absentFields)
        console.show(table(report), json: .object(fields))
        if console.format != .json {
            for further in [report.funnel.map(table)].compactMap(\.self) + (history?.tables ?? []) {
                console.write("\n")
                console.show(further, json: .null)
            }
        }
        if let omission = history?.omission { console.say(Printable.text(omission)) }
        if case .failure(let fault)? = past { console.say("The history is left out (\(fault.code)). Try again.") }
        return .success
    }

    private static func age(_ milliseconds: Int64) -> String {
        "\(max(0, Clock.wallMilliseconds() - milliseconds) / 1000)s"
    }

    private static func table(_ report: ActivityReport) -> Table {
        let tokens: String = report.tokenCount == 1 ? "1 token" : "\(report.tokenCount) tokens"
        var rows: [[Table.Cell]] = [
            [
                .init("activity"), .init(""), .init(""), .init(report.state), .init(""),
                .init("\(report.key): " + tokens + (report.event.isEmpty ? "" : ", latest event \(report.event)")),
            ]
        ]
        func cell(_ text: String) -> Table.Cell { Table.Cell(text) }
        rows += report.scheduled.map { ["start", "", "", "scheduled", "", $0.summary].map(cell) }
        if report.isCancelled { rows.append(["start", "", "", "cancelled", "", ""].map(cell)) }
        if let time = report.endsAtMilliseconds {
            rows.append(["end", "", "", "scheduled", "", "at \(TimeText.utc(milliseconds: time))"].map(cell))
        }
        rows += report.timeline?.entries.map(Self.row) ?? []
        rows += report.funnel.map(Self.rows) ?? []
        rows += report.starts.map { start in
            let details: [String] = [
                "instance \(start.instance)", start.reason, start.card.isEmpty ? "" : "card: \(start.card)",
            ]
            return [
                .init("start"), .init(start.user), .init(start.device), .init(start.state),
                .init(age(start.sinceMilliseconds)),
                .init(details.filter { !$0.isEmpty }.joined(separator: ", ")),
            ]
        }
        rows += report.tokens.map { token in
            let state = token.quarantine.isEmpty ? token.isBehind ? "behind" : "in use" : "quarantined"
            let details = [token.token, token.attributesType, token.environment?.rawValue ?? "", token.quarantine]
                .filter { !$0.isEmpty }
            return [
                .init("\(token.isAndroid ? "FCM" : token.kind.rawValue) token"), .init(token.user), .init(token.device),
                .init(state),
                .init(age(token.registeredAtMilliseconds)), .init(details.joined(separator: ", ")),
            ]
        }
        return Table([
            .text("TYPE"), .text("USER"), .text("DEVICE"), .text("STATE"), .number("AGE"), .text("DETAILS"),
        ]).with(rows)
    }

    private static func row(of entry: TimelineView.Entry) -> [Table.Cell] {
        let what: String = entry.event + (entry.hasAlert ? " with alert" : "")
        let details: String = "\(entry.id): \(what) at \(TimeText.utc(milliseconds: entry.atMilliseconds))"
        return ["timeline", "", "", entry.result, "", details].map { (text: String) in Table.Cell(text) }
    }

    private static func rows(of funnel: FunnelView) -> [[Table.Cell]] {
        func row(_ type: String, _ state: String, _ details: String) -> [Table.Cell] {
            [type, "", "", state, "", details].map { (text: String) in Table.Cell(text) }
        }
        var rows: [[Table.Cell]] = funnel.topics.map { row("topic", "", $0) }
        if !funnel.channelID.isEmpty { rows.append(row("channel", "automatic", funnel.channelID)) }
        if !funnel.noChannel.isEmpty { rows.append(row("no channel", funnel.noChannel, "iPhones got update tokens")) }
        if funnel.isInProgress { rows.append(row("funnel", "in progress", "a start is scheduled or being sent")) }
        return rows
    }

    private static func table(_ funnel: FunnelView) -> Table {
        let rows: [[Table.Cell]] = funnel.steps.map { [Table.Cell($0.label), Table.Cell("\($0.count)")] }
        return Table([.text("FUNNEL"), .number("DEVICES")]).with(rows)
    }

    private static func json(_ report: ActivityReport) -> JSONValue {
        [
            "key": .string(report.key.description), "instance": .count(report.key.instance),
            "state": .string(report.state), "event": .string(report.event), "token_count": .count(report.tokenCount),
            "funnel": report.funnel?.json ?? JSONValue.null, "timeline": report.timeline?.json ?? JSONValue.null,
            "is_cancelled": .bool(report.isCancelled),
            "ends_at_ms": report.endsAtMilliseconds.map(JSONValue.integer) ?? JSONValue.null,
            "scheduled_count": .count(report.scheduledCount), "scheduled": .array(report.scheduled.map(\.json)),
            "starts": .array(
                report.starts.map {
                    [
                        "user": .string($0.user), "device": .string($0.device), "instance": .count($0.instance),
                        "state": .string($0.state), "since_ms": .integer($0.sinceMilliseconds),
                        "reason": .string($0.reason), "card": .string($0.card),
                    ]
                }),
            "tokens": .array(
                report.tokens.map {
                    [
                        "kind": .string($0.kind.rawValue), "token": .string($0.token),
                        "attributes_type": .string($0.attributesType), "user": .string($0.user),
                        "device": .string($0.device), "registered_at_ms": .integer($0.registeredAtMilliseconds),
                        "behind": .bool($0.isBehind), "quarantine": .string($0.quarantine),
                        "environment": .string($0.environment?.rawValue ?? ""), "android": .bool($0.isAndroid),
                    ]
                }),
        ]
    }
}
