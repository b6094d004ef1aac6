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
        /// Android devices: their FCM tokens, and the subscriptions that a start creates for those tokens.
        case android
        /// Starts with topics, several recipients or localized alerts, and the rows of start requests.
        case audiences
        /// Comparing the nodes' hashes of their settings, which cover the defaults that 0.11 has turned on.
        case builtInDefaults
        /// Keeping a `CardRecord` for each card on a device, and renewing cards before the eight-hour limit.
        case cards
        /// Pages of start records that say which of its activity's channels each card follows.
        case cardChannels
        /// Statuses in a phone's list of its cards; muting, ending or restarting a single card; a device's former
        /// names.
        case cardControl
        case channelAdoption
        /// Storing that a channel is permanent or adopted.
        case channelMarks
        /// Telling a channel from an earlier one of its name by when it was created.
        case channelOrigins
        /// An admin's end or reset of a channel, and the listings that find channels and their activities.
        case channelRepairs
        /// Device profiles, the topics that devices follow, sign-outs and the erasure of users.
        case deviceProfiles
        /// Storing the starts of earlier runs that lack their token, and with that, requests of phones outside their
        /// claim `activities`. An older owner would serve those without a check.
        case formerStarts
        /// Storing with an update token the tokens that its device has given up.
        case formerTokens
        /// Reloading a node's configuration through another node.
        case forwardedReload
        /// Holding starts back from a phone that already shows five cards. An older member would not report when the
        /// phone has room again.
        case fullPhones
        /// Erasing a user also erases the names under which that user's phones were registered as guests.
        case guestErasure
        /// Storing a former instance's end with its channel, the marks in a record's own row, a card's notes and
        /// the age of its predecessor, and when a card in a page has stopped.
        case keptFacts
        /// Storing an event's `IdleTime`, and telling a split activity of the cards that apps have started.
        case idleTimes
        case lifecycleFields
        /// Pausing an app, an admin's end of an activity, and listing activities by topic.
        case incidentCommands
        /// Event IDs of over 64 bytes, and timelines of over 16 entries.
        case longEvents
        /// Remembering the starts of earlier instances.
        case openings
        /// An immediate end after a scheduled one, in a split activity. An older partition would ignore it.
        case overtakingEnds
        /// Splitting a large audience into partitions.
        case partitions
        /// Searching all parts of a split activity for a token, and telling new partitions of ended users.
        case partitionParity
        /// The admin commands that drain a node, set its weight or pause rebalancing.
        case placementCommands
        /// `put`, its `end`, and `alert_id` in a timeline.
        case put
        /// An admin's reset, `allow_reopen`, and recognizing a retry of `put` whose JSON is spelled differently.
        case putRepairs
        /// The higher defaults of the `limits` settings.
        case raisedLimits
        /// Storing that a removed member was replaced by a node of its name.
        case replacedMembers
        /// Starts with `replace`.
        case replacingStarts
        /// Storing which run an admin has reset.
        case resetRuns
        /// Remembering an alert of `put` by what it shows, instead of by its spelling.
        case shownAlerts
        /// `stale_at_ms` in a `put`.
        case staleDates
        /// Storing `stale_from_event` with a scheduled start.
        case staleDateOrigins
        /// A partition's count of the restarted and renewed cards that have no token yet.
        case successorCounts
        case timelines
        /// `stale_from_event`, and moving a timeline with its start.
        case timelineOptions
        /// When a sign-out matches no registered device, asking every node whether it holds update tokens for it.
        case signOutSearch
        case tokenEnvironments
        /// Asking the other owners whether they have an update token too, so that it serves one activity.
        case tokenRivals
        /// `run` in the registration of an update token, and telling partitions their activity's runs.
        case tokenRuns
        /// Storing with an update token whether a phone has registered it, and when it was first registered.
        case tokenSources
        /// Export and import.
        case transfer
        /// Pages of start records that say when each wait for an update token began.
        case waitTimes

        /// The lowest feature level that supports the feature.
        package var level: FeatureLevel {
            switch self {
            case .audiences, .cards, .channelAdoption, .deviceProfiles, .forwardedReload, .lifecycleFields,
                .placementCommands, .raisedLimits, .tokenEnvironments, .transfer:
                .release03
            case .android, .cardControl, .partitions: .release04
            case .builtInDefaults: .release011
            case .channelMarks, .channelRepairs: .release010
            case .formerStarts: .release011
            case .formerTokens: .release08
            case .tokenRivals, .tokenSources: .release011
            case .idleTimes: .release011
            case .successorCounts, .tokenRuns: .release010
            case .replacedMembers: .release010
            case .overtakingEnds, .signOutSearch: .release05
            case .channelOrigins, .keptFacts, .longEvents, .openings, .timelineOptions: .release06
            case .incidentCommands, .put, .staleDateOrigins: .release08
            case .putRepairs: .release09
            case .resetRuns, .shownAlerts, .staleDates: .release010
            case .cardChannels: .release010
            case .fullPhones, .guestErasure, .partitionParity, .replacingStarts, .timelines, .waitTimes: .release05
            }
        }
    }
}
