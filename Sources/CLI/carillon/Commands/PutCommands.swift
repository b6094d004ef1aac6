internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// `carillon put` and `carillon end`.
enum PutCommands {
    private static let name = CommandArgument("NAME", "Activity name.")
    private static let sharedOptions: [CommandOption] = [
        Program.appOption,
        .text("run", "ID", "Your ID for this job, ride or match."),
        .text("alert", "JSON", "The alert, with `title` and `body`. It is sent if it differs from the previous one."),
        .text("alert-id", "ID", "Send the alert once per run, whatever its text."),
        .flag("fallback", "Send the alert as a notification to devices that have no card."),
        .text("notification", "JSON", "Further keys of that notification, such as `thread-id` and your app's own."),
        .word("priority", ["5", "10"], "The apns-priority."),
        .text("relevance-score", "NUMBER", "Orders the app's cards; the highest comes first."),
        .text("revision", "NUMBER", "Refuse the call if a higher revision was already accepted."),
        .text("id", "ID", "Event ID, 1 to \(EventID.bytesMax) bytes. A call with a known one changes nothing."),
        .duration("dismiss-after", "Remove the card this long after the end, at most 4h; 0s for immediately."),
    ]

    static let put = Command(
        "put", "State what an activity shows now.",
        details: """
            The node opens the activity's run or updates it, and a repeated call costs no push. STATE, --alert and \
            --attributes are JSON objects; @FILE reads one from a file, and - from standard input. With \
            --attributes-type, each device of --topic, --user and --device gets a card. Otherwise your app starts \
            the cards. The file of --timeline is a JSON array of up to 64 future states, such as \
            `{"in_s":600,"state":{…},"alert":{…},"alert_id":"soon"}`. Each has `in_s`, in seconds from now, or \
            `at_ms`, and the last may have `"end":true`. A call without --timeline clears the timeline.
            """,
        arguments: [name, CommandArgument("STATE", "The app's ContentState: JSON, @FILE or -.")],
        options: sharedOptions + [
            .text("ignore-changes", "KEY", "A key of the state whose change alone sends nothing.").repeatable(),
            .path("timeline", "FILE", "Future states, and possibly the end."),
            .text("attributes-type", "NAME", "The app's ActivityAttributes type, for starting cards."),
            .text("attributes", "JSON", "The attributes of the cards that are started."),
            .text("topic", "NAME", "The devices that follow this topic.").repeatable(),
            .word("channel-storage", ["none", "newest"], "What the channel for --topic stores; newest by default."),
            .text("user", "ID", "All devices of this user, or those of --device.").repeatable(),
            .text("device", "ID", "A device of the only --user, or of the --user at the same position.").repeatable(),
            .text("channel", "NAME", "One of your channels. The run also reaches the cards on it."),
            .text("start-at", "TIME", "Start the cards at a time like 2027-03-01T18:30:00Z, or in seconds since 1970."),
            .duration("min-interval", "The shortest time between pushes without an alert."),
            .duration("stale-after", "Set stale-date this far ahead; 0s for none."),
            .text("stale-at", "TIME", "Set stale-date to a time like 2027-03-01T18:30:00Z, or in seconds since 1970."),
            .flag("stale-from-event", "Count --stale-after from this call, not from the timeline's next entry."),
            .duration("end-after-idle", "End the run if no call follows within this time; 0s for never."),
            .duration("start-expiration", "How long APNs stores a start for an offline phone."),
        ] + Program.askingOptions,
        examples: [
            CommandExample(#"carillon put bus/14/anna '{"minutes":3}'"#, "Serves the cards that the app starts."),
            CommandExample(
                #"carillon put printer/3 '{"percent":40}' --run 81 --user anna --attributes-type Print"#,
                "Gives each of the user's devices a card, or updates it."),
            CommandExample(
                "carillon put parking/7 @paid.json --timeline expiry.json", "Reads the state and a plan from files."),
        ])

    static let end = Command(
        "end", "End an activity's run.",
        details: """
            The command also succeeds if the run has ended already. With --run, it ends only that run, and later \
            calls of `put` for it are refused. STATE and --alert are given as for `put`.
            """,
        arguments: [name, CommandArgument("STATE", "The final state. Defaults to the last one.", optional: true)],
        options: sharedOptions + [.flag("allow-reopen", "Let a put without --run follow at once, not after a minute.")]
            + Program.askingOptions,
        examples: [
            CommandExample("carillon end bus/14/anna --dismiss-after 0s", "Ends it and removes its cards."),
            CommandExample(#"carillon end printer/3 '{"percent":100}' --run 81"#, "Ends one run with a final state."),
        ])

    static func put(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        try invocation.checkAudience()
        try checkStandardInput(invocation, options: ["alert", "attributes", "notification", "timeline"])
        let state: [UInt8]? = try state(program, invocation)
        let alert: JSONValue? = try tree("alert", invocation)
        var request = try PutRequest(
            activity: program.activity(invocation), state: state ?? [], alert: alert,
            alertID: invocation.text("alert-id"), run: invocation.text("run"), audience: invocation.audience(),
            attributesType: invocation.text("attributes-type"),
            attributes: object(invocation.text("attributes"), at: "--attributes"))
        request.id = try invocation.eventID()
        request.revision = try invocation.revision()
        request.options = try options(invocation, lifecycle: invocation.lifecycle())
        request.ignoreChanges = invocation.all("ignore-changes")
        request.staleAtMilliseconds = try invocation.seconds("stale-at").map { $0 * 1_000 }
        request.channel = invocation.text("channel")
        request.startAtMilliseconds = try invocation.seconds("start-at").map { $0 * 1_000 }
        request.minIntervalSeconds = try invocation.wholeSeconds("min-interval", RunOptions.intervals)
        request.usesClockRevision = false
        if let path = invocation.text("timeline") {
            request.encodedTimeline = try TimelineFile.putEntries(path: path, nowMilliseconds: Clock.wallMilliseconds())
        }
        return try send(try request.event(), program, invocation)
    }

    static func end(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        try checkStandardInput(invocation, options: ["alert", "notification"])
        let state: [UInt8]? = try state(program, invocation)
        let alert: JSONValue? = try tree("alert", invocation)
        var request = EndRequest(
            activity: try program.activity(invocation), state: state, alert: alert, run: invocation.text("run"),
            missingOK: true)
        request.id = try invocation.eventID()
        request.revision = try invocation.revision()
        let lifecycle = LifecycleOptions(dismissAfterSeconds: try invocation.dismissAfterSeconds())
        request.options = try options(invocation, lifecycle: lifecycle)
        request.alertID = invocation.text("alert-id")
        request.allowReopen = invocation.flag("allow-reopen")
        return try send(try request.event(), program, invocation)
    }

    // MARK: Input

    private static func checkStandardInput(_ invocation: Invocation, options: [String]) throws(Fault) {
        let readers: [String] = options.filter { ["-", "@-"].contains(invocation.text($0)) }
        let holdsState: Bool = ["-", "@-"].contains(invocation.argument("STATE"))
        guard let last = readers.last, holdsState || readers.count > 1 else { return }
        throw Fault(.badOptionValue, "standard input already holds another value; name a file", at: "--\(last)")
    }

    private static func state(_ program: Program, _ invocation: Invocation) throws(Fault) -> [UInt8]? {
        guard let state = try object(invocation.argument("STATE"), at: "STATE") else { return nil }
        let fields: RawObject? = RawObject(state)
        if let wrapper = ["aps", "state"].first(where: { fields?[$0]?.first == UInt8(ascii: "{") }) {
            program.console.say("STATE is the app's ContentState itself, so its key `\(wrapper)` is sent to the app.")
        }
        return state
    }

    private static func tree(_ option: String, _ invocation: Invocation) throws(Fault) -> JSONValue? {
        guard let bytes = try object(invocation.text(option), at: "--\(option)") else { return nil }
        return try? JSONValue(parsing: bytes.span)
    }

    /// Reads a valid JSON object from the value itself, from `@FILE` or from standard input.
    private static func object(_ value: String?, at option: String) throws(Fault) -> [UInt8]? {
        guard let value else { return nil }
        let path: String? = value == "-" ? value : value.hasPrefix("@") ? String(value.dropFirst()) : nil
        var text: [UInt8] = Array(value.utf8)
        if let path { text = SavedText(try CommandFiles.read(path, bytesMax: 65_536).get()).bytes }
        let place: String = path == "-" ? "standard input" : path ?? option
        let first: UInt8? = text.first { $0 > UInt8(ascii: " ") }
        let isObject: Bool = first == UInt8(ascii: "{")
        // An inline value that is no object is more likely a file's name than broken JSON.
        if isObject || path != nil && first != nil, let fault = JSONScanner.validate(text.span) {
            let location = JSONLocation(of: fault.offset, in: text.span)
            throw Fault(fault.code, fault.explanation(in: text.span), at: "\(place):\(location)")
        }
        guard isObject else {
            let advice: String = path == nil ? #" in single quotes, such as '{"key":1}', or @FILE"# : ""
            throw Fault(.badOptionValue, "expected a JSON object" + advice, at: place)
        }
        return text
    }

    private static func options(
        _ invocation: Invocation, lifecycle: LifecycleOptions
    ) throws(Fault) -> DeliveryOptions {
        let score: Double? = invocation.text("relevance-score").map { Double($0) ?? .nan }
        guard score?.isFinite != false else {
            throw Fault(.badOptionValue, "expected a number, such as 0.5", at: "--relevance-score")
        }
        var options = DeliveryOptions(
            priority: invocation.text("priority").flatMap(UInt8.init), relevanceScore: score,
            fallback: invocation.flag("fallback"), lifecycle: lifecycle)
        options.notification = try tree("notification", invocation)
        return options
    }

    // MARK: Output

    private static func send(_ event: Publish, _ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus
    {
        let ack: Ack = try program.ask(invocation) { client throws(Refusal) in try await client.publish(event) }
        guard let report = ack.put else { throw Fault(.malformed, "the node's ack has no `result`") }
        var members: [JSONValue.Member] = [
            .init("result", .string(report.result.rawValue)), .init("cards", .count(report.cards)),
            .init("watched", .bool(report.isWatched)), .init("id", .string(report.id.description)),
            .init("instance", .count(ack.instance)), .init("repeated", .bool(ack.repeated)),
        ]
        members += PublishCommand.reportWarnings(of: ack, program)
        let row: [Table.Cell] = [
            .init(report.result.rawValue), .init("\(report.cards)"), .init(report.isWatched ? "yes" : "no"),
            .init("\(ack.instance)"), .init(report.id.description),
        ]
        program.console.show(
            Table([.text("RESULT"), .number("CARDS"), .text("WATCHED"), .number("INSTANCE"), .text("ID")]).with([row]),
            json: .object(members))
        return .success
    }
}
