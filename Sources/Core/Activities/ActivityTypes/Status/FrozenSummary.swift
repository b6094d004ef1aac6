package import Wire

/// The frozen cards of one app and cause on a node, for its health check.
package struct FrozenSummary: Hashable, Sendable {
    /// The activity that needs attention first: a running one before an ended one, and then that with the most cards.
    package let activity: Key
    package let cards: FrozenCards
    package let otherActivityCount: Int
    package let otherCardCount: Int
    /// False if the node has more such activities than it has examined.
    package let isWhole: Bool

    package static func all(of found: [(activity: Key, cards: FrozenCards)], isWhole: Bool) -> [FrozenSummary] {
        func rank(_ cards: FrozenCards) -> (Int, Int) { (cards.repair == .tooLate ? 0 : 1, cards.count) }
        let groups = Dictionary(grouping: found) { "\($0.activity.app) \($0.cards.cause.rawValue)" }
        return groups.sorted { $0.key < $1.key }.compactMap { _, group in
            // The name decides a tie, so that each check reports the same activity.
            let first = group.max {
                rank($0.cards) == rank($1.cards) ? $0.activity.name > $1.activity.name : rank($0.cards) < rank($1.cards)
            }
            return first.map { activity, cards in
                FrozenSummary(
                    activity: activity, cards: cards, otherActivityCount: group.count - 1,
                    otherCardCount: group.reduce(-cards.count) { $0 + $1.cards.count }, isWhole: isWhole)
            }
        }
    }
}
