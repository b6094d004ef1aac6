import CarillonClient
import Codes
import Wire

/// The rows that compare with h2load, which only sends: it has no producers, no disk and no state.
extension GoalsBenchmark {
    func names(_ report: inout GoalReport) throws(Fault) {
        let targets = TokenLoad.activities(scaled(100_000))
        // Fewer names must be allowed to send more often, or the interval would decide the rate.
        let bench = try GoalCluster(keyIntervalMilliseconds: scaled(1000))
        defer { bench.end() }
        report.notes = [
            "one node, \(targets.count) names, 1000 events in flight: CURVE, disk, ack, push; APNs answers at once",
            "a name sends every \(scaled(1000)) ms, which allows 100000 pushes/s; h2load only sends, 4 × 250 streams",
        ]
        try TokenLoad.register(targets.indices, for: targets, bench.settings)
        let load = try AckLoad([bench.settings], keys: targets.count)
        try load.run(window: 1000, count: targets.count, milliseconds: 600_000)
        try bench.rest()
        var ours: [AckSample] = []
        var events: [Double] = []
        var theirs: [TransportBenchmark.Sample] = []
        for _ in 0..<rounds {
            let (before, cpu, start) = (try bench.server.responses(), bench.cpuMicroseconds, GoalCluster.now)
            try load.run(window: 1000, count: .max, milliseconds: Int64(seconds) * 1000)
            let pushes = Double(max(1, try bench.server.responses() - before))
            ours.append(
                AckSample(
                    perSecond: pushes / (GoalCluster.now - start), nodeCPU: (bench.cpuMicroseconds - cpu) / pushes))
            events.append(Double(load.latencies.count) / pushes)
            try bench.rest()
            if let run = try bench.h2load(requests: 100_000 * seconds) { theirs.append(run) }
        }
        report.add(
            "pushes/s", ours.map(\.perSecond), against: "h2load", theirs.map { 1e6 / $0.wall }, goal: .atLeast(80_000))
        report.add("CPU µs/push", ours.map(\.nodeCPU), against: "h2load", theirs.map(\.cpu), goal: .ratioAtMost(4))
        report.add("events per push", events, goal: nil)
        if theirs.isEmpty { report.record(missing: ["nghttp2-client"]) }
    }

    func audience(_ report: inout GoalReport) throws(Fault) {
        // An activity may have a million tokens at most, and one more is registered at the end.
        let tokens = scaled(1_000_000) - 1
        let bench = try GoalCluster(nodes: 3)
        defer { bench.end() }
        report.notes = [
            "three nodes, CURVE, \(tokens) tokens: from publishing until the stand-in has answered as many pushes",
            "during one more update, a token is registered and five updates are published, which must conflate to one",
        ]
        let targets = TokenLoad.activities(1)
        try TokenLoad.register(0..<tokens, for: targets, bench.settings)
        let load = try AckLoad([bench.settings], keys: 1)
        try bench.rest()
        var ours: [Double] = []
        var theirs: [Double] = []
        for _ in 0..<rounds {
            let (before, start) = (try bench.server.responses(), GoalCluster.now)
            try load.run(window: 1, count: 1, milliseconds: 0)
            try bench.awaitResponses(before + tokens)
            ours.append((GoalCluster.now - start) * 1000)
            try bench.rest()
            if let run = try bench.h2load(requests: tokens) { theirs.append(run.wall * Double(tokens) / 1000) }
        }
        report.add("ms to the last answer", ours, against: "h2load", theirs, goal: .ratioAtMost(1.3))
        if theirs.isEmpty { report.record(missing: ["nghttp2-client"]) }

        let producer = try CarillonProducer(bench.settings)
        _ = try NodeBench.wait { () async throws(Refusal) in try await producer.ping() }
        let late = Registration(target: targets[0], token: TokenLoad.token(tokens))
        let before = try bench.server.responses()
        try load.run(window: 1, count: 1, milliseconds: 0)
        let start = GoalCluster.now
        _ = try NodeBench.wait { () async throws(Refusal) in try await producer.register(late) }
        let waited = (GoalCluster.now - start) * 1000
        report.add("ms to register meanwhile", [waited], against: "the update", ours, goal: .ratioAtMost(0.5))
        try load.run(window: 5, count: 5, milliseconds: 0)
        try bench.awaitResponses(before + tokens)
        try bench.rest()
        let pushes = Double(try bench.server.responses() - before)
        report.add("pushes/token, 1 + 5 updates", [pushes / Double(tokens + 1)], goal: .atMost(2))
    }
}
