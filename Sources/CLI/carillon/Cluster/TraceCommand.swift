internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon trace`: the way of one event over all nodes.
enum TraceCommand {
    static let command = Command(
        "trace", "Show each stage of an event, and the responses of APNs and FCM.",
        details: """
            Prints one trace for each channel or activity that used the event ID, with the apns-id and apns-unique-id \
            of a sample of the responses. Nodes keep recent traces in memory only; for the outcome of an older event, \
            run `carillon event show`. Exits with status 1 if no trace is found.
            """,
        arguments: [CommandArgument("ID", "The event ID.")],
        options: [CommandOption.text("key", "APP/KIND/NAME", "Show only the trace of this channel or activity.")]
            + Naming.nameOptions + Program.askingOptions,
        examples: [CommandExample("carillon trace goal-17", "Shows the stages of an event.")])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        guard let id = EventID(invocation.argument("ID") ?? "") else {
            throw Fault(.badOptionValue, "must be 1 to \(EventID.bytesMax) printable bytes", at: "ID")
        }
        let named: Key? = try Naming.selection(program, invocation)?.name
        let connections = try NodeConnections(program, invocation)
        defer { connections.close() }
        let responses = connections.ask(.trace(id))
        _ = try responses.documents()
        for response in responses {
            if case .failure(let fault) = response.result { program.console.say("\(response.name): \(fault)") }
        }
        let key: String = named.map { "\($0.app)/\($0.kind.name)/\($0.name)" } ?? invocation.text("key") ?? ""
        let traces = TraceStep.byKey(responses, key: key)
        if program.console.format == .json {
            program.console.show(TraceStep.table([]), json: .array(traces.joined().map(\.json)))
        } else {
            for (index, steps) in traces.enumerated() {
                let title: String = steps[0].key.isEmpty ? "Unknown key" : Printable.text(steps[0].key)
                program.console.write("\(index > 0 ? "\n" : "")\(title)\n")
                program.console.show(TraceStep.table(steps), json: .null)
            }
        }
        if let warning = TraceStep.omission(responses) { program.console.say(warning) }
        guard traces.isEmpty else { return .success }
        let scope: String = key.isEmpty ? "" : " for the key \(key) (APP/KIND/NAME)"
        program.console.say("No trace of event \(id) was found\(scope). For older events, run `carillon event show`.")
        return .failed
    }
}

extension TraceStep {
    static func table(_ steps: [TraceStep]) -> Table {
        var table = Table([.text("TIME"), .number("AFTER"), .text("STAGE"), .text("NODE"), .text("WHAT")])
        let first = steps.first?.atMilliseconds ?? 0
        for step in steps {
            table.append([
                .init(TimeText.utc(milliseconds: step.atMilliseconds)),
                .init("+\(step.atMilliseconds - first) ms"), .init(step.stage), .init(step.node), .init(step.text),
            ])
            for line in step.identifierLines { table.append(["", "", "", "", "  " + line].map { Table.Cell($0) }) }
        }
        return table
    }
}
