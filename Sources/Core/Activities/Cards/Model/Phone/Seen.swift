import CarillonPrimitives
import Wire

/// What the phone has reported through its tokens and its lists of cards.
struct Seen {
    /// What the phone's system does with cards, as `PushProvider` describes it. The rules never learn the platform.
    struct Capabilities {
        var subscribesAtStart: Bool = false
        var deduplicates: Bool = false
        var limitsCardLifetime: Bool = true

        /// Whether the system has ended a card at its time limit.
        func hasEnded(cardStartedAt start: WallTime, by time: WallTime) -> Bool {
            limitsCardLifetime && time >= start + Tolerance.lifetime
        }
    }

    /// What carries updates to the device, apart from a channel.
    enum Link: Equatable {
        case absent
        /// The app has registered it, which proves that it had a card then.
        case updateToken(since: WallTime)
        /// A start has added it, which proves nothing about the phone.
        case subscriber
    }

    var phone = Capabilities()
    /// When the card's update token was first registered; nil if there is none.
    var tokenSince: WallTime?
    /// Whether the phone has registered itself between that token and its last list, which so cannot have crossed.
    var hasTokenBeforeList: Bool = false
    /// Whether the card had an update token while its renewal waited for the activity's next event.
    var hadTokenWhenDue: Bool = false
    /// Whether the token came only after the event whose fallback is being decided, and so got it without its alert.
    var hasLateToken: Bool = false
    /// Whether the device's update token shows that the app has started this instance itself.
    var startedItself: Bool = false
    /// When the device reported a running card that its app has started, if one of the activity's channels may reach
    /// that card. It is looked up only for a device without a card of Carillon's.
    var channelCardListedAt: WallTime?
    /// Whether the device was started as an Android phone, through FCM, but has since registered an APNs start token.
    var wasMisdirected: Bool = false
    /// Whether the phone got the start's fallback notification under a former user or device ID, as before a reinstall.
    var hadFallbackBefore: Bool = false
    /// Whether the device has signed out since the start of a split activity was due. Another part may have served it
    /// until then, as when its user returns by way of a guest.
    var mayHaveAlertedElsewhere: Bool = false
    /// When the phone last listed its cards; 0 if it never has.
    var reportedAt: WallTime = .zero
    /// Whether the phone may have listed its cards after `reportedAt`, in a list that was lost in a failover or
    /// handoff. Most lists are not stored (see `CardLayer.isRoutine`).
    var mayLackLaterList: Bool = false
    /// Since when the phone's lists have lacked the card of the latest start. The wait before the start is repeated
    /// counts from here, so that further lists do not prolong it.
    var missingSince: WallTime?
    /// The cards of this activity instance in the phone's last list.
    var cards: [ReportedCard] = []
    /// The highest generation in the phone's list for this activity name and instance, including cards left from an
    /// earlier activity of that name.
    var highestGeneration: UInt16 = 0
    /// False if the list may have been cut short.
    var isComplete: Bool = true
    var room: Room = .ample
    /// Whether the card is known only from a list that is not stored, while the stored one says that it is missing.
    var contradictsStoredList: Bool = false

    var link: Link {
        guard let tokenSince else { return .absent }
        return phone.subscribesAtStart ? .subscriber : .updateToken(since: tokenSince)
    }

    /// Whether this is an Android phone that no start has subscribed.
    var isUnsubscribed: Bool { phone.subscribesAtStart && !hasToken }
    var hasToken: Bool { tokenSince != nil }
    var listsCards: Bool { reportedAt > .zero }
    /// Whether the app knows its cards by their `CardLabel`, so that one without it would get no updates.
    var needsLabel: Bool { listsCards || phone.subscribesAtStart }
    var runningGenerations: [UInt16] { cards.filter { $0.status == .running }.map(\.generation) }
    var listsRunningCard: Bool { cards.contains { $0.status == .running } }
    var listsCurrentCard: Bool { cards.contains(where: \.isCurrent) }
    /// Whether no card runs, and one has lost its status, as a full phone's card does once it must have stopped.
    var listsOnlyLapsedCard: Bool { listsCurrentCard && !listsRunningCard }
    /// When the first of the lists came that lack the card.
    var firstMissedAt: WallTime { missingSince ?? reportedAt }

    func isOnline(at time: WallTime) -> Bool { time < reportedAt + Tolerance.listFreshness }
}

extension ReportedCard {
    /// Whether the card runs, as far as the list says.
    var isCurrent: Bool { status == nil || status == .running }
}
