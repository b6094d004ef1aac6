internal import CarillonSimulatedCluster
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops

/// `carillon simulate`: whole clusters in virtual time, each from a seed, with every promise watched.
enum SimulateCommand {
    static let command = Command(
        "simulate", "Run deterministic cluster simulations and check all invariants.",
        details: """
            Each seed simulates a cluster with its network, disks, clocks, APNs, devices and producers, and injects \
            random faults. Most seeds also run a plan, a scripted sequence of faults. Half of them draw a set of \
            features, which their backends, admins and phones use together. After the first invariant \
            violation, no further seed begins. Each failed seed is printed with the command that reproduces it.

            With --mutants, each deliberate bug is enabled in turn to verify that an invariant detects it: first with \
            the seed that last found it, then with --seeds. Exits with status 1 if an invariant is violated or a \
            mutant goes undetected.
            """,
        options: [
            .text("seeds", "A..B", "The seeds to run.").fallback("1..100"),
            .integer("nodes", 1...9, "Nodes per cluster.").fallback("5"),
            .duration("chaos", "How long to inject faults, in virtual time.").fallback("60s"),
            .text("faults", "LIST", "Comma-separated fault types. By default the seed selects them."),
            .integer("threads", 1...64, "Number of simulations to run in parallel.").fallback("2"),
            .text(
                "plan", "NAME",
                "Fault plan: one of \(NemesisPlan.allCases.map(\.rawValue).joined(separator: ", ")). By default the "
                    + "seed selects it."),
            .text(
                "features", "LIST",
                "Comma-separated features: any of \(Feature.allCases.map(\.rawValue).joined(separator: ", ")). By "
                    + "default the seed selects them, unless --plan or --mutant is given. A plan with its own workload "
                    + "takes none."),
            .flag("trace", "Print every simulation event. Use with a single seed."),
            .flag("mutants", "Verify that every deliberate bug is detected within --seeds."),
            .text("mutant", "NAME", "Enable one deliberate bug."),
        ],
        examples: [
            CommandExample("carillon simulate --seeds 1..2000", "Runs 2,000 clusters of five nodes."),
            CommandExample("carillon simulate --seeds 4711..4711 --nodes 5 --trace", "Replays one seed with a trace."),
            CommandExample(
                "carillon simulate --mutants --seeds 1..200", "Runs the mutation tests."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        var options = SimulationOptions()
        options.nodes = invocation.integer("nodes") ?? 5
        options.chaosMilliseconds = invocation.milliseconds("chaos") ?? 60_000
        options.faults = try faults(invocation.text("faults"))
        let seeds = try seeds(invocation.text("seeds") ?? "")
        options.plan = try choice("plan", invocation.text("plan"))
        options.features = try features(invocation.text("features"), plan: options.plan)
        let threads = invocation.integer("threads") ?? 2
        if invocation.flag("mutants") { return try MutantTrial(program: program, seeds: seeds, threads: threads).run() }
        try checkSize(options, program.console)
        options.mutant = try choice("mutant", invocation.text("mutant"))
        if invocation.flag("trace") {
            let console = program.console
            options.trace = { if invocation.asksForJSON { console.say($0) } else { console.write($0 + "\n") } }
        }
        var batch = SimulationBatch(
            seeds: seeds, options: options, threads: options.trace == nil ? threads : 1)
        batch.run(showingProgressOn: program.console)
        batch.show(program.console)
        return batch.violations.isEmpty ? .success : .failed
    }

    /// Refuses a plan that the cluster is too small to survive, and warns of one that would miss its aim.
    private static func checkSize(_ options: SimulationOptions, _ console: Console) throws(Fault) {
        guard let plan = options.plan, options.nodes < plan.nodesNeeded else { return }
        let fault = Fault(
            .badOptionValue, "--plan \(plan.rawValue) needs at least \(plan.nodesNeeded) nodes, got \(options.nodes)",
            at: "--nodes")
        if plan.breaksSmallerClusters { throw fault }
        console.warn(fault)
    }

    private static func seeds(_ text: String) throws(Fault) -> ClosedRange<UInt64> {
        let parts = text.split(separator: ".", omittingEmptySubsequences: true).map { UInt64($0) }
        if parts.count == 1, let only = parts[0] { return only...only }
        guard parts.count == 2, let first = parts[0], let last = parts[1], first <= last, last - first < 1 << 32 else {
            throw Fault(.badOptionValue, "--seeds expects a range A..B with A at most B, got '\(Printable.text(text))'")
        }
        return first...last
    }

    private static func faults(_ text: String?) throws(Fault) -> FaultKinds? {
        guard let text else { return nil }
        let words = text.split(separator: ",").map { String($0) }
        guard let faults = FaultKinds(words: words) else {
            throw Fault(
                .badOptionValue,
                "--faults expects a comma-separated list of: \(FaultKinds.all.words.joined(separator: ", "))")
        }
        return faults
    }

    private static func features(_ text: String?, plan: NemesisPlan?) throws(Fault) -> FeatureSet? {
        guard let text else { return nil }
        let words: [String] = text.split(separator: ",", omittingEmptySubsequences: false).map { String($0) }
        guard let features = FeatureSet(words: words) else {
            let wrong: String = Printable.text(words.first { Feature(rawValue: $0) == nil } ?? "")
            let names: String = Feature.allCases.map(\.rawValue).joined(separator: ", ")
            throw Fault(.badOptionValue, "--features has no '\(wrong)'. Use a comma-separated list of: \(names)")
        }
        if let plan, !NemesisPlan.ofFaults.contains(plan) {
            let names: String = NemesisPlan.ofFaults.map(\.rawValue).joined(separator: ", ")
            throw Fault(
                .badOptionValue, "\(plan.rawValue) has its own workload. With --features, use one of: \(names)",
                at: "--plan")
        }
        return features
    }

    /// Parses an option's text as a case of an enumeration.
    private static func choice<Value: RawRepresentable<String> & CaseIterable>(
        _ option: String, _ text: String?
    ) throws(Fault) -> Value? {
        guard let text else { return nil }
        guard let value = Value(rawValue: text) else {
            let names = Value.allCases.map(\.rawValue).joined(separator: ", ")
            throw Fault(.badOptionValue, "--\(option) expects one of \(names)")
        }
        return value
    }
}
