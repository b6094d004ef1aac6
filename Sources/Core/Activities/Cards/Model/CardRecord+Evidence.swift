import CarillonActivityTypes
import CarillonPrimitives

/// What a record alone tells about the card on the phone.
extension CardRecord {
    var isRetired: Bool { card?.isRetired == true }
    /// The latest start's generation; 0 if there is none.
    var generation: UInt16 { card?.generation ?? 0 }

    /// A sign-out after this time has taken the card away. A token that becomes overdue is no sign of the card.
    var lastSignAt: WallTime {
        guard phase == .sent(.overdue), marks.contains(.sent), let card else { return since }
        return card.sentAt
    }

    /// Whether the latest start was for a channel.
    var isOnChannel: Bool { card?.isOnChannel ?? marks.contains(.onChannel) }
    /// Whether broadcasts reach a card of the device, if it has one.
    var followsChannel: Bool { phase == .showing(.channel) || isOnChannel }

    /// Whether a start has left under this name, and the provider is not known to have accepted any.
    var lacksResponse: Bool { marks.contains(.sent) && !marks.contains(.accepted) }

    /// Whether the provider has not accepted the latest start, which a failover has probably lost.
    var isLatestStartUnaccepted: Bool {
        guard case .sent(let progress) = phase, let card else { return false }
        return progress == .unknown || since < card.sentAt
    }

    /// Whether a list has confirmed a card that awaits its token. This stays known if a failover loses the list.
    var wasListedWithoutToken: Bool {
        guard phase.isSent, let card, !card.isOnChannel, !card.isStartedByApp else { return false }
        return card.isConfirmed || card.notes.contains(.listed)
    }

    /// Whether a start may have created the card but no update token was ever reported, so that no end can reach it.
    var neverHadToken: Bool {
        if marks.contains(.tokenReported) { return false }
        if phase.mayHaveCard || marks.contains(.sent) { return true }
        // An inherited record lacks those marks. But only a list confirms a first generation, and only without a token.
        return generation == 1 && card?.isConfirmed == true
    }

    /// Whether the device's card was started by the time of an alert, and the phone has had no way to get that.
    func hasMissedAlert(dueAt time: WallTime) -> Bool {
        guard phase == .sending || phase.isSent, marks.contains(.sent), !isOnChannel, !marks.contains(.tokenReported)
        else { return false }
        // An earlier card may have rung, unless it was gone when this one left.
        if let card, !card.isFirstOrItsRepeat { return !card.isReplacing && card.sentAt <= time }
        // A start that is under way by then may leave a little later.
        return (card?.sentAt ?? since) <= time + Tolerance.startArrival
    }

    /// Whether the latest card had an update token, and was closed or sent an end.
    var hasEndedCard: Bool {
        if isOnChannel { return false }
        return switch phase {
        case .sending, .sent, .showing: false
        case .closed: true
        case .waiting, .failed, .withdrawn, .signedOut, .revoked: !neverHadToken
        }
    }

    /// Whether the device may have had the start's alert: an earlier start has not failed, or a card was retired.
    var mayHaveAlerted: Bool {
        guard let card, !card.isStartedByApp else { return false }
        return card.floor > 0 || phase.failure == nil
    }

    /// Whether a phone that changes its name should take the record along, because it tells of a card that is running,
    /// withdrawn or closed.
    var isWorthInheriting: Bool {
        switch phase {
        case .waiting, .signedOut: false
        // A full phone has dropped the start.
        case .failed: isRetired
        case .closed(.ended): card != nil
        case .sending, .sent, .showing, .withdrawn, .closed, .revoked: true
        }
    }

    /// Whether the device may have been sent a start with this generation.
    func mayHaveSent(_ generation: UInt16) -> Bool { card.map { generation <= $0.generation } ?? marks.contains(.sent) }

    /// Whether the Android start of this generation has had its response. If not, a crash has left its subscriber.
    func hasSubscribed(_ generation: UInt16) -> Bool {
        guard let card else { return true }
        return !phase.isSent && generation <= card.confirmed
    }
}
