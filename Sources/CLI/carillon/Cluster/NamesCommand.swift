internal import CarillonAPI
internal import CarillonOverview
internal import CarillonPages
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon names`: lists channels and activities with the delivery status of their newest states.
enum NamesCommand {
    static let command = Command(
        "names", "List channels and activities with their delivery status.",
        details: "Queries every node. Exits with status 1 if a node does not respond.",
        arguments: [CommandArgument("TEXT", "List only names that contain this text.", optional: true)],
        options: [CommandOption.integer("limit", 1...10_000, "Maximum number of names per node.").fallback("50")]
            + Program.askingOptions,
        examples: [
            CommandExample("carillon names match/", "Lists the names that contain match/."),
            CommandExample("carillon names --limit 1000 -o json", "Lists up to 1,000 names per node as JSON."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let text = invocation.argument("TEXT") ?? ""
        guard text.utf8.count <= Key.nameBytesMax else {
            throw Fault(.badOptionValue, "must be at most \(Key.nameBytesMax) bytes", at: "TEXT")
        }
        let limit: Int = invocation.integer("limit") ?? 50
        let connections = try NodeConnections(program, invocation)
        defer { connections.close() }
        let firsts = connections.ask(.names(holding: text, after: 0))
        _ = try firsts.documents()
        var table = Table([.text("APP"), .text("KIND"), .text("NAME"), .text("STATUS"), .text("OWNER")])
        var nodes: [JSONValue] = []
        var status = ExitStatus.success
        for first in firsts {
            let others: [String] = firsts.map(\.name).filter { $0 != first.name }
            var response = first
            var rows: [JSONValue] = page(first).keys
            var place: Int64 = 0
            while rows.count < limit, let next = page(response).next, next > place,
                let more = connections.ask(.names(holding: text, after: next), except: others).first
            {
                response = more
                place = next
                rows += page(more).keys
            }
            var isWhole = rows.count <= limit && page(response).next == nil
            if !isWhole { program.console.say("\(first.name) may have more than \(limit) names. Raise --limit.") }
            if case .failure(let fault) = response.result {
                program.console.say("\(first.name): \(fault)")
                isWhole = false
                status = .failed
            }
            rows = Array(rows.prefix(limit))
            for row in rows {
                let cells: [String] = PlainAnswer.cells(ofName: row) + [first.name]
                table.append(cells.map { Table.Cell($0) })
            }
            let node: JSONValue = ["node": .string(first.name), "is_whole": .bool(isWhole), "names": .array(rows)]
            nodes.append(node)
        }
        program.console.show(table, json: .array(nodes))
        return status
    }

    /// The keys stay JSON, so that `-o json` also prints the fields that only a newer node knows.
    private static func page(_ response: NodeResponse) -> KeyListReport<JSONValue> {
        KeyListReport(json: response.document ?? .null)
    }
}
