/// The features of one run. It always has a way to publish, a kind of iPhone, and what its features depend on.
package struct FeatureSet: Hashable, Sendable {
    private let features: Set<Feature>

    package init(_ wanted: Set<Feature>) {
        var all: Set<Feature> = wanted
        if all.isDisjoint(with: [.events, .put]) || !all.isDisjoint(with: Feature.runOptions) { all.insert(.put) }
        if all.isDisjoint(with: [.ios17, .ios18]) { all.formUnion([.ios17, .ios18]) }
        if all.contains(.deadTokens) { all.insert(.kit) }
        if !all.isDisjoint(with: [.renewal, .android, .kit]) { all.insert(.identifyCards) }
        features = all
    }

    /// Parses the names used on the command line; nil if one is unknown.
    package init?(words: [String]) {
        let known: [Feature] = words.compactMap(Feature.init(rawValue:))
        guard known.count == words.count else { return nil }
        self.init(Set(known))
    }

    /// Small sets go deep and large ones mix, so a seed first draws how likely each feature is.
    static func drawn(seed: UInt64) -> FeatureSet {
        // A separate generator keeps this choice from changing the other random numbers.
        var dice = Dice(seed: seed ^ 0xb5c0_fbcf_ec4d_3b2f)
        let perMille: Int64 = [150, 400, 700][dice.below(3)]
        let basics: [Feature] = Feature.allCases.filter { !Feature.runOptions.contains($0) }
        // An export doubles the length of a run.
        var all = Set(basics.filter { dice.chance(perMille: $0 == .export ? perMille / 2 : perMille) })
        if all.isDisjoint(with: [.events, .put]), dice.chance(perMille: 500) { all.insert(.events) }
        // Most clusters turn none of the defaults off.
        if dice.below(5) < 3 { all.formUnion(Feature.defaults) }
        let callsPut: Bool = all.contains(.put) || !all.contains(.events)
        all.formUnion(Feature.runOptions.filter { _ in callsPut && dice.chance(perMille: perMille) })
        return FeatureSet(all)
    }

    /// The fixed draw of the plan `polling`.
    static func polling(seed: UInt64) -> FeatureSet {
        var all: Set<Feature> = [.put, .topics, .timelines, .appStarts, .android]
        if seed.isMultiple(of: 2) { all.insert(.pauses) }
        if seed.isMultiple(of: 3) { all.insert(.forwardedTokens) }
        return FeatureSet(all)
    }

    /// The command-line names, in declaration order.
    package var words: [String] { Feature.allCases.filter(contains).map(\.rawValue) }

    func contains(_ feature: Feature) -> Bool { features.contains(feature) }

    func containsAny(_ others: Feature...) -> Bool { !features.isDisjoint(with: others) }
}
