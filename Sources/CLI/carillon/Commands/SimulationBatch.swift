internal import CarillonSimulatedCluster
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops

/// Runs many seeds on a few threads and adds up what came of them.
struct SimulationBatch {
    /// What the threads share.
    private struct Progress: Sendable {
        var next: UInt64
        var isOver = false
        var reports: [SimulationReport] = []
    }

    /// Violations after which no further seed is begun; one is enough to show that a known fault is found.
    private var violationsMax: Int { options.mutant == nil ? 10 : 1 }

    let seeds: ClosedRange<UInt64>
    let options: SimulationOptions
    let threads: Int
    private(set) var reports: [SimulationReport] = []
    private var milliseconds: Int64 = 0

    init(seeds: ClosedRange<UInt64>, options: SimulationOptions, threads: Int) {
        self.seeds = seeds
        self.options = options
        self.threads = threads
    }

    /// In the order of seeds.
    var violations: [Violation] { reports.flatMap(\.violations) }

    mutating func run(showingProgressOn console: Console) {
        let start = Clock.bootMilliseconds()
        let progress = Lock(Progress(next: seeds.lowerBound))
        let line = Lock(ProgressLine("simulate", isTerminal: console.diagnosticsAreTerminal, at: start))
        let workers = (0..<threads).map { LoopThread(name: "simulate-\($0)") }
        let options = options
        let seeds = seeds
        let violationsMax = violationsMax
        for worker in workers {
            worker.start {
                while let seed = Self.claimSeed(progress, seeds) {
                    let report = Simulation.run(seed: seed, options: options)
                    let done = Self.record(report, progress, violationsMax)
                    let text = line.withLock {
                        $0.update(done: done, total: seeds.count, at: Clock.bootMilliseconds())
                    }
                    if let text { Descriptor.writeAll(2, text) }
                }
            }
        }
        for worker in workers { worker.join() }
        if let text = line.withLock({ $0.finish() }) { Descriptor.writeAll(2, text) }
        reports = progress.withLock { $0.reports }.sorted { $0.seed < $1.seed }
        milliseconds = Clock.bootMilliseconds() - start
    }

    private static func claimSeed(_ progress: Lock<Progress>, _ seeds: ClosedRange<UInt64>) -> UInt64? {
        progress.withLock { state in
            guard !state.isOver, state.next <= seeds.upperBound else { return nil }
            state.isOver = state.next == seeds.upperBound
            defer { state.next += state.isOver ? 0 : 1 }
            return state.next
        }
    }

    private static func record(_ report: SimulationReport, _ progress: Lock<Progress>, _ violationsMax: Int) -> Int {
        progress.withLock { state in
            state.reports.append(report)
            if state.reports.count(where: { !$0.violations.isEmpty }) >= violationsMax { state.isOver = true }
            return state.reports.count
        }
    }

    // MARK: Results

    private func sum(_ value: (SimulationReport) -> Int) -> Int { reports.reduce(0) { $0 + value($1) } }

    /// The command that repeats a failed run, with the options that its seed does not decide.
    func repetition(of violation: Violation) -> String {
        let faults: String =
            options.faults.map { " --faults " + ShellWord.argument($0.words.joined(separator: ",")) } ?? ""
        let isUsual: Bool = options.chaosMilliseconds == SimulationOptions().chaosMilliseconds
        return violation.repetition + faults + (isUsual ? "" : " --chaos \(options.chaosMilliseconds)ms")
    }

    func show(_ console: Console) {
        console.show(table, json: json)
        if console.format == .json { return }
        let excused: Int = sum(\.excusedStepsBack)
        if excused > 0 { console.say("Steps back to a stored broadcast, which I15 excuses: \(excused)") }
        let pairs: [(pair: String, runs: Int)] = FeaturePairs(reports).counts
        let met: Int = pairs.count { $0.runs > 0 }
        if met > 0 { console.say("Pairs of features that met: \(met) of \(pairs.count)") }
        for violation in violations {
            let node = violation.node.map { " n\($0 + 1)" } ?? ""
            console.say(
                "\(repetition(of: violation))  \(violation.invariant.rawValue) at \(violation.atMilliseconds) ms"
                    + "\(node): \(violation.text)")
        }
    }

    private var table: Table {
        var table = Table([
            .number("SEEDS"), .number("FAILED"), .number("ACKS"), .number("SENDS"), .number("FAILOVERS"),
            .number("ELECTIONS"), .number("CRASHES"), .number("DISKS LOST"), .number("PARTITIONS"), .number("EVENTS"),
            .number("VIRTUAL S"), .number("SECONDS"), .text("TRACE"),
        ])
        table.append([
            "\(reports.count)", Table.Cell("\(violations.count)", violations.isEmpty ? nil : .red),
            "\(sum(\.acknowledgments))", "\(sum(\.sends))", "\(sum(\.failovers))", "\(sum(\.elections))",
            "\(sum(\.crashes))", "\(sum(\.disksLost))", "\(sum(\.cuts))", "\(sum(\.events))",
            "\(sum { Int($0.milliseconds / 1000) })", "\(milliseconds / 1000)", "\(fingerprint)",
        ])
        return table
    }

    /// A hash of all runs' traces; the same seeds and options give the same hash.
    private var fingerprint: String {
        let all = reports.reduce(UInt64(0)) { ($0 &* 0x100_0000_01B3) ^ $1.traceHash }
        return String(all, radix: 16)
    }

    private var json: JSONValue {
        .object([
            .init("seeds", .integer(Int64(reports.count))),
            .init("acknowledgements", .integer(Int64(sum(\.acknowledgments)))),
            .init("sends", .integer(Int64(sum(\.sends)))), .init("failovers", .integer(Int64(sum(\.failovers)))),
            .init("elections", .integer(Int64(sum(\.elections)))), .init("crashes", .integer(Int64(sum(\.crashes)))),
            .init("disks_lost", .integer(Int64(sum(\.disksLost)))), .init("cuts", .integer(Int64(sum(\.cuts)))),
            .init("copies_moved", .integer(Int64(sum(\.replicasMoved)))),
            .init("restarts_seen", .integer(Int64(sum(\.restartsSeen)))),
            .init("zones_at_rest", .integer(Int64(sum(\.zonesAtRest)))),
            .init("starts", .integer(Int64(sum(\.starts)))),
            .init("starts_owed", .integer(Int64(sum(\.startsOwed)))),
            .init("receipts_owed", .integer(Int64(sum(\.receiptsOwed)))),
            .init("outcomes_asked", .integer(Int64(sum(\.outcomesAsked)))),
            .init("importants_owed", .integer(Int64(sum(\.importantsOwed)))),
            .init("expired", .integer(Int64(sum(\.expired)))),
            .init("fallbacks", .integer(Int64(sum(\.fallbacks)))),
            .init("excused_steps_back", .integer(Int64(sum(\.excusedStepsBack)))),
            .init("limits_met", .integer(Int64(sum(\.limitsMet)))),
            .init("names_forgotten", .integer(Int64(sum(\.keysForgotten)))),
            .init("shards_recovered", .integer(Int64(sum(\.shardsRecovered)))),
            .init("events", .integer(Int64(sum(\.events)))), .init("milliseconds", .integer(milliseconds)),
            .init(
                "feature_pairs",
                .object(FeaturePairs(reports).counts.map { .init($0.pair, .integer(Int64($0.runs))) })),
            .init("trace", .string(fingerprint)),
            .init(
                "violations",
                .array(
                    violations.map {
                        .object([
                            .init("invariant", .string($0.invariant.rawValue)), .init("seed", .string("\($0.seed)")),
                            .init("at_ms", .integer($0.atMilliseconds)), .init("text", .string($0.text)),
                            .init("repeat", .string(repetition(of: $0))),
                        ])
                    })),
        ])
    }
}
