package import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonKeys
package import CarillonRows
import Codes
import Wire

/// Serves `carillon activity end`.
package struct AdminEnds {
    private let context: OwnerContext
    private let keys: KeyStore
    private let cards: CardLayer
    private let splits: SplitActivities
    private let publisher: Publisher

    package init(context: OwnerContext, keys: KeyStore, cards: CardLayer, splits: SplitActivities, publisher: Publisher)
    {
        (self.context, self.keys, self.cards, self.splits, self.publisher) = (context, keys, cards, splits, publisher)
    }

    /// Responds with the number of cards, or refuses as `ended` if the activity's end has been sent already.
    package func serve(_ input: AdminEndInput) {
        guard context.writableShard(of: input.key, input.origin) != nil else { return }
        guard let keyState = keys.states[input.key] else { return context.outbox.refuse(input.origin, .unknownKey) }
        let seconds: Int32 = context.settings.lifecycles[keyState.account.app]?.dismissAfterSeconds ?? -1
        let end: PublishInput = keyState.makeAdminEnd(input, dismissAfterSeconds: seconds, now: context.now)
        switch publisher.checks.check(end, end.key, keyState) {
        case .failure(let fault): context.outbox.refuse(input.origin, fault.code, fault.detail)
        case .success(let instance):
            let count: Int = cards.census(of: keyState).cards
            _ = publisher.accept(end, keyState, instance: instance)
            splits.respond(to: input.origin, with: .cards(.changed(devices: count)), for: keyState)
        }
    }
}
