package import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonEvents
import CarillonKeys
import CarillonPrimitives
package import CarillonRows
import Wire

/// Serves requests about cards, including those that an app has started for a run that is not open.
package struct WaitingCards {
    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let signOuts: SignOutEnforcer

    package init(context: OwnerContext, events: EventLayer, cards: CardLayer, signOuts: SignOutEnforcer) {
        self.context = context
        self.events = events
        self.cards = cards
        self.signOuts = signOuts
    }

    package func serve(_ input: CardInput) {
        guard input.instance == nil, let keyState = events.keys.states[input.key],
            context.shards.serves(keyState.shard), !context.buffer.storeIsFailing
        else { return cards.requests.serve(input) }
        let awaitsNextRun: Bool = keyState.awaitsNextRun(now: context.now)
        // The check may come before the card's token. A card of the ended run gets its end through its own token.
        if awaitsNextRun, input.operation == .check(generation: 0) {
            return context.buffer.respondAfterWrites(keyState.shard, input.origin, .cards(.keep(nil, began: nil)))
        }
        let ended: Set<DeviceName> = input.operation == .end ? endWaitingCards(matching: input.name, in: keyState) : []
        let hasOpenRun: Bool = keyState.newest != nil && !keyState.isOver(keyState.instance, now: context.now)
        guard !ended.isEmpty, !hasOpenRun else { return cards.requests.serve(input, alsoChanged: ended) }
        context.buffer.respondAfterWrites(keyState.shard, input.origin, .cards(.changed(devices: ended.count)))
    }

    /// Returns the devices that had such a card.
    private func endWaitingCards(matching pattern: DeviceName, in keyState: KeyState) -> Set<DeviceName> {
        let tokens: [TokenEntry] = events.tokens.active.tokens(matching: pattern).filter { token in
            guard token.keyState == keyState else { return false }
            let awaitsNextInstance: Bool = keyState.hasEnded && token.owner.instance > keyState.instance
            return token.row.awaitsRun || awaitsNextInstance
        }
        for token in tokens { signOuts.stop(token, ends: true) }
        return Set(tokens.map { $0.row.deviceName(app: pattern.app) })
    }
}
