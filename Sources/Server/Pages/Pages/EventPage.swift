internal import CarillonOverview
internal import Wire

/// The trace of an event ID as one waterfall for each key that used it.
struct EventPage {
    private static let tracesMax: Int = 20

    private let id: EventID
    private let traces: [[TraceStep]]
    private let warnings: [String]
    private let data: PageData

    init(_ data: PageData, _ id: EventID, key: String) {
        self.id = id
        self.data = data
        let responses = data.responses { $0.subject == .trace(id) }
            .map { NodeResponse(name: $0.node, result: .success($0.document)) }
        traces = TraceStep.byKey(responses, key: key)
        let absence: String = data.absence(of: data.silent { $0.subject == .trace(id) })
        let gap: String? = absence.isEmpty ? nil : absence + "Steps may be missing."
        warnings = [gap, TraceStep.omission(responses)].compactMap(\.self)
    }

    var body: HTML {
        var lead: String =
            switch traces.count {
            case 0: "No trace was found. Nodes keep only recent traces. For the outcome, run `carillon event show`."
            case 1: summary(traces[0])
            default: "\(traces.count) channels or activities used this event ID."
            }
        if traces.count > Self.tracesMax { lead += " These are the latest \(Self.tracesMax)." }
        let notes: [HTML] = warnings.map { "<p class=\"none\">\($0)</p>" }
        return """
            \(.answer("name", about: "Event", "<bdi>\(id.description)</bdi>", .prose(lead)))
            \(traces.suffix(Self.tracesMax).map(waterfall))\(notes)
            """
    }

    /// The platform whose push service responded in this trace. Without any response, the platforms that the activity's
    /// app sends to.
    private func platform(_ steps: [TraceStep]) -> Platform {
        let heard: [Platform] = [.ios, .android].filter { (platform: Platform) in
            steps.contains { $0.text.hasPrefix(platform.service + " returned") }
        }
        if let first = heard.first { return heard.count == 1 ? first : .either }
        let key: [Substring] = steps[0].key.split(separator: "/")
        return key.dropFirst().first == "activity" ? data.platform(ofApp: String(key[0])) : .ios
    }

    private func summary(_ steps: [TraceStep]) -> String {
        guard let end = steps.last(where: { $0.stage == "Settle" }) else { return "The trace has no outcome yet." }
        let outcome: String = Words.step(end.text, on: platform(steps))
        return "\(outcome) after \(Format.duration(end.atMilliseconds - steps[0].atMilliseconds))."
    }

    private func waterfall(_ steps: [TraceStep]) -> HTML {
        let times: [Int64] = steps.map { $0.atMilliseconds - steps[0].atMilliseconds }
        let platform: Platform = platform(steps)
        let rows = steps.enumerated().map { index, step -> HTML in
            // A step is recorded when its stage ends, so its bar begins at the step before.
            let start = times[max(0, index - 1)]
            let identifiers: [HTML] = step.identifierLines.map { "<small><code>\($0)</code></small>" }
            return """
                <tr><th scope="row">\(step.stage)<small>\(step.node)</small></th>
                <td>\(Words.step(step.text, on: platform))\(identifiers)</td>
                <td class="number">+\(Format.duration(times[index]))</td>
                <td class="bar">\(SVGBar.piece(start, times[index], of: times.last ?? 0))</td></tr>
                """
        }
        let columns: [Column] = [.text("Stage"), .text("Detail"), .number("Elapsed"), .picture]
        let summary: String = traces.count > 1 ? summary(steps) : ""
        let start: HTML = "<p>Started at \(Format.time(steps[0].atMilliseconds)). \(summary)</p>"
        return .section(Self.title(steps[0].key), "\(start)\(.table(columns, rows, kind: "waterfall"))")
    }

    private static func title(_ key: String) -> HTML {
        let parts: [String] = key.split(separator: "/", maxSplits: 2, omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 3 else { return "Unknown key" }
        let address = Link("/console/name", ("app", parts[0]), (parts[1], parts[2]))
        return "<a href=\"\(address.text)\"><bdi>\(parts[2])</bdi></a><small>\(parts[0]), \(parts[1])</small>"
    }
}
