import CarillonActivityTypes
package import CarillonCards
package import CarillonEvents
import CarillonKeys
package import CarillonRows

/// Sends the events, starts and fallback notifications that `Admission` lets through in each turn.
package final class Releaser {
    /// A reused buffer for the key handles that `Admission` releases.
    private var released: [UInt64] = []

    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer

    package init(context: OwnerContext, events: EventLayer, cards: CardLayer) {
        self.context = context
        self.events = events
        self.cards = cards
    }

    /// Whether keys may be released now. That needs a lease, room in the lanes, a working disk, and not too many
    /// effects waiting for replication. Events keep conflating meanwhile.
    package var mayRelease: Bool {
        context.maySend && !context.lanesAreFull && !context.buffer.storeIsFailing
            && context.buffer.backlog < context.settings.pendingOffersMax + context.settings.pendingRepliesMax
    }

    package func releaseDue() {
        guard mayRelease else { return }
        cards.takeTurns()
        events.reminders.sendDue()
        events.repeats.sendDue(followerBudgets: cards.queries.followerBudgets)
        var due = released
        released = []
        events.scheduler.takeDue(into: &due)
        for keyHandle in due {
            if let keyState = events.keys.states[keyHandle: keyHandle] {
                takeTurn(keyState)
            } else {
                cards.release(keyHandle)
            }
        }
        due.removeAll(keepingCapacity: true)
        released = due
    }

    private func takeTurn(_ keyState: KeyState) {
        assert(context.maySend && !context.buffer.storeIsFailing, "a key gets a turn without a lease or a disk")
        guard let event = events.dispatcher.takeTurn(keyState) else { return }
        defer { events.settler.review(keyState) }
        if event.isEnd, event === keyState.newest { cards.noteEnd(of: keyState) }
        guard !event.isSettled else { return }
        let owesFallbacks: Bool = event.record.flags.contains(.fallback) && !keyState.hasIntent(for: event)
        if !event.isReleased {
            cards.withholdOpeningAlert(of: event, keyState)
            cards.noteBroadcast(of: event, keyState)
            cards.keepAlertForLateTokens(of: event, keyState)
        }
        events.dispatcher.release(event, of: keyState, awaitsStart: cards.hasScheduledStart(keyState))
        if owesFallbacks { cards.beginFallbacks(of: event, keyState) }
        if event.isEnd { cards.settleIfEarly(event, keyState) }
    }
}
