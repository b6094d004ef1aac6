/// What the phones show of one activity, and what their holders have done with it.
struct Sighting {
    /// Why a phone has no card.
    enum Cause: CaseIterable {
        case swipe, signOut, removal, switchedOff
        /// The story does not say, or the cluster was never told.
        case unknown
    }

    /// Who the backend has started the activity for.
    enum Reach { case somebody, unfollowedTopic, unregisteredUser }

    var isOpen = true
    var reach = Reach.somebody
    /// How the running cards get their updates.
    var links: [ShownCard.Link] = []
    /// For each phone that had or should have a card and has none: what has happened to it. Any one of a phone's
    /// causes explains it.
    var losses: [Set<Cause>] = []
    /// Whether a phone follows one of its topics now.
    var isFollowed = false

    var hasWorkingCard: Bool { links.contains { $0 != .missing } }

    /// Whether every card is gone because somebody has chosen so, and the cluster was told.
    var isDeclined: Bool { links.isEmpty && !losses.isEmpty && !losses.contains { $0.contains(.unknown) } }
}
