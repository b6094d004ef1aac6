internal import Overview
internal import Wire

/// The way of one event over all nodes, as a waterfall.
struct EventPage {
    private let id: EventID
    private let steps: [TraceStep]

    init(_ known: Knowledge, _ id: EventID) {
        self.id = id
        let answers = known.answers { $0.subject == .trace(id) }
        steps = TraceStep.all(answers.map { NodeAnswer(name: $0.node, result: .success($0.document)) })
    }

    var body: HTML {
        guard let first = steps.first, let last = steps.last else {
            let words: HTML = """
                Nobody remembers it. The memory is bounded and ends with a node; what became of an event \
                stays with its name.
                """
            return .answer("name", about: "Event", "<bdi>\(id.description)</bdi>", words)
        }
        let whole = max(1, last.atMilliseconds - first.atMilliseconds)
        let rows = steps.enumerated().map { index, step -> HTML in
            let start = step.atMilliseconds - first.atMilliseconds
            let end = index + 1 < steps.count ? steps[index + 1].atMilliseconds - first.atMilliseconds : start
            return """
                <tr><th scope="row">\(step.stage)<small>\(step.node)</small></th><td>\(Words.step(step.text))</td>
                <td class="number">+\(Figure.duration(start))</td>
                <td class="bar">\(Bar.piece(start, end, of: whole))</td></tr>
                """
        }
        let about: HTML = "Event, \(Figure.time(first.atMilliseconds))"
        // Prefer the last Settle step: any later steps come from the producer sending the event again.
        let end = steps.last { $0.stage == "Settle" } ?? last
        let time: String = Figure.duration(end.atMilliseconds - first.atMilliseconds)
        let lead: HTML =
            end.stage == "Settle"
            ? "\(Words.step(end.text)) after \(time)."
            : "Not known to be delivered yet. Its last step, after \(time): \(end.text)."
        let columns: [Column] = [.text("Stage"), .text("What happened"), .number("After"), .picture]
        return """
            \(.answer("name", about: about, "<bdi>\(id.description)</bdi>", lead))
            <section>\(.table(columns, rows, kind: "waterfall"))</section>
            """
    }
}
