/// In how many runs each pair of features met: both had an effect in the same cluster.
package struct FeaturePairs: Sendable {
    /// Every pair, such as `put+resets`, including those that never met.
    package let counts: [(pair: String, runs: Int)]

    package init(_ reports: [SimulationReport]) {
        let all: [Feature] = Feature.allCases
        counts = all.indices.flatMap { index in
            all[(index + 1)...].map { second in
                let runs: Int = reports.count { $0.usedFeatures.isSuperset(of: [all[index], second]) }
                return ("\(all[index].rawValue)+\(second.rawValue)", runs)
            }
        }
    }
}
