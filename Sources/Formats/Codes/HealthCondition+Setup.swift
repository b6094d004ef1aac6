/// A mistake in the setup looks like lost nodes, but the remedies for those would discard data.
extension [HealthCondition] {
    /// The conditions, with the advice to correct the mistake wherever one may explain them.
    package var deferringToSetupMistakes: [HealthCondition] {
        let causes: [Code] = [.addressWrong, .volumeForeign, .secretsDiffer]
        let mistakes: [HealthCondition] = filter { causes.contains($0.code) }
        // One former volume explains only the absence of its own node, and starting the others may be the cure.
        let formerVolumes: [HealthCondition] = filter { $0.code == .volumeReplaced }
        guard !mistakes.isEmpty || !formerVolumes.isEmpty else { return self }
        let isCutOff: Bool = contains { [.coordinatorMissing, .quorumLost, .clusterUnmade].contains($0.code) }
        return map { condition in
            let cause: HealthCondition? =
                switch condition.code {
                case .coordinatorMissing: mistakes.first ?? (formerVolumes.count > 1 ? formerVolumes.first : nil)
                case .quorumLost, .clusterUnmade, .shardsStuck: mistakes.first
                case .nodeSilent, .nodeForgotten, .nodeUnasked:
                    mistakes.first { $0.about == condition.about } ?? (isCutOff ? mistakes.first : nil)
                default: nil
                }
            let isAbsence: Bool = [.nodeSilent, .nodeUnasked, .nodeUnheard, .clusterUnmade].contains(condition.code)
            let own: HealthCondition? = formerVolumes.first { isAbsence && $0.about == condition.about }
            guard let cause = own ?? cause else { return condition }
            var advised: HealthCondition = condition
            advised.remedy = "Correct the setup first: see the warning about \(cause.about) (\(cause.code.slug))."
            return advised
        }
    }
}
