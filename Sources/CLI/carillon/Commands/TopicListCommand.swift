import CarillonAPI
import CarillonClient
import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity
import Wire

/// `carillon topic list`.
enum TopicListCommand {
    static let command = Command(
        "topic list", "List the most followed topics of all apps.",
        details: "Lists the \(TopicListReport.topicsMax) largest topics that match.",
        arguments: [CommandArgument("TEXT", "List only topics that contain this text.", optional: true)],
        options: Program.askingOptions,
        examples: [CommandExample("carillon topic list team.", "Lists the teams' topics with their followers.")])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let text: String = invocation.argument("TEXT") ?? ""
        guard text.utf8.count <= Key.nameBytesMax else {
            throw Fault(.badOptionValue, "must be at most \(Key.nameBytesMax) bytes", at: "TEXT")
        }
        var found: [[String]: TopicReport] = [:]
        var page = TopicListReport()
        repeat {
            page = try read(holding: text, after: page, program, invocation)
            for topic in page.topics where topic.followerCount != 0 { found[[topic.app, topic.name]] = topic }
        } while page.next != nil
        let sorted: [TopicReport] = found.values.sorted {
            ($1.followerCount ?? 0, $0.app, $0.name) < ($0.followerCount ?? 0, $1.app, $1.name)
        }
        let largest: ArraySlice<TopicReport> = sorted.prefix(TopicListReport.topicsMax)
        let rows: [[Table.Cell]] = largest.map { topic in
            [topic.app, topic.name, "\(topic.followerCount ?? 0)"].map { Table.Cell(Printable.text($0)) }
        }
        let json: [JSONValue] = largest.map {
            ["app": .string($0.app), "topic": .string($0.name), "size": .integer($0.followerCount ?? 0)]
        }
        program.console.show(Table([.text("APP"), .text("TOPIC"), .number("DEVICES")]).with(rows), json: .array(json))
        if largest.count == TopicListReport.topicsMax, let total = page.total, total > largest.count {
            program.console.say(
                "Devices follow \(Humanized.count(total)) topics. To find others, give a part of the name.")
        }
        return .success
    }

    /// Every node has all topics, but in its own order, so a later page must come from the node of the first.
    private static func read(
        holding text: String, after last: TopicListReport, _ program: Program, _ invocation: Invocation
    )
        throws(Fault) -> TopicListReport
    {
        let (place, node): (Int64, String?) = (Int64(last.next ?? 0), last.next == nil ? nil : last.node)
        let bytes: [UInt8] = try program.ask(invocation) { client throws(Refusal) in
            try await client.requestDocument { sequence in
                var query = DocumentQuery(sequence: sequence, .names(holding: text, after: place), of: node)
                query.list = .topics
                return .nodeStatus(query)
            }
        }
        return TopicListReport(json: try NodeResponse.read(bytes).get())
    }
}
