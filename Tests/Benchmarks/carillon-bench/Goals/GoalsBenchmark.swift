import CLinux
import Codes

/// The goals for speed and memory, measured in turn with Redis, a Go worker and h2load (Docs/Performance.md).
///
/// `carillon-bench goals [ROW…] [-o json] [--rounds N] [--seconds N] [--scale PERCENT] [--gather MS]`.
struct GoalsBenchmark {
    /// The rows, which can also be chosen by their numbers from 1.
    private enum Row: String, CaseIterable {
        case acks, push
        case pushAlone = "push-alone"
        case pushBusy = "push-busy"
        case names, debt, memory, start, audience
        case pushOneOwner = "push-one-owner"
    }

    let rounds: Int
    let seconds: Int
    /// The percentage of names and tokens in the rows that have many.
    let scale: Int
    /// `delivery.gather_ms` in the rows `push…`; nil leaves the default.
    let gather: Int?

    /// A number of names or tokens at the chosen scale.
    func scaled(_ count: Int) -> Int { count * scale / 100 }

    @Sendable
    static func run(_ words: [String]) -> Int32 {
        let arguments = NodeBench.Arguments(words)
        let goals = GoalsBenchmark(
            rounds: arguments["rounds", default: 3], seconds: arguments["seconds", default: 4],
            scale: arguments["scale", default: 100], gather: arguments["gather"])
        let rows = arguments.operands.compactMap { word in
            Row(rawValue: word) ?? zip(1..., Row.allCases).first { $0.0 == Int(word) }?.1
        }
        guard rows.count == arguments.operands.count, goals.rounds > 0, goals.seconds > 0,
            (1...100).contains(goals.scale), (0...50).contains(goals.gather ?? 0),
            arguments.hasOnly(["rounds", "seconds", "scale", "gather"])
        else {
            print("usage: carillon-bench goals [ROW…] [-o json] [--rounds N] [--seconds N] [--scale 1…100]")
            print("       --gather 0…50 sets delivery.gather_ms in the rows push…")
            print("rows, by name or number: " + Row.allCases.map(\.rawValue).joined(separator: " "))
            return 64
        }
        return goals.show(rows.isEmpty ? Row.allCases : rows, json: arguments.json) ? 0 : 1
    }

    /// Measures the rows and prints the table. False when a goal is missed or a row fails.
    private func show(_ rows: [Row], json: Bool) -> Bool {
        var table = MetricTable("goals", ["row", "figure", "Carillon", "against", "theirs", "ratio", "goal", "result"])
        var isGood = true
        for row in rows {
            let progress = "measuring \(row.rawValue)\n"
            _ = write(STDERR_FILENO, progress, progress.utf8.count)
            var report = GoalReport()
            var failure: Fault?
            do throws(Fault) { try measure(row, &report) } catch { failure = error }
            for line in report.lines { table.add([.text(row.rawValue)] + line.cells) }
            if let failure {
                table.add([row.rawValue, "-", "-", "-", "-", "-", "-", "FAILED"].map { .text($0) })
                report.notes.append("failed: \(failure)")
            }
            table.notes += report.notes.map { "\(row.rawValue): \($0)" }
            isGood = isGood && failure == nil && !report.lines.contains { $0.isReached == false }
        }
        table.notes += [
            "medians of \(rounds) interleaved rounds, of \(seconds) s where a rate is measured; debt and memory once",
            "all processes share the CPUs; CPU is user and system time, without producers and the stand-in for APNs",
            "budgets and limits are raised so far that none applies",
            ProcessMetrics.machine,
        ]
        if scale < 100 { table.notes.append("SCALE \(scale) %: only --scale 100 settles the goals of rows 5 to 9") }
        table.show(json: json)
        return isGood
    }

    private func measure(_ row: Row, _ report: inout GoalReport) throws(Fault) {
        switch row {
        case .acks: try acks(&report)
        case .push: try push(nodes: 3, rate: 1000, cpuRatio: 0.5, lateness: .atMost(5), &report)
        case .pushAlone: try push(nodes: 1, rate: 1000, cpuRatio: 0.45, lateness: nil, &report)
        case .pushBusy: try push(nodes: 3, rate: 5000, cpuRatio: 0.7, lateness: nil, &report)
        case .pushOneOwner:
            // Like a Redis primary, one node owns 99% of the shards. With weight 0 the others would hold no replicas.
            try push(nodes: 3, weights: [1000, 5, 5], rate: 1000, cpuRatio: 0.5, lateness: nil, &report)
        case .names: try names(&report)
        case .debt: try debt(&report)
        case .memory:
            try memoryPerKey(&report)
            try memoryPerToken(&report)
            try memoryInUse(&report)
        case .start: try start(&report)
        case .audience: try audience(&report)
        }
    }
}
