internal import CarillonAPI
package import LiveActivity

/// One stage that an event has passed.
package struct TraceStep: Equatable, Sendable {
    private static let order = ["Ingest", "Route", "Replicate", "Admit", "Dispatch", "Settle"]

    /// The stage's capitalized name, such as `Ingest`.
    package let stage: String
    /// The node that ran the stage.
    package let node: String
    /// When the step was recorded, in milliseconds since 1970 by the clock of `node`.
    package let atMilliseconds: Int64
    /// What happened there, in a few words.
    package let text: String

    /// The event's key as `APP/KIND/NAME`; empty if no node knows it.
    package private(set) var key: String = ""
    /// The identifying headers of an APNs response, by header name.
    package var identifiers: [String: String] { headers.byHeader }
    private var headers = TraceReport.Identifiers()
    private var keyHash: String = ""

    /// Makes a step.
    package init(stage: String, node: String, atMilliseconds: Int64, text: String) {
        self.stage = stage
        self.node = node
        self.atMilliseconds = atMilliseconds
        self.text = text
    }

    /// The steps of all nodes, sorted by time and then by stage. Each time is from that node's own clock.
    package static func all(_ responses: [NodeResponse]) -> [TraceStep] {
        let steps = responses.flatMap { response -> [TraceStep] in
            let report = TraceReport(json: response.document ?? .null)
            return report.steps.map { step in
                var found = TraceStep(
                    stage: step.stage, node: report.node ?? response.name, atMilliseconds: step.time, text: step.text)
                found.key = step.key
                found.keyHash = step.keyHash
                found.headers = step.identifiers
                return found
            }
        }
        return steps.enumerated().sorted { left, right in
            (left.element.atMilliseconds, left.element.rank, left.offset)
                < (right.element.atMilliseconds, right.element.rank, right.offset)
        }.map(\.element)
    }

    /// Groups the nodes' steps into one trace for each key that used the event ID, oldest first. If `key` is not empty,
    /// returns only that key's trace.
    package static func byKey(_ responses: [NodeResponse], key: String = "") -> [[TraceStep]] {
        let steps = all(responses)
        var groups: [String: [TraceStep]] = Dictionary(grouping: steps, by: \.keyHash)
        return steps.compactMap { step in
            guard var group = groups.removeValue(forKey: step.keyHash) else { return nil }
            let known: String = group.first { !$0.key.isEmpty }?.key ?? ""
            for index in group.indices { group[index].key = known }
            return key.isEmpty || known == key ? group : nil
        }
    }

    /// A warning for the user if a node left keys out of its trace because too many share the event ID; otherwise nil.
    package static func omission(_ responses: [NodeResponse]) -> String? {
        let reports: [TraceReport] = responses.compactMap(\.document).map { TraceReport(json: $0) }
        guard reports.contains(where: { $0.omittedKeyCount > 0 }) else { return nil }
        return "Too many keys share this event ID, so only the most recent are traced. Use unique event IDs."
    }

    /// The APNs response headers in `identifiers` as sorted `name: value` lines.
    package var identifierLines: [String] { identifiers.map { "\($0.key): \($0.value)" }.sorted() }

    private var rank: Int { Self.order.firstIndex(of: stage) ?? Self.order.count }

    /// The step as JSON.
    package var json: JSONValue {
        let fields: JSONValue = [
            "stage": .string(stage), "node": .string(node), "at_ms": .integer(atMilliseconds), "text": .string(text),
        ]
        var all = fields.object ?? []
        if !key.isEmpty { all.append(JSONValue.Member("key", .string(key))) }
        return .object(all + (headers.json.object ?? []))
    }
}
