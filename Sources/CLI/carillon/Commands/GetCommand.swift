internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon get`: the most recent message of a key.
enum GetCommand {
    static let command = Command(
        "get", "Print the latest payload of a channel or activity.",
        details: "Prints the payload as published. Use -o wide or -o json for its version, timestamp and outcome.",
        arguments: [CommandArgument("NAME", "The activity, instead of --activity.", optional: true)],
        options: Naming.options + Program.askingOptions,
        examples: [
            CommandExample("carillon get order/4711", "Prints an activity's latest payload."),
            CommandExample("carillon get --app cricket --channel match/7", "Prints a channel's."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let name: String? = invocation.argument("NAME")
        if name != nil { try invocation.refuse(["activity", "channel"], because: "cannot be combined with NAME") }
        let target = try Naming.target(program, name == nil ? invocation : invocation.setting("activity", to: name))
        let state = try program.ask(invocation) { client throws(Refusal) in try await client.get(target) }
        let payload = String(decoding: state.payload, as: UTF8.self)
        if program.console.format != .table { show(state, payload, program.console) }
        if program.console.format != .json {
            program.console.write(json: payload.utf8.last == 0x0A ? payload : payload + "\n")
        }
        return .success
    }

    private static func show(_ state: RecordState, _ payload: String, _ console: Console) {
        console.show(
            Table([
                .text("KEY"), .text("ID"), .text("EVENT"), .number("VERSION"), .number("TIMESTAMP"), .text("OUTCOME"),
            ])
            .with([
                [
                    .init(state.key.description), .init(state.id.description), .init(state.event.name),
                    .init("\(state.epoch).\(state.version)"), .init("\(state.stampSeconds)"),
                    .init(state.outcome.rawValue),
                ]
            ]),
            json: [
                "key": .string(state.key.description), "id": .string(state.id.description),
                "event": .string(state.event.name), "important": .bool(state.important),
                "epoch": .integer(state.epoch), "version": .integer(state.version),
                "stamp_s": .integer(state.stampSeconds),
                "revision": state.revision.map { .integer($0) } ?? nil, "outcome": .string(state.outcome.rawValue),
                "payload": .string(payload),
            ])
    }
}

/// `carillon event show`: what became of an event.
enum EventCommand {
    static let command = Command(
        "event show", "Show the outcome of an event.",
        details: "The last 16 events of each channel or activity are retained, even across restarts.",
        arguments: [CommandArgument("ID", "The event ID.")],
        options: Naming.options + Program.askingOptions,
        examples: [CommandExample("carillon event show goal-17 --app cricket --channel match/7", "Shows its outcome.")])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        guard let id = EventID(invocation.argument("ID") ?? "") else {
            throw Fault(.badOptionValue, "expected 1 to \(EventID.bytesMax) printable bytes", at: "ID")
        }
        let target = try Naming.target(program, invocation)
        let report = try program.ask(invocation) { client throws(Refusal) in try await client.status(target, id: id) }
        let counts = report.counts
        program.console.show(
            Table([
                .text("ID"), .text("KEY"), .text("OUTCOME"), .text("REASON"), .number("DESTINATIONS"),
                .number("REACHED"),
            ]).with([
                [
                    .init(report.id.description), .init(report.key.description), .init(report.outcome.rawValue),
                    .init(report.reason), .init("\(counts.destinations)"), .init("\(counts.reached)"),
                ]
            ]),
            json: [
                "id": .string(report.id.description), "key": .string(report.key.description),
                "outcome": .string(report.outcome.rawValue), "reason": .string(report.reason),
                "destinations": .count(counts.destinations), "reached": .count(counts.reached),
                "superseded": .count(counts.superseded), "expired": .count(counts.expired),
                "failed": .count(counts.failed), "gone": .count(counts.gone), "unknown": .count(counts.unknown),
                "demoted": .bool(report.isDemoted), "fallbacks": .count(counts.fallbacks),
            ])
        if counts.fallbacks > 0 { program.console.say("Fallback notifications accepted by APNs: \(counts.fallbacks).") }
        if report.isDemoted {
            program.console.say(
                "Demoted to priority 5 on iOS: \(report.key) has used its budget.app.priority_10_per_hour.")
        }
        return .success
    }
}
