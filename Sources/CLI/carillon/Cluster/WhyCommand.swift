internal import CarillonClient
internal import CarillonOverview
internal import CarillonPages
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon why`: why a phone shows something wrong.
enum WhyCommand {
    static let command = Command(
        "why", "Find out why a phone is not updating.",
        details: """
            Says for each of a user's devices why it has or lacks each card. -o wide adds tokens and general causes. \
            Exits with status 1 if it finds a problem, finds no activity, or cannot complete the search. APNs and FCM \
            do not confirm delivery, so status 0 means only that Carillon knows of no problem.
            """,
        arguments: [
            CommandArgument("PHONE", "An APNs or FCM token, or the name of a user, device, activity or channel.")
        ],
        options: Program.askingOptions,
        examples: [
            CommandExample("carillon why anna", "Checks all devices of a user."),
            CommandExample("carillon why order/17 -o json", "Checks an activity and prints JSON."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let text = invocation.argument("PHONE") ?? ""
        guard !text.isEmpty, text.utf8.count <= ProducerProtocol.tokenDigitsMax else {
            throw Fault(.badOptionValue, "must be 1 to \(ProducerProtocol.tokenDigitsMax) bytes", at: "PHONE")
        }
        let connections = try NodeConnections(program, invocation)
        defer { connections.close() }
        let responses = connections.ask { client throws(Refusal) in
            try await client.requestDocument { Question(.phone(text)).message(sequence: $0) }
        }
        _ = try responses.documents()
        for response in responses {
            guard case .failure(let fault) = response.result else { continue }
            program.console.say("\(response.name): \(fault.code == .noAnswer ? fault.code.meaning : "\(fault)")")
        }
        // The silent nodes are not asked again, which would double the wait.
        let silent = responses.filter { $0.document == nil }
        let statuses = silent.isEmpty ? [] : connections.ask(.status, except: silent.map(\.name)) + silent
        let isWide = program.console.format == .wide
        let why = PlainAnswer.why(text, responses, statuses: statuses, isWide: isWide) { owner, app, name in
            guard let target = Target(app: app, kind: .activity, name: name) else { return nil }
            return connections.ask(.name(target), except: responses.map(\.name).filter { $0 != owner }).first?.document
        } log: { query in
            connections.ask(log: query, except: silent.map(\.name))
        }
        if program.console.format == .json {
            program.console.write(json: why.json.pretty + "\n")
        } else {
            let lines: [Substring] = why.text.split(separator: "\n", omittingEmptySubsequences: false)
            program.console.write(lines.map { Printable.text(String($0)) }.joined(separator: "\n"))
        }
        return why.isWell ? .success : .failed
    }
}
