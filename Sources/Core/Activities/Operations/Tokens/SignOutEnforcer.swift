package import CarillonCards
import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
package import CarillonRows

/// Applies the registry's sign-outs to this node's update tokens: when a sign-out arrives, and when a token is loaded
/// or leaves quarantine.
package final class SignOutEnforcer {
    private static let stepsAtOnce: Int = 1_000

    /// Tokens of signed-out users, by shard, that are removed once their shard has finished loading.
    private var parked: [UInt16: [TokenEntry]] = [:]

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer

    package init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer) {
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
    }

    package var hasWork: Bool { registry.signOuts.hasNews || !events.tokens.signedOut.isEmpty }

    /// Removes a bounded number of signed-out users' update tokens, and offers the ends that are due. Call it before
    /// the turn releases events.
    package func endTurn() {
        for shard in parked.isEmpty ? [] : parked.keys.sorted()
        where context.shards.serves(shard) || !context.shards.owns(shard) {
            for token in parked.removeValue(forKey: shard) ?? [] { events.tokens.noteIfSignedOut(token, token.row) }
        }
        for _ in 0..<Self.stepsAtOnce {
            if let token = events.tokens.takeSignedOut() {
                stopIfSignedOut(token)
            } else if let pattern = registry.takeNewSignOut() {
                for token in events.tokens.active.tokens(matching: pattern) {
                    events.tokens.noteIfSignedOut(token, token.row)
                }
            } else {
                break
            }
        }
        events.cardRemovals.offerDue()
    }

    func stopIfSignedOut(_ token: TokenEntry) {
        guard let departure = events.tokens.departure(of: token, token.row), token.keyState.isUsed,
            events.tokens.active[token.destination] === token
        else { return }
        guard context.shards.serves(token.keyState.shard) else {
            return parked[token.keyState.shard, default: []].append(token)
        }
        if !token.row.isReplaced, !cards.queries.wasStarted(token.keyState) {
            token.keyState.countClosedCard(of: token.owner.instance, in: \.signedOutCount)
        }
        stop(token, ends: departure == .withEnd)
    }

    package func stop(_ token: TokenEntry, ends sendsEnd: Bool) {
        context.buffer.recall(from: token, of: token.keyState)
        events.tokens.remove(token.destination)
        if sendsEnd {
            let isSignOut: Bool = !token.row.isReplaced && events.tokens.departure(of: token, token.row) != nil
            events.cardRemovals.begin(for: token, passesPause: isSignOut)
            if !token.row.isReplaced { cards.reports.noteSignOutEnd(of: token.owner) }
        }
        events.settler.review(token.keyState)
    }

    /// Removes an erased user's token with an end. The card's record is left to the erasure.
    package func stop(erased token: TokenEntry) {
        context.buffer.recall(from: token, of: token.keyState)
        events.tokens.remove(token.destination)
        events.cardRemovals.begin(for: token, passesPause: true)
        events.settler.review(token.keyState)
    }
}
