/// Which of a run's features have had an effect. A drawn feature may have none.
final class FeatureUse {
    /// These are in force from the start, and leave no mark of their own on a push or response.
    private static let settings: [Feature] = [
        .shortJobs, .identifyCards, .defaultDates, .priorityLimit, .repeatPriority5, .reserveChannels, .makesChannels,
    ]

    let drawn: FeatureSet
    private(set) var used: Set<Feature>
    /// When all nodes were first found to take the `Feature.runOptions`.
    var upgradedAt: Int64?

    init(_ drawn: FeatureSet) {
        self.drawn = drawn
        used = Set(Self.settings.filter(drawn.contains))
    }

    func record(_ feature: Feature) { used.insert(feature) }
}
