import Codes
import LocalCluster

/// The rows about one node with a million names, which compare with nothing else.
extension GoalsBenchmark {
    private var nameCount: Int { scaled(1_000_000) }

    /// Publishes one event for each of the load's next names.
    private func fill(_ load: AckLoad, _ count: Int) throws(Fault) {
        try load.run(window: 1000, count: count, milliseconds: 3_600_000)
    }

    func debt(_ report: inout GoalReport) throws(Fault) {
        let bench = try GoalCluster()
        defer { bench.end() }
        report.notes = [
            "one node, CURVE, \(nameCount) new names: CPU from the last ack until it is quiet, less the empty node's",
            "an event is published every 50 ms meanwhile; an ack 10 ms slower than the empty node's counts as delayed",
        ]
        let probe = try AckLoad([bench.settings], keys: 1, from: 1_000_000_000)
        let load = try AckLoad([bench.settings], keys: nameCount)
        try bench.rest()
        let empty = try watch(bench, probe)
        try fill(load, nameCount)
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

    func memoryPerName(_ report: inout GoalReport) throws(Fault) {
        let bench = try GoalCluster()
        defer { bench.end() }
        // The first names also pay for buffers and caches, so they are not counted.
        let first = 10_000
        report.notes.append("growth of one node's resident memory by \(nameCount) names of 300 bytes, after \(first)")
        let load = try AckLoad([bench.settings], keys: first + nameCount, noteBytes: 50)
        try fill(load, first)
        try bench.rest()
        let before = bench.residentKilobytes
        try fill(load, nameCount)
        try bench.rest()
        report.add("KB/name", [max(0, bench.residentKilobytes - before) / Double(nameCount)], goal: .atMost(1))
    }

    func memoryPerToken(_ report: inout GoalReport) throws(Fault) {
        let bench = try GoalCluster()
        defer { bench.end() }
        let (first, tokens) = (10_000, scaled(500_000))
        report.notes.append("the same by \(tokens) tokens of 64 digits for one activity; a KB is 1000 bytes")
        let targets = TokenLoad.activities(1)
        let load = try AckLoad([bench.settings], keys: 1)
        try TokenLoad.register(0..<first, for: targets, bench.settings)
        try bench.rest()
        let before = bench.residentKilobytes
        func growth() -> [Double] { [max(0, bench.residentKilobytes - before) / Double(tokens)] }
        try TokenLoad.register(first..<first + tokens, for: targets, bench.settings)
        try bench.rest()
        report.add("KB/token, registered", growth(), goal: .atMost(0.35))
        try fill(load, 1)
        try bench.awaitAnswers(first + tokens)
        try bench.rest()
        report.add("KB/token, after a push", growth(), goal: .atMost(0.35))
    }

    func start(_ report: inout GoalReport) throws(Fault) {
        let bench = try GoalCluster()
        defer { bench.end() }
        report.notes = ["one node, \(nameCount) names, after kill -9, warm page cache; includes connecting with CURVE"]
        try fill(try AckLoad([bench.settings], keys: nameCount), nameCount)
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
