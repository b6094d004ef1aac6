import CLinux
import CarillonClient
import CarillonLocalCluster
import CarillonWeb
import Codes
import Loops

/// The two doors of a node side by side: acks a second and CPU over HTTP and over ZeroMQ, with the same number in
/// flight, in turn on the same node; its memory when it is idle, and with 1,000 open event streams. The goal is
/// half the rate of ZeroMQ. Callers have a token or CURVE, and no limit on their rate.
/// The streams have a node of their own that allows more connections.
///
/// `carillon-bench http [-o json] [--rounds N] [--milliseconds N] [--streams N]`.
enum HTTPBenchmark {
    private static let keys = 10_000
    /// Half the rate of ZeroMQ.
    private static let shareMin = 0.5

    @Sendable
    static func run(_ arguments: [String]) -> Int32 {
        NodeBench.run { () throws(Fault) in try measure(NodeBench.Arguments(arguments)) }
    }

    private static func measure(_ arguments: NodeBench.Arguments) throws(Fault) -> Int32 {
        let cluster = try NodeBench.cluster()
        defer {
            cluster.stop()
            cluster.remove()
        }
        let (node, port, token) = try launch(cluster)
        let load = try AckLoad([try cluster.clientSettings()], keys: keys)
        let idle = ProcessMetrics.mebibytes(node, "VmRSS")
        try load.run(window: 1000, count: 2 * keys, milliseconds: 20_000)

        var table = MetricTable(
            "http", ["in flight", "door", "acks/s", "p50 ms", "p99 ms", "node µs/ack", "share of ZeroMQ"])
        var isGood = true
        let milliseconds = Int64(arguments["milliseconds", default: 2000])
        for window in [1, 100] {
            let callers = try HTTPLoad(
                port: port, token: token, connections: window, from: 1_000_000_000 * (window + 1))
            var zeromq: [AckSample] = []
            var http: [AckSample] = []
            for _ in 0..<arguments["rounds", default: 5] {
                zeromq.append(
                    try sample(node) { () throws(Fault) in
                        try load.run(window: window, count: .max, milliseconds: milliseconds)
                        return load.latencies
                    })
                http.append(
                    try sample(node) { () throws(Fault) in
                        try callers.run(milliseconds: milliseconds, keys: keys)
                        return callers.latencies
                    })
            }
            let rate = Measure.median(zeromq.map(\.perSecond))
            for (name, runs) in [("ZeroMQ", zeromq), ("HTTP", http)] {
                let share = Measure.median(runs.map(\.perSecond)) / max(1, rate)
                isGood = isGood && share >= shareMin
                table.add([
                    .number(Double(window)), .text(name), .number(Measure.median(runs.map(\.perSecond))),
                    .number(Measure.median(runs.map(\.p50))), .number(Measure.median(runs.map(\.p99))),
                    .number(Measure.median(runs.map(\.nodeCPU))), .number(share),
                ])
            }
        }
        let streams = try streams(arguments["streams", default: 1000])
        table.notes = [
            "memory of the node: \(Measure.decimals(idle)) MiB idle; \(streams)", ProcessMetrics.machine,
            isGood ? "goal met" : "GOAL MISSED: half the rate of ZeroMQ",
        ]
        table.show(json: arguments.json)
        return isGood ? 0 : 1
    }

    /// Gives the producer a token, and starts the simulator and the node.
    private static func launch(_ cluster: LocalCluster) throws(Fault) -> (node: Int32, port: UInt16, token: String) {
        let token = try AccessToken.make(
            name: "scores", directory: cluster.directory + "/data/keys/producer", expiresAtMilliseconds: .max)
        _ = try cluster.startSimulator()
        try cluster.startNode()
        // A node is idle once its start is over.
        NodeBench.pause(Wakeup(), milliseconds: 10_000)
        let port = UInt16(cluster.node("n1").http.split(separator: ":").last ?? "") ?? 0
        return (cluster.nodeProcess ?? 0, port, token.text)
    }

    private static func sample(_ node: Int32, _ body: () throws(Fault) -> [Int64]) throws(Fault) -> AckSample {
        let cpu = ProcessMetrics.cpuMicroseconds(node)
        let start = Clock.monotonicNanoseconds()
        let latencies = try body()
        let nanoseconds = Clock.monotonicNanoseconds() - start
        let sorted = latencies.sorted()
        let count = Double(max(1, sorted.count))
        return AckSample(
            perSecond: count * 1e9 / Double(nanoseconds), p50: NodeBench.percentile(sorted, 0.5) / 1e6,
            p99: NodeBench.percentile(sorted, 0.99) / 1e6,
            nodeCPU: (ProcessMetrics.cpuMicroseconds(node) - cpu) / count)
    }

    /// What open streams take, those of receipts and those that follow a name each.
    private static func streams(_ count: Int) throws(Fault) -> String {
        let cluster = try NodeBench.cluster([
            "CARILLON_LIMITS_HTTP_CONNECTIONS": "20000", "CARILLON_LIMITS_HTTP_CONNECTIONS_PER_ADDRESS": "20000",
            "CARILLON_PRODUCER_SCORES_HTTP_REQUESTS": "20000",
        ])
        defer {
            cluster.stop()
            cluster.remove()
        }
        let (node, port, token) = try launch(cluster)
        let before = ProcessMetrics.mebibytes(node, "VmRSS")
        let receipts = try HTTPLoad(port: port, token: token, connections: count)
        try receipts.follow("/v1/receipts")
        let with = ProcessMetrics.mebibytes(node, "VmRSS")
        let changes = try HTTPLoad(port: port, token: token, connections: count)
        try changes.follow("/v1/apps/cricket/activities/none/changes")
        let withBoth = ProcessMetrics.mebibytes(node, "VmRSS")
        return "\(Measure.decimals(before)) MiB for a new one, \(Measure.decimals(with - before)) more with \(count) "
            + "streams of receipts, \(Measure.decimals(withBoth - with)) more with \(count) that follow a name"
    }
}
