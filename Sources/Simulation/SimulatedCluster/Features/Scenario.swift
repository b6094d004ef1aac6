/// What a seed plays: a plan, and either that plan's own workload or backends with a set of features.
struct Scenario: Sendable {
    let plan: NemesisPlan
    /// Nil if the plan's own workload runs.
    let features: FeatureSet?

    /// Half of the seeds draw features, unless the options name a plan.
    init(seed: UInt64, nodes: Int, options: SimulationOptions) {
        // A separate generator keeps this choice from changing the other random numbers.
        var dice = Dice(seed: seed ^ 0xe9b5_dba5_8189_dbbc)
        let drawsFeatures: Bool = dice.chance(perMille: 500) && options.mutant == nil
        if let named = options.plan {
            plan = named
            features = options.features ?? (named == .polling ? .polling(seed: seed) : nil)
        } else if options.features != nil || drawsFeatures {
            let possible: [NemesisPlan] = NemesisPlan.ofFaults.filter { nodes >= $0.nodesMin }
            plan = possible.isEmpty || dice.chance(perMille: 400) ? .none : possible[dice.below(possible.count)]
            features = options.features ?? .drawn(seed: seed)
        } else {
            plan = .drawn(seed: seed, nodes: nodes)
            features = nil
        }
    }

    /// Whether a `Story` runs in the place of the usual producers.
    var isStory: Bool { features != nil || plan.isStory }

    /// The features that decide the nodes' versions and splits. The plan `polling` leaves those to the seed.
    var clusterFeatures: FeatureSet? { plan == .polling ? nil : features }

    /// The names from this index on are a story's own channels.
    var firstChannel: Int {
        features != nil ? Backends.firstChannel : plan == .channels ? ChannelLives.topicCount : Story.activityCount
    }
}
