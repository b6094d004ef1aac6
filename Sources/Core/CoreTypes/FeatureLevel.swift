/// Which rows and messages all members of a cluster understand. The coordinator raises it, and nothing lowers it.
///
/// The raw value is the first byte of the cluster's stored state and of the log entries that need the level, so an
/// older release refuses both. A release that adds a `Feature` adds a case here.
package enum FeatureLevel: UInt8, CaseIterable, Comparable, Sendable {
    case release02 = 2
    case release03 = 3
    case release04 = 4
    case release05 = 5
    case release06 = 6
    case release08 = 8
    case release09 = 9
    case release010 = 10
    case release011 = 11

    /// The level of a cluster whose log has no `upgrade` command.
    package static let oldest: FeatureLevel = allCases[0]
    /// The previous release's level. Below it a node takes part in membership and consensus but serves nothing, so only
    /// features above it need a gate. The lower levels remain because the coordinator's log is stored data.
    package static let floor: FeatureLevel = .release010
    package static let newest: FeatureLevel = allCases[allCases.count - 1]

    /// The release that introduced the level, such as `0.10`.
    package var release: String { "0.\(rawValue)" }

    /// The highest feature level of a member that speaks this minor version of the mesh protocol.
    package init(meshMinor: UInt8) { self = Self.allCases.last { $0.meshMinor <= meshMinor } ?? .oldest }

    private var meshMinor: UInt8 {
        switch self {
        case .release02: 1
        case .release03: 2
        case .release04: 4
        case .release05: 5
        case .release06: 6
        case .release08: 8
        case .release09: 9
        case .release010: 10
        case .release011: 11
        }
    }

    package func supports(_ feature: Feature) -> Bool { self >= feature.level }

    package static func < (left: FeatureLevel, right: FeatureLevel) -> Bool { left.rawValue < right.rawValue }
}

extension FeatureLevel {
    /// A feature that is off until the cluster reaches its `level`, because a member running an older release would
    /// refuse, drop or misread its rows or messages.
    package enum Feature: Sendable {
        /// Comparing the nodes' hashes of their settings, which cover the defaults that 0.11 has turned on.
        case builtInDefaults
        /// Storing the policy of a former channel that differs from its name's.
        case channelPolicies
        /// Storing the starts of earlier runs that lack their token, and with that, requests of phones outside their
        /// claim `activities`. An older owner would serve those without a check.
        case formerStarts
        /// Storing an event's `IdleTime`, and telling a split activity of the cards that apps have started.
        case idleTimes
        /// Storing the IDs of a run's alerts.
        case knownAlerts
        /// The fields `channel`, `notification`, `start_at_ms` and `min_interval_s` of `put`.
        case runOptions
        /// Storing the run of each event, and the label of each update token's card.
        case storedIdentities
        /// Asking the other owners whether they have an update token too, so that it serves one activity.
        case tokenRivals
        /// Storing the fallback notifications that APNs has put off.
        case unsentFallbacks
        /// Storing with an update token whether a phone has registered it, and when it was first registered.
        case tokenSources

        // These are below the floor, and only tell how to read the coordinator's stored log and state.

        /// Pausing an app.
        case incidentCommands
        /// The admin commands that drain a node, set its weight or pause rebalancing.
        case placementCommands
        /// Storing that a removed member was replaced by a node of its name.
        case replacedMembers

        /// The lowest feature level that supports the feature.
        package var level: FeatureLevel {
            switch self {
            case .builtInDefaults, .channelPolicies, .formerStarts, .idleTimes, .knownAlerts, .runOptions,
                .storedIdentities, .tokenRivals, .tokenSources, .unsentFallbacks:
                .release011
            case .incidentCommands: .release08
            case .placementCommands: .release03
            case .replacedMembers: .release010
            }
        }
    }
}
