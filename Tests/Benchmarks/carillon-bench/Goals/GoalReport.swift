/// What one row of the goals has measured.
struct GoalReport {
    /// A bound on Carillon's figure, or on its ratio to the figure that it is compared with.
    enum Goal {
        case atMost(Double)
        case atLeast(Double)
        case ratioAtMost(Double)
        case ratioAtLeast(Double)
    }

    /// One figure. Without a goal it is only shown.
    struct Line {
        let measured: String
        let ours: Double
        let against: String
        let theirs: Double?
        let goal: Goal?

        private var ratio: Double? { theirs.flatMap { $0 > 0 ? ours / $0 : nil } }

        /// Nil when there is no goal, or nothing to compare with.
        var isReached: Bool? {
            switch goal {
            case .atMost(let bound): ours <= bound
            case .atLeast(let bound): ours >= bound
            case .ratioAtMost(let bound): ratio.map { $0 <= bound }
            case .ratioAtLeast(let bound): ratio.map { $0 >= bound }
            case nil: nil
            }
        }

        var cells: [MetricTable.Value] {
            func cell(_ number: Double?) -> MetricTable.Value { number.map { .number($0) } ?? .text("-") }
            let wanted =
                switch goal {
                case .atMost(let bound): "≤ \(Measure.decimals(bound))"
                case .atLeast(let bound): "≥ \(Measure.decimals(bound))"
                case .ratioAtMost(let bound): "≤ \(Measure.decimals(bound)) ×"
                case .ratioAtLeast(let bound): "≥ \(Measure.decimals(bound)) ×"
                case nil: "-"
                }
            let result = isReached.map { $0 ? "reached" : "MISSED" } ?? (goal == nil ? "-" : "skipped")
            return [
                .text(measured), cell(ours), .text(against), cell(theirs), cell(ratio), .text(wanted), .text(result),
            ]
        }
    }

    private(set) var lines: [Line] = []
    /// What the figures include.
    var notes: [String] = []

    /// Adds the medians of the rounds of both sides.
    mutating func add(_ measured: String, _ ours: [Double], against: String = "-", _ theirs: [Double] = [], goal: Goal?)
    {
        lines.append(
            Line(
                measured: measured, ours: Measure.median(ours), against: against,
                theirs: theirs.isEmpty ? nil : Measure.median(theirs), goal: goal))
    }

    /// Says which Debian packages a comparison lacks, if any.
    mutating func record(missing: [String]) {
        if !missing.isEmpty { notes.append("comparison skipped: apt-get install " + missing.joined(separator: " ")) }
    }
}
