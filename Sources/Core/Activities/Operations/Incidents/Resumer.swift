import CarillonActivityTypes
package import CarillonCards
package import CarillonEvents
import CarillonKeys
package import CarillonPrimitives
package import CarillonRows

/// Lets the keys of a resumed app go on, a bounded number in each turn.
package struct Resumer {
    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer

    package init(context: OwnerContext, events: EventLayer, cards: CardLayer) {
        self.context = context
        self.events = events
        self.cards = cards
    }

    /// When `resumeKeys` next has work; `.distantFuture` if it has none.
    package var deadline: BootTime {
        events.scheduler.paused.nextResumed == nil ? .distantFuture : context.now.boot + 1
    }

    package func resumeKeys() {
        for _ in 0..<context.settings.releasesPerTurn {
            guard let keyState = events.scheduler.paused.nextResumed else { return }
            events.scheduler.paused.remove(keyState)
            if keepsStateOnlyForOldAlert(keyState) { events.settler.dropProtected(keyState) }
            events.settler.review(keyState)
            events.timers.watch(keyState)
            cards.resumeAfterPause(keyState)
        }
    }

    private func keepsStateOnlyForOldAlert(_ keyState: KeyState) -> Bool {
        guard let older = keyState.protected, older.yieldsProtectedSlot, keyState.participation == nil else {
            return false
        }
        return context.silencesAlert(of: older, keyState)
    }
}
