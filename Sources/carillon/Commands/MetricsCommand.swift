internal import CarillonClient
internal import Codes
internal import LiveActivity
internal import Node
internal import Terminal

/// `carillon metrics`: a node's figures as Prometheus text, with the names that its probes leave out.
enum MetricsCommand {
    static let command = Command(
        "metrics", "Print a node's metrics as Prometheus text.",
        details: """
            What `/metrics` of the node's probes gives, with the names of apps, producers and nodes, which only those \
            see who have a key. Counters grow from the node's start and begin anew with it. Asks the first node of the \
            configuration unless another is named. `carillon_cluster_ping_seconds` is the health of the \
            control plane between nodes: above 50 ms for one ping in a hundred, a machine or network is overloaded.
            """,
        options: Program.askingOptions,
        examples: [
            CommandExample("carillon metrics", "Prints all metrics."),
            CommandExample(
                "carillon metrics --timeout 2s > /var/lib/node_exporter/carillon.prom", "Feeds a collector."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let settings = try program.settingsToAsk()
        // Always ask the same node; counters would jump if different nodes answered.
        let node = Array(try program.nodes(settings, invocation).prefix(1))
        let bytes = try program.ask(try program.connection(settings, Reach(invocation), node)) {
            client throws(Refusal) in
            try await client.nodeStatus()
        }
        guard let document = try? JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 20)) else {
            throw Fault(.malformed, "the node's status is no JSON")
        }
        program.console.write(NodeMetrics.text(document, withNames: true))
        return .success
    }
}
