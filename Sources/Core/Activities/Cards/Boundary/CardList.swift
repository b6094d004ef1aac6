package import CarillonActivityTypes
package import CarillonPrimitives
package import Wire

/// The cards that a phone has listed.
package struct CardList: Sendable {
    package let device: DeviceName
    package let cards: [ReportedCard]
    package let reportedAt: WallTime

    package init(device: DeviceName, cards: [ReportedCard], reportedAt: WallTime) {
        self.device = device
        self.cards = cards
        self.reportedAt = reportedAt
    }

    /// Whether the list is complete, and shows only running cards that were started by push, one for each activity.
    /// Such a list need not be stored, because a failover can safely lose it.
    var isPlain: Bool {
        guard cards.count < ReportedCard.countMax, cards.allSatisfy({ $0.isCurrent && $0.generation > 0 }) else {
            return false
        }
        return cards.count < 2 || Set(cards.map(\.activity)).count == cards.count
    }
}
