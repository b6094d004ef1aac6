internal import CarillonClient
internal import Codes
internal import LiveActivity
internal import Overview
internal import Terminal
internal import Wire

/// `carillon reload`: lets nodes read their configuration again.
enum ReloadCommand {
    static let command = Command(
        "reload", "Let the nodes read their configuration again, without a restart.",
        details: """
            New apps, bundle IDs, rights, limits, schemas and provider keys (.p8) count at once. All nodes are \
            asked first whether they would take their file: if one of them finds a mistake, everything stays as it is. \
            What needs a restart is named and waits for it. SIGHUP does the same on one node. Ends with 78 when a node \
            refuses, and with 69 when one does not answer: it reads its file when it is started.
            """,
        options: [.flag("check", "Only say what would come of it.")] + Program.askingOptions,
        examples: [
            CommandExample("carillon reload", "Lets a new [producer.NAME] count on every node."),
            CommandExample("carillon reload --check", "Says what would change, and what needs a restart."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        // Each node checks its own file; the local file is needed only to reach the nodes.
        let circle = try NodeCircle(program, invocation)
        defer { circle.close() }
        var answers = circle.ask { client throws(Refusal) in try await client.reload(isTrial: true) }
        let documents = try answers.documents()
        if !invocation.flag("check"), documents.allSatisfy({ $0["taken"]?.bool == true }) {
            // A node that has missed the trial might refuse its file after the others have taken theirs.
            let silent = answers.filter { $0.document == nil }.map(\.name)
            let taken = circle.ask(except: silent) { client throws(Refusal) in try await client.reload() }
            answers = answers.map { trial in taken.first { $0.name == trial.name } ?? trial }
        }
        program.console.show(ReloadText.table(answers), json: ReloadText.json(answers))
        let faults = ReloadText.faults(answers)
        for fault in faults { _ = program.console.fail(fault) }
        if !faults.isEmpty { return .config }
        for advice in ReloadText.advice(answers) { program.console.say(advice) }
        return answers.allSatisfy { $0.document != nil } ? .success : .unavailable
    }
}

/// Formats the nodes' reload results as a table and as JSON.
enum ReloadText {
    static func table(_ answers: [NodeAnswer]) -> Table {
        let isRefused = !faults(answers).isEmpty
        var table = Table([.text("NODE"), .text("CONFIGURATION"), .text("CHANGED"), .text("NEEDS A RESTART")])
        for answer in answers {
            guard let document = answer.document else {
                table.append([.init(answer.name), .init("no answer", .red)])
                continue
            }
            let isGood = document["taken"]?.bool == true
            let isTrial = document["trial"]?.bool == true
            let state = !isGood ? "refused" : !isTrial ? "taken" : isRefused ? "good, not taken" : "good"
            table.append([
                .init(answer.name), .init(state, isGood ? .green : .red), .init(list(document["changed"])),
                .init(list(document["needs_restart"])),
            ])
        }
        return table
    }

    static func json(_ answers: [NodeAnswer]) -> JSONValue {
        .array(
            answers.map { answer in
                switch answer.result {
                case .success(let document): document
                case .failure(let fault): ["node": .string(answer.name), "code": .string(fault.code.id)]
                }
            })
    }

    /// What is left to do after a reload that no node has refused.
    static func advice(_ answers: [NodeAnswer]) -> [String] {
        var advice: [String] = []
        if answers.contains(where: { !list($0.document?["needs_restart"]).isEmpty }) {
            advice.append("Some keys count from the next start: restart the nodes, one at a time.")
        }
        for answer in answers where answer.document == nil {
            advice.append("\(answer.name) did not answer. It reads its file when it starts; if it runs, reload again.")
        }
        return advice
    }

    /// The errors without duplicates, since most nodes read the same file.
    static func faults(_ answers: [NodeAnswer]) -> [Fault] {
        var faults: [Fault] = []
        for error in answers.compactMap(\.document).flatMap({ $0["errors"]?.array ?? [] }) {
            let code = error["code"]?.string.flatMap(Code.named) ?? .fileRefused
            let fault = Fault(code, error["text"]?.string ?? "", at: error["place"]?.string ?? "")
            if !faults.contains(fault) { faults.append(fault) }
        }
        return faults
    }

    private static func list(_ value: JSONValue?) -> String {
        (value?.array ?? []).compactMap(\.string).joined(separator: ", ")
    }
}
