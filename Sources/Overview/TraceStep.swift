public import LiveActivity

/// One stage that an event has passed.
public struct TraceStep: Equatable, Sendable {
    private static let order = ["Ingest", "Route", "Replicate", "Admit", "Dispatch", "Settle"]

    /// The stage, as `Ingest`.
    public let stage: String
    /// The node that ran the stage.
    public let node: String
    /// By the clock of that node, in milliseconds since 1970.
    public let atMilliseconds: Int64
    /// What happened there, in a few words.
    public let text: String

    /// Makes a step.
    public init(stage: String, node: String, atMilliseconds: Int64, text: String) {
        (self.stage, self.node, self.atMilliseconds, self.text) = (stage, node, atMilliseconds, text)
    }

    /// The steps of all nodes, sorted by time and then by stage. Each time is from that node's own clock.
    public static func all(_ answers: [NodeAnswer]) -> [TraceStep] {
        let steps = answers.flatMap { answer -> [TraceStep] in
            let node = answer.document?["node"]?.string ?? answer.name
            return (answer.document?["stages"]?.array ?? []).map { step in
                TraceStep(
                    stage: step["stage"]?.string ?? "", node: node, atMilliseconds: step["at_ms"]?.integer ?? 0,
                    text: step["text"]?.string ?? "")
            }
        }
        return steps.enumerated().sorted { left, right in
            (left.element.atMilliseconds, left.element.rank, left.offset)
                < (right.element.atMilliseconds, right.element.rank, right.offset)
        }.map(\.element)
    }

    private var rank: Int { Self.order.firstIndex(of: stage) ?? Self.order.count }

    /// The step as JSON.
    public var json: JSONValue {
        ["stage": .string(stage), "node": .string(node), "at_ms": .integer(atMilliseconds), "text": .string(text)]
    }
}
