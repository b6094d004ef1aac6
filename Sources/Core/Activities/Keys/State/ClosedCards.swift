/// How the cards that apps have started themselves were closed, since the activity last gained a token. Such cards have
/// no start record to say so. It is kept in memory only.
package struct ClosedCards: Sendable {
    package let instance: UInt32
    package var dismissedCount: Int32 = 0
    package var endedCount: Int32 = 0
    /// Ended so late in the run that iOS may have done it. These are not in `endedCount`.
    package var lateEndedCount: Int32 = 0
    package var signedOutCount: Int32 = 0
}

extension KeyState {
    /// Counts a closed card of `instance`. After the end, every card is closed, and none is counted.
    package func countClosedCard(of instance: UInt32, in count: WritableKeyPath<ClosedCards, Int32>) {
        guard instance == self.instance, !hasEnded else { return }
        var cards: ClosedCards = closedCards ?? ClosedCards(instance: instance)
        cards[keyPath: count] += 1
        closedCards = cards
    }
}
