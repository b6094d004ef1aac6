package import CarillonActivityTypes
import CarillonDelivery
package import CarillonEvents
import CarillonKeys
import CarillonPrimitives
package import CarillonRows
import Wire

/// Answers requests about the cards that an app has started while no run is open, and that wait for a `put`.
package struct WaitingCards {
    private let context: OwnerContext
    private let events: EventLayer
    private let signOuts: SignOutEnforcer

    package init(context: OwnerContext, events: EventLayer, signOuts: SignOutEnforcer) {
        self.context = context
        self.events = events
        self.signOuts = signOuts
    }

    /// Serves a check or an end of such a card. Returns false if the request is about the ended run instead.
    package func serves(_ input: CardInput) -> Bool {
        guard input.instance == nil, let keyState = events.keys.states[input.key],
            keyState.awaitsNextRun(now: context.now) || keyState.newest == nil && input.operation == .end,
            context.shards.serves(keyState.shard),
            !context.buffer.storeIsFailing, let response = respond(to: input, keyState)
        else { return false }
        context.buffer.respondAfterWrites(keyState.shard, input.origin, .cards(response))
        return true
    }

    private func respond(to input: CardInput, _ keyState: KeyState) -> CardResponse? {
        switch input.operation {
        // The check may come before the card's token. A card of the ended run gets its end through its own token.
        case .check(generation: 0): return .keep(nil, began: nil)
        case .check, .restart: return nil
        case .end:
            let tokens: [TokenEntry] = events.tokens.active.tokens(matching: input.name).filter { token in
                guard token.keyState == keyState else { return false }
                let awaitsNextInstance: Bool = keyState.hasEnded && token.owner.instance > keyState.instance
                return token.row.awaitsRun || awaitsNextInstance
            }
            for token in tokens { signOuts.stop(token, ends: true) }
            return tokens.isEmpty ? nil : .changed(devices: tokens.count)
        }
    }
}
