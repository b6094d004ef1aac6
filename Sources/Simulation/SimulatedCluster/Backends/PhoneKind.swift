/// What sets one iPhone of a backend's users apart.
struct PhoneKind {
    /// How an update token finds its activity.
    enum App {
        /// It registers each token with what the start's attributes say.
        case plain
        /// It also lists its cards regularly.
        case kit
        /// Its backend forwards the tokens with their `run`.
        case forwarding
    }

    let osVersion: String
    let app: App
    let hasFrequentUpdates: Bool
    /// The features that such a phone stands for.
    let features: [Feature]

    static func drawn(_ features: FeatureSet, _ dice: inout Dice) -> PhoneKind {
        let systems: [Feature] = [.ios17, .ios18].filter(features.contains)
        let system: Feature = systems[dice.below(systems.count)]
        let apps: [Feature] = [.kit, .forwardedTokens].filter(features.contains)
        let app: Feature? = apps.isEmpty || dice.chance(perMille: 200) ? nil : apps[dice.below(apps.count)]
        let isRare: Bool = features.contains(.rareUpdates) && dice.chance(perMille: 600)
        return PhoneKind(
            osVersion: system == .ios17 ? "17.5" : "18.2", app: app == nil ? .plain : app == .kit ? .kit : .forwarding,
            hasFrequentUpdates: !isRare, features: [system, app, isRare ? .rareUpdates : nil].compactMap(\.self))
    }
}
