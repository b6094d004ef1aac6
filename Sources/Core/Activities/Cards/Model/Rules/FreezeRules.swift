import CarillonActivityTypes
import Wire

/// Decides which cards of one activity instance no push reaches. It reads only what records have in common, so counting
/// those cards takes the ledger's totals and no walk.
struct FreezeRules {
    /// What has become of one of the instance's automatic channels.
    enum Channel: Equatable {
        /// The instance never had it, or it was deleted in the ordinary way after the end.
        case unused
        /// It gets broadcasts. Cards that were started before the last of its `replacements` follow a lost one.
        case live(replacements: UInt32)
        /// It is lost, and has no replacement yet.
        case missing
    }

    /// So many overdue cards, without one token among them, are no coincidence of offline phones.
    static let silentCardsMin: Int = 20

    var alerting: Channel = .unused
    var muted: Channel = .unused
    /// Whether the app seems to register no update tokens at all (`isSilent`).
    var isAppSilent: Bool = false

    /// Tells an app that registers no tokens from phones that are offline or slow, of which every audience has some.
    /// `hasAppReported` says whether this node has seen a token for any of the app's activities.
    static func isSilent(_ totals: [(status: StoredStatus, count: Int)], hasAppReported: Bool) -> Bool {
        guard !totals.contains(where: { $0.status.marks.contains(.tokenReported) }) else { return false }
        let overdue: Int = totals.reduce(0) { $0 + (isOverdue($1.status) ? $1.count : 0) }
        return overdue >= (hasAppReported ? silentCardsMin : 1)
    }

    static func repair(of cause: FrozenCards.Cause, hasEnded: Bool, usesPut: Bool, wantsChannel: Bool)
        -> FrozenCards.Repair
    {
        if hasEnded { return .tooLate }
        if cause == .noUpdateToken, !wantsChannel { return .registerTokens }
        return usesPut ? .reset : .replace
    }

    /// Nil if pushes reach a card with this status, or if it is not known to exist.
    func cause(of status: StoredStatus) -> FrozenCards.Cause? {
        if Self.isOverdue(status) { return isAppSilent ? .noUpdateToken : nil }
        guard status.state == .channel else { return nil }
        let label: ChannelLabel = status.channel
        if label.isLost { return .channelLost }
        if label == .chosenByApp { return nil }
        // Muted cards that an older release has stored have no label.
        switch label.isMuted || alerting == .unused ? muted : alerting {
        case .unused: return nil
        case .live(let replacements): return label.replacements < replacements ? .channelLost : nil
        case .missing: return .channelLost
        }
    }

    /// The label that gives the card the same `cause` in a cluster that imports it.
    func exportedLabel(of status: StoredStatus) -> ChannelLabel {
        if status.channel == .chosenByApp { return .chosenByApp }
        let isLost: Bool = cause(of: status) == .channelLost
        return isLost ? .lost : ChannelLabel(isMuted: status.channel.isMuted, replacements: 0)
    }

    /// A start whose response was lost may have made no card.
    private static func isOverdue(_ status: StoredStatus) -> Bool {
        status.state == .overdue && status.marks.contains(.accepted)
    }
}

extension FreezeRules.Channel {
    /// `entry` is what the catalog has under the name of a channel that the instance has asked for.
    init(_ entry: ChannelEntry?, hasEnded: Bool) {
        guard let entry, entry.state != .deleting else {
            self = hasEnded ? .unused : .missing
            return
        }
        // A former channel that has reappeared gets the broadcasts too.
        self = entry.state == .live ? .live(replacements: entry.alsoServed.isEmpty ? entry.replacements : 0) : .missing
    }
}
