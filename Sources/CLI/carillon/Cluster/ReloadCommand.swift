internal import CarillonAPI
internal import CarillonClient
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon reload`: lets nodes read their configuration again.
enum ReloadCommand {
    static let command = Command(
        "reload", "Reload the configuration on all nodes without a restart.",
        details: """
            New apps, bundle IDs, permissions, limits, schemas, provider keys (.p8) and a container's token files take \
            effect immediately. \
            Settings that require a restart are listed. Every node validates its file first; if any finds an error, \
            nothing changes. SIGHUP reloads a single node. Exits with status 78 if a node rejects its file, or 69 if \
            a node does not respond. A stopped node reads its file at startup.
            """,
        options: [
            .flag("dry-run", "Validate and show the changes without applying them."),
            .flag("check", "The same as --dry-run."),
        ] + Program.askingOptions,
        examples: [
            CommandExample("carillon reload", "Applies changes, such as a new [producer.NAME], on every node."),
            CommandExample("carillon reload --dry-run", "Shows what would change and what needs a restart."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        // Each node checks its own file; the local file is needed only to reach the nodes.
        let connections = try NodeConnections(program, invocation)
        defer { connections.close() }
        var responses = connections.ask { client throws(Refusal) in try await client.reload(isTrial: true) }
        let documents = try responses.documents()
        let isTrial: Bool = invocation.flag("dry-run") || invocation.flag("check")
        if !isTrial, documents.allSatisfy({ ReloadResponse(json: $0).isTaken }) {
            // A node that has missed the trial might refuse its file after the others have taken theirs.
            let silent = responses.filter { $0.document == nil }.map(\.name)
            let taken = connections.ask(except: silent) { client throws(Refusal) in try await client.reload() }
            responses = responses.map { trial in taken.first { $0.name == trial.name } ?? trial }
        }
        program.console.show(ReloadText.table(responses), json: ReloadText.json(responses))
        let faults = ReloadText.faults(responses)
        for fault in faults { _ = program.console.fail(fault) }
        if !faults.isEmpty { return .config }
        for warning in ReloadText.warnings(responses) { program.console.warn(warning) }
        for advice in ReloadText.advice(responses) { program.console.say(advice) }
        return responses.allSatisfy { $0.document != nil } ? .success : .unavailable
    }
}

/// Formats the nodes' reload results as a table and as JSON.
enum ReloadText {
    static func table(_ responses: [NodeResponse]) -> Table {
        let isRefused = !faults(responses).isEmpty
        var table = Table([.text("NODE"), .text("CONFIGURATION"), .text("CHANGED"), .text("NEEDS A RESTART")])
        for response in responses {
            guard let document = response.document else {
                table.append([.init(response.name), .init("no response", .red)])
                continue
            }
            let reload = ReloadResponse(json: document)
            let isGood: Bool = reload.isTaken
            let isTrial: Bool = reload.isTrial
            let state = !isGood ? "rejected" : !isTrial ? "applied" : isRefused ? "valid, not applied" : "valid"
            table.append([
                .init(response.name), .init(state, isGood ? .green : .red),
                .init(reload.changed.joined(separator: ", ")),
                .init(reload.needsRestart.joined(separator: ", ")),
            ])
        }
        return table
    }

    static func json(_ responses: [NodeResponse]) -> JSONValue {
        .array(
            responses.map { response in
                switch response.result {
                case .success(let document): document
                case .failure(let fault): ["node": .string(response.name), "code": .string(fault.code.id)]
                }
            })
    }

    /// What is left to do after a reload that no node has refused.
    static func advice(_ responses: [NodeResponse]) -> [String] {
        var advice: [String] = []
        if reloads(responses).contains(where: { !$0.needsRestart.isEmpty }) {
            advice.append("Some settings require a restart. Restart the nodes one at a time.")
        }
        for response in responses where response.document == nil {
            advice.append(
                "\(response.name) did not respond. If it is running, reload again; otherwise it reads its file at "
                    + "startup.")
        }
        return advice
    }

    static func faults(_ responses: [NodeResponse]) -> [Fault] { distinct(reloads(responses).flatMap(\.errors)) }

    static func warnings(_ responses: [NodeResponse]) -> [Fault] { distinct(reloads(responses).flatMap(\.warnings)) }

    /// Most nodes read the same file, and so report the same.
    private static func distinct(_ reported: [ReportedFault]) -> [Fault] {
        var faults: [Fault] = []
        for fault in reported.map(\.fault) where !faults.contains(fault) { faults.append(fault) }
        return faults
    }

    private static func reloads(_ responses: [NodeResponse]) -> [ReloadResponse] {
        responses.compactMap(\.document).map { ReloadResponse(json: $0) }
    }
}
