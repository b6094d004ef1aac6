/// Something that a seed's backends, admins, settings, phones or nodes may use. Each seed draws a set of them, so that
/// every pair meets in some seeds without anybody having thought of it.
package enum Feature: String, CaseIterable, Sendable {
    // What backends do.
    case events
    /// Two replicas poll their data and call `put` and `end`, sometimes late.
    case put
    /// A backend creates broadcast channels itself, and publishes to them.
    case ownChannels = "own-channels"
    case topics
    case timelines
    /// Calls come 0 to 2 s apart, some runs last no longer, and some ends have no alert.
    case shortJobs = "short-jobs"
    case batch
    case get
    /// A `put` names one of the backend's own channels, which a second activity wants too.
    case namedChannels = "named-channels"
    /// Alerts have `fallback` and `notification`, and a user has a device that can show no card.
    case notifications
    /// Runs open before their `start_at_ms`, which moves.
    case startTimes = "start-times"
    case minIntervals = "min-intervals"

    // What admins do.
    case erasure
    /// The data is exported and imported into a new cluster, which goes on to serve the same phones.
    case export
    case pauses
    case resets
    case adminEnds = "admin-ends"
    case forget

    // Settings. The defaults have none of them.
    case identifyCards = "identify-cards"
    case renewal
    /// `stale_after_s` and `start_expiration_s`.
    case defaultDates = "default-dates"
    /// `end_after_idle_s`, with backends that fall silent for longer.
    case idleEnds = "idle-ends"
    /// `priority_10_per_hour`, with backends that exceed it.
    case priorityLimit = "priority-limit"
    case repeatPriority5 = "repeat-priority-5"
    /// `reserve_channels`: the last channels are kept for large audiences.
    case reserveChannels = "reserve-channels"
    /// `makes_channels`: a producer's first event creates its channel.
    case makesChannels = "makes-channels"

    // Phones.
    case ios17
    case ios18
    case android
    /// Apps list their cards regularly, as CarillonKit does.
    case kit
    /// Backends forward their apps' update tokens, and name the run.
    case forwardedTokens = "forwarded-tokens"
    /// APNs calls the tokens of some running cards dead, on phones with the kit.
    case deadTokens = "dead-tokens"
    case appStarts = "app-starts"
    /// Users have turned frequent updates off.
    case rareUpdates = "rare-updates"
    /// The activities have the same users, so that a phone has several cards.
    case severalCards = "several-cards"

    // The cluster.
    /// Nodes start on the mesh protocol of an earlier release, and are upgraded when they restart.
    case olderNodes = "older-nodes"
    case splitAudiences = "split-audiences"

    /// The fields of `put` that need every node to run 0.11.
    static let runOptions: [Feature] = [.namedChannels, .notifications, .startTimes, .minIntervals]

    /// The built-in defaults, and the right that `carillon init` gives.
    static let defaults: Set<Feature> = [
        .identifyCards, .defaultDates, .idleEnds, .priorityLimit, .repeatPriority5, .reserveChannels, .makesChannels,
    ]
}
