import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonRows

/// Ends the cards that no event of their activity will reach.
extension EventLayer {
    /// Silently ends the newest instance's tokens that name a run. Call it before the next run's first update is
    /// accepted, so that the ends carry the state of their own run.
    func endTokensOfOpenRun(of keyState: KeyState, context: OwnerContext) {
        keyState.keepLastStateOfRun(now: context.now)
        keyState.forgetFormerRunInPlace()
        let own: [Subscriber] = keyState.subscribers.tokens(of: keyState.instance)
        let named: [TokenEntry] = own.compactMap { $0 as? TokenEntry }.filter { $0.row.run != nil }
        removeCards(of: named, in: keyState, passesPause: false, context: context)
        markEventsAsOfFormerRun(in: keyState)
    }

    /// Removes the cards that wait for a run, which an admin's end of the newest instance does not reach.
    func removeWaitingCards(of keyState: KeyState, context: OwnerContext) {
        removeCards(of: keyState.waitingTokens, in: keyState, passesPause: true, context: context)
    }

    private func removeCards(of ended: [TokenEntry], in keyState: KeyState, passesPause: Bool, context: OwnerContext) {
        for token in ended {
            token.markReplaced()
            context.buffer.recall(from: token, of: keyState)
            tokens.remove(token.destination)
            cardRemovals.begin(for: token, passesPause: passesPause)
        }
        if !ended.isEmpty { settler.review(keyState) }
    }

    /// Keeps the instance's events from the tokens that name a later run. Those that name none still get them.
    func markEventsAsOfFormerRun(in keyState: KeyState) {
        if let protected = keyState.protected, !keyState.isApart(protected), !protected.isOfFormerRun {
            protected.markAsOfFormerRun()
            writer.writeProtected(keyState)
        }
        guard let newest = keyState.newest, !newest.isOfFormerRun else { return }
        newest.markAsOfFormerRun()
        writer.touchRecord(keyState)
    }
}
