import Codes

/// The rows that compare with Redis and the Go worker.
extension GoalsBenchmark {
    func acks(_ report: inout GoalReport) throws(Fault) {
        let keys = 10_000
        let redis = try RedisBaseline()
        report.notes = [
            "Carillon: 275 bytes checked and on 2 of 3 disks; \(keys) names, to the owner, no CURVE, sliding window",
            "Redis: batches of XADD and WAIT 1; two replicas, appendfsync always, no rewriting of the log",
        ]
        report.record(missing: redis.missing)
        let bench = try ClusterBench(insecure: true, keysMax: keys)
        defer { bench.end() }
        let load = try ReplicatedBenchmark.load(bench, keys, toOwners: true)
        try load.run(window: 1000, count: 2 * keys, milliseconds: 60_000)
        for window in [1, 100, 1000] {
            var ours: [AckSample] = []
            var theirs: [AckSample] = []
            for _ in 0..<rounds {
                ours.append(try ReplicatedBenchmark.run(bench, load, window, Int64(seconds) * 1000))
                if let run = try redis.round(["-window", "\(window)", "acks"], seconds: seconds) { theirs.append(run) }
            }
            report.add(
                "acks/s, \(window) in flight", ours.map(\.perSecond), against: "Redis ×3", theirs.map(\.perSecond),
                goal: .ratioAtLeast(1))
            report.add(
                "CPU µs/ack, \(window) in flight", ours.map(\.nodeCPU), against: "Redis ×3", theirs.map(\.nodeCPU),
                goal: .ratioAtMost(1.5))
        }
    }

    /// `lateness` is the goal for the milliseconds by which p99 exceeds the time that APNs takes to answer.
    func push(
        nodes: Int, weights: [Int]? = nil, rate: Int, cpuRatio: Double, lateness: GoalReport.Goal?,
        _ report: inout GoalReport
    ) throws(Fault) {
        let delay = 50.0
        let redis = try RedisBaseline()
        report.notes = [
            "Carillon ×\(nodes), \(rate)/s to one node, 10000 names: CURVE, disk, order, token look-up, to the receipt",
            "Redis ×\(nodes), same work: TLS, appendfsync always, order, token look-up; to the worker's answer",
            "lean: no encryption, order or look-up; \(nodes > 1 ? "appendfsync always" : "appendfsync everysec")",
        ]
        report.record(missing: redis.missing)
        let bench = try GoalCluster(
            nodes: nodes, weights: weights, delayMilliseconds: Int(delay), gatherMilliseconds: gather)
        if let weights { report.notes.append("weights \(weights); the producer talks to the first node") }
        if let gather { report.notes.append("gather_ms = \(gather)") }
        defer { bench.end() }
        let load = try warmLoad(on: bench)
        let arguments = [
            "-servers", "\(nodes)", "-rate", "\(rate)", "-apns", "127.0.0.1:\(bench.server.port)",
            "-authority", bench.server.authorityFile, "push",
        ]
        var ours: [AckSample] = []
        var theirs: [RedisBaseline.Mode: [AckSample]] = [:]
        var undelivered = 0
        for _ in 0..<rounds {
            let cpu = bench.cpuMicroseconds
            let outcome = try load.run(perSecond: rate, seconds: seconds)
            let times = outcome.deliveries
            guard !times.isEmpty else { throw Fault(.internalTrouble, "no event was delivered") }
            undelivered += outcome.published - times.count
            ours.append(
                AckSample(
                    p50: NodeBench.percentile(times, 0.5) / 1e6, p99: NodeBench.percentile(times, 0.99) / 1e6,
                    nodeCPU: (bench.cpuMicroseconds - cpu) / Double(times.count)))
            for mode in RedisBaseline.Mode.allCases {
                let options = mode.options(gatherMilliseconds: gather ?? 10)
                if let run = try redis.round(options + arguments, seconds: seconds) {
                    theirs[mode, default: []].append(run)
                }
            }
        }
        func add(_ measured: String, goals: [RedisBaseline.Mode: GoalReport.Goal], _ value: (AckSample) -> Double) {
            for mode in RedisBaseline.Mode.allCases {
                report.add(
                    measured, ours.map(value), against: mode.rawValue, theirs[mode, default: []].map(value),
                    goal: goals[mode])
            }
        }
        let isLight = nodes > 1 && rate <= 1000
        let cpuGoals: [RedisBaseline.Mode: GoalReport.Goal] = [
            .sameWork: .ratioAtMost(isLight && weights == nil ? 1.2 : 0.85),
            .lean: .ratioAtMost(isLight ? 1.2 : 1), .leanUnbatched: .ratioAtMost(cpuRatio),
        ]
        add("CPU µs/push", goals: cpuGoals, \.nodeCPU)
        add("p50 ms above APNs' \(Int(delay))", goals: [:]) { $0.p50 - delay }
        add("p99 ms above APNs' \(Int(delay))", goals: lateness.map { [.leanUnbatched: $0] } ?? [:]) { $0.p99 - delay }
        if undelivered > 0 { report.add("events not seen delivered", [Double(undelivered)], goal: .atMost(0)) }
    }

    private func warmLoad(on bench: GoalCluster) throws(Fault) -> DeliveryLoad {
        let targets = TokenLoad.activities(10_000)
        try TokenLoad.register(targets.indices, for: targets, bench.settings)
        let load = try DeliveryLoad(bench.settings, targets: targets)
        // A token's second push takes another connection than its first, so the warm-up goes beyond one for each.
        _ = try load.run(perSecond: targets.count / 2, seconds: 3)
        try bench.rest()
        return load
    }
}
