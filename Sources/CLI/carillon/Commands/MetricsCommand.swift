internal import CarillonClient
internal import CarillonNode
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon metrics`: a node's figures as Prometheus text, with the names that its probes leave out.
enum MetricsCommand {
    static let command = Command(
        "metrics", "Print a node's metrics in the Prometheus text format.",
        details: """
            Prints the same metrics as `/metrics` on the probe port, plus the app, producer and node names that \
            require authentication. Counters reset when the node restarts. Queries the first node unless \
            you pass --node. `carillon_cluster_ping_seconds` measures control plane latency: a p99 above 50 ms \
            indicates an overloaded host or network.
            """,
        options: Program.askingOptions,
        examples: [
            CommandExample("carillon metrics", "Prints all metrics."),
            CommandExample(
                "carillon metrics --timeout 2s > /var/lib/node_exporter/carillon.prom",
                "Writes a file for node_exporter."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let bytes = try status(program, invocation)
        guard let document = try? JSONValue(parsing: bytes.span, limits: .nodeReport) else {
            throw Fault(.malformed, "the node's status is not valid JSON")
        }
        let text: String = NodeMetrics.text(document, withNames: true)
        program.console.write(invocation.asksForJSON ? samples(text).pretty + "\n" : text)
        return .success
    }

    /// Each line `name{label="text",…} value` as an object. Its escapes and numbers are those of JSON.
    static func samples(_ text: String) -> JSONValue {
        .array(
            text.split(separator: "\n").filter { !$0.hasPrefix("#") }.map { line in
                let name: Substring = line.prefix { $0 != "{" && $0 != " " }
                let end: Substring.Index = line.lastIndex(of: " ") ?? line.endIndex
                let pairs: [Substring] = line[name.endIndex..<end].dropFirst().dropLast(2).split(separator: "\",")
                let labels: String = pairs.map { "\"" + $0.replacing("=", with: "\":", maxReplacements: 1) + "\"" }
                    .joined(separator: ",")
                let json: [UInt8] = Array(#"{"name":"\#(name)","labels":{\#(labels)},"value":\#(line[end...])}"#.utf8)
                return (try? JSONValue(parsing: json.span)) ?? ["name": .string(String(name))]
            })
    }

    private static func status(_ program: Program, _ invocation: Invocation) throws(Fault) -> [UInt8] {
        if try RemoteCluster(program, invocation) != nil {
            if let node = invocation.text("node") { try RemoteCluster.requireMember(node, program.client(invocation)) }
            return try program.ask(invocation) { client throws(Refusal) in
                if let node = invocation.text("node") { return try await client.document(.status, of: node) }
                let status = NodeResponse.read(try await client.nodeStatus())
                return try await client.document(.status, of: (try? status.get()).flatMap(Roster.init)?.names.first)
            }
        }
        let settings = try program.settingsToAsk()
        // Always ask the same node; counters would jump if different nodes answered.
        let node = Array(try program.nodes(settings, invocation).prefix(1))
        return try program.ask(try program.connection(settings, NodeReach(invocation), node)) {
            client throws(Refusal) in
            try await client.nodeStatus()
        }
    }
}
