internal import CarillonAPI
internal import CarillonClient
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// `carillon log`: prints or follows the event log of all nodes.
enum LogCommand {
    private static let options: [CommandOption] = [
        .flag("failed", "Show only refused requests, and failed and expired pushes."),
        .text("since", "TIME", "Start at this age or time, such as 1h, 7d or 2026-09-21T14:13:20Z."),
        .text("until", "TIME", "End at this age or time."),
        .flag("follow", "Keep printing new entries. With -o json, prints one entry per line."),
        .flag("counts", "Show totals by producer and reason, for whole hours, instead of entries."),
        .word("kind", LogQuery.Kind.allCases.map(\.rawValue), "Show only this kind of entry."),
        .text("app", "APP", "Hide the entries of other apps.").variable("CARILLON_APP"),
        AppCoverage.option,
        .text("producer", "NAME", "Show only this producer or admin."),
        .text("prefix", "TEXT", "Show only activities and channels whose names start with this."),
        .text("user", "USER", "Show only entries that name this user."),
        .text("reason", "REASON", "Show only this reason, such as lint-failed or BadDeviceToken."),
        CommandOption.integer("limit", 1...LogQuery.limitMax, "Number of latest entries to show.").fallback("50"),
    ]

    static let command = Command(
        "log", "Show refused requests, failed pushes, admin actions and node outages.",
        details: """
            Merges the event logs of all nodes, which also have a sample of accepted events. An entry with a COUNT \
            above 1 also stands for similar ones, which may have had other names and users. Exits with status 1 if a \
            node's log is missing.
            """,
        options: options + Program.askingOptions,
        examples: [
            CommandExample("carillon log --failed --since 1h", "Shows what went wrong in the last hour."),
            CommandExample("carillon log --follow --prefix order/", "Follows the entries about orders."),
            CommandExample("carillon log --producer @nodes", "Shows when nodes went down and came back."),
            CommandExample("carillon log --counts --since 7d", "Counts a week by producer and reason."),
        ])

    private static let pollMilliseconds: Int64 = 1_000

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let query: LogQuery = try query(invocation, now: Clock.wallMilliseconds())
        let connections = try NodeConnections(program, invocation)
        defer { connections.close() }
        let responses: [NodeResponse] = connections.ask(log: query)
        _ = try responses.documents()
        let report = LogReport(query, merging: responses.map { ($0.name, $0.result) })
        let console: Console = program.console
        for sentence in report.omissions(time: { TimeText.utc(milliseconds: $0) }) { console.say(sentence) }
        if invocation.flag("follow") { return follow(query, from: report, connections, console) }
        let wantsCounts: Bool = invocation.flag("counts")
        let table: Table = wantsCounts ? LogTable.totals(report.totals) : LogTable.entries(report.entries)
        if table.rows.isEmpty, console.format != .json {
            console.say("No entries match.")
        } else {
            console.show(table, json: report.json)
        }
        if report.isTruncated, !wantsCounts {
            console.say("Earlier entries match too. Use --limit, --until or --counts.")
        }
        return report.missing.isEmpty ? .success : .failed
    }

    /// Prints new entries until the output is closed or the process is interrupted.
    private static func follow(
        _ first: LogQuery, from start: LogReport, _ connections: NodeConnections, _ console: Console
    )
        -> ExitStatus
    {
        var query: LogQuery = first
        var report: LogReport = start
        while console.write(report.entries.map { LogTable.line($0, isJSON: console.format == .json) }.joined()) {
            Clock.sleep(milliseconds: pollMilliseconds)
            let known: [LogReport.Gap] = report.missing
            // The status renews the list of members, so that a node is asked again when it returns.
            if !known.isEmpty { _ = connections.ask(.status) }
            query.cursor = report.cursor
            query.limit = LogQuery.limitMax
            report = LogReport(query, merging: connections.ask(log: query).map { ($0.name, $0.result) })
            for gap in report.missing where !known.contains(gap) { console.say(gap.sentence) }
            if !known.isEmpty, report.missing.isEmpty { console.say("All nodes respond again.") }
            if report.isTruncated { console.say("Some entries were skipped. Add a filter.") }
        }
        return .success
    }

    private static func query(_ invocation: Invocation, now: Int64) throws(Fault) -> LogQuery {
        func text(_ option: String) throws(Fault) -> String {
            let text: String = invocation.text(option) ?? ""
            guard text.utf8.count <= Key.nameBytesMax else {
                throw Fault(.badOptionValue, "must be at most \(Key.nameBytesMax) bytes", at: "--\(option)")
            }
            return text
        }
        var query = LogQuery()
        query.since = try time("since", invocation, now: now)
        query.until = try time("until", invocation, now: now)
        query.app = try text("app")
        query.prefix = try text("prefix")
        query.user = try text("user")
        query.producer = try text("producer")
        query.reason = try text("reason")
        query.kind = LogQuery.Kind(rawValue: try text("kind"))
        query.wantsFailures = invocation.flag("failed")
        if query.reason.hasPrefix("CRL-"), let code = Code.named(query.reason) { query.reason = code.slug }
        guard query.since ?? .min <= query.until ?? .max else {
            throw Fault(.badOptionValue, "must not be before --since", at: "--until")
        }
        query.limit = invocation.integer("limit") ?? query.limit
        let namesApp: Bool = !query.app.isEmpty && invocation.origin("app") == .commandLine
        let needsEntries: Bool = invocation.flag("follow") || namesApp || !(query.prefix + query.user).isEmpty
        if invocation.flag("counts"), needsEntries {
            throw Fault(.badOptionValue, "cannot be used with --follow, --app, --prefix or --user", at: "--counts")
        }
        return query
    }

    /// Reads an age or a time, as milliseconds since 1970. A bare number is refused, because it could be either.
    private static func time(_ option: String, _ invocation: Invocation, now: Int64) throws(Fault) -> Int64? {
        guard let text = invocation.text(option) else { return nil }
        let days: Int64? = text.hasSuffix("d") ? UInt16(text.dropLast()).map { Int64($0) * 86_400_000 } : nil
        if let age = days ?? DurationText.milliseconds(text) { return max(0, now - age) }
        guard Double(text) == nil, let seconds = TimeText.seconds(text) else {
            throw Fault(
                .badOptionValue, "expected an age like 30m, 1h or 7d, or a time like 2026-09-21T14:13:20Z",
                at: "--\(option)")
        }
        return seconds * 1000 + (option == "until" ? 999 : 0)
    }
}

extension NodeConnections {
    /// Queries the event logs of all nodes except `others`.
    func ask(log query: LogQuery, except others: [String] = []) -> [NodeResponse] {
        ask(except: others) { client throws(Refusal) in
            try await client.requestDocument { .nodeStatus(DocumentQuery(sequence: $0, log: query)) }
        }
    }
}
