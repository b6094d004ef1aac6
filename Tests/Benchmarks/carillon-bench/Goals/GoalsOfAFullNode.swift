import CarillonLocalCluster
import Codes

/// The rows about one node with a million names, which compare with nothing else.
extension GoalsBenchmark {
    private var keyCount: Int { scaled(1_000_000) }

    /// Publishes one event for each of the load's next names.
    private func fill(_ load: AckLoad, _ count: Int) throws(Fault) {
        try load.run(window: 1000, count: count, milliseconds: 3_600_000)
    }

    func debt(_ report: inout GoalReport) throws(Fault) {
        let bench = try GoalCluster()
        defer { bench.end() }
        report.notes = [
            "one node, CURVE, \(keyCount) new names: CPU from the last ack until it is quiet, less the empty node's",
            "an event is published every 50 ms meanwhile; an ack 10 ms slower than the empty node's counts as delayed",
        ]
        let probe = try AckLoad([bench.settings], keys: 1, from: 1_000_000_000)
        let load = try AckLoad([bench.settings], keys: keyCount)
        try bench.rest()
        let empty = try watch(bench, probe)
        try fill(load, keyCount)
        let full = try watch(bench, probe)
        let debt = max(0, full.cpu - empty.cpu * full.seconds / empty.seconds)
        report.add("CPU s after the last ack", [debt], goal: .atMost(3 * Double(scale) / 100))
        report.add(
            "slowest ack meanwhile, ms", [full.slowest], against: "empty node", [empty.slowest],
            goal: .atMost(empty.slowest + 10))
        // A table that grows all at once shows here.
        report.add("slowest ack of a new name, ms", [Double(load.latencies.max() ?? 0) / 1e6], goal: nil)
    }

    /// Publishes single events until the node is quiet: seconds of CPU, seconds in all, and the slowest ack in ms.
    private func watch(
        _ bench: GoalCluster, _ probe: AckLoad
    ) throws(Fault) -> (cpu: Double, seconds: Double, slowest: Double) {
        let (cpu, start) = (bench.cpuMicroseconds, GoalCluster.now)
        var slowest: Int64 = 0
        try bench.rest { () throws(Fault) in
            try probe.run(window: 1, count: 1, milliseconds: 0)
            slowest = max(slowest, probe.latencies.max() ?? 0)
        }
        return ((bench.cpuMicroseconds - cpu) / 1e6, GoalCluster.now - start, Double(slowest) / 1e6)
    }

    func memoryPerKey(_ report: inout GoalReport) throws(Fault) {
        let bench = try GoalCluster()
        defer { bench.end() }
        // The first names also pay for buffers and caches, so they are not counted.
        let first = 10_000
        report.notes.append(
            "a node's resident memory 12 s after the load: growth by \(keyCount) names of 300 bytes, after \(first)"
        )
        let load = try AckLoad([bench.settings], keys: first + keyCount, noteBytes: 50)
        try fill(load, first)
        let before = try bench.restingKilobytes()
        try fill(load, keyCount)
        report.add("KB/name", [max(0, try bench.restingKilobytes() - before) / Double(keyCount)], goal: .atMost(1))
    }

    func memoryPerToken(_ report: inout GoalReport) throws(Fault) {
        let bench = try GoalCluster()
        defer { bench.end() }
        let (first, tokens) = (10_000, scaled(500_000))
        report.notes.append("the same by \(tokens) tokens of 64 digits for one activity; a KB is 1000 bytes")
        let targets = TokenLoad.activities(2)
        let load = try AckLoad([bench.settings], keys: 2)
        // The first tokens follow the activity that the load publishes for first. They pay for buffers and connections.
        try TokenLoad.register(0..<first, for: [targets[1]], bench.settings)
        try fill(load, 1)
        try bench.awaitResponses(first)
        let before = try bench.restingKilobytes()
        func growth() throws(Fault) -> [Double] { [max(0, try bench.restingKilobytes() - before) / Double(tokens)] }
        try TokenLoad.register(first..<first + tokens, for: [targets[0]], bench.settings)
        report.add("KB/token, registered", try growth(), goal: .atMost(0.35))
        try fill(load, 1)
        try bench.awaitResponses(first + tokens)
        report.add("KB/token, after a push", try growth(), goal: .atMost(0.35))
        report.add("KB/token, at the peak", [(bench.peakKilobytes - before) / Double(tokens)], goal: nil)
    }

    /// The goals are about the smallest name and token. This is what an operator has to plan for.
    func memoryInUse(_ report: inout GoalReport) throws(Fault) {
        let bench = try GoalCluster(keyIntervalMilliseconds: 100)
        defer { bench.end() }
        let (targets, events) = (TokenLoad.activities(scaled(100_000)), 16)
        report.notes.append(
            "in use: \(targets.count) names with \(events) events and a token of 160 digits, a user and a device each; "
                + "includes buffers")
        let load = try AckLoad([bench.settings], keys: targets.count, noteBytes: 50)
        let before = try bench.restingKilobytes()
        try TokenLoad.register(targets.indices, for: targets, bench.settings, isLifelike: true)
        try fill(load, events * targets.count)
        let growth = try bench.restingKilobytes() - before
        report.add("KB/name with a token, in use", [growth / Double(targets.count)], goal: nil)
    }

    func start(_ report: inout GoalReport) throws(Fault) {
        let bench = try GoalCluster()
        defer { bench.end() }
        report.notes = ["one node, \(keyCount) names, after kill -9, warm page cache; includes connecting with CURVE"]
        try fill(try AckLoad([bench.settings], keys: keyCount), keyCount)
        try bench.rest()
        var times: [Double] = []
        for round in 0..<rounds {
            bench.cluster.killNode()
            let start = GoalCluster.now
            try bench.cluster.startNode()
            times.append(try bench.publishFirst(2 + round) - start)
        }
        report.add("s to the first ack", times, goal: .atMost(2 * Double(scale) / 100))
    }
}
