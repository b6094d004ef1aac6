package import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonEvents
import CarillonKeys
import CarillonPrimitives
package import CarillonRows
package import Wire

/// Applies changes of the channel catalog to the keys and cards that use the channels.
package struct ChannelUpdater {
    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention

    package init(context: OwnerContext, events: EventLayer, cards: CardLayer, retention: Retention) {
        self.context = context
        self.events = events
        self.cards = cards
        self.retention = retention
    }

    private var now: Moment { context.now }

    package func setChannel(_ key: Key, _ entry: ChannelEntry?) {
        let isRevised = events.keys.channels[key].map { $0.revision != entry?.revision } ?? false
        let suspected = events.keys.channels.watch.suspectedChannels(of: key)
        let wasDeleted = entry == nil && events.keys.channels[key]?.state == .deleting
        events.keys.setChannel(key, to: entry)
        cards.channelChanged(key, isRevised: isRevised)
        events.namedChannels.channelChanged(key)
        if wasDeleted { context.shards.noteDeletedChannel(key) }
        guard let keyState = events.keys.states[key] else { return }
        // A channel that is created again under this key will have other subscribers, so the key's state is dropped.
        guard !wasDeleted else { return retention.forget(keyState, unoffered: .failed(reason: "channel-deleted")) }
        if retention.forgetIfOfFormerChannel(keyState) { return }
        let app = keyState.account.app
        keyState.charge(to: events.keys.channels.account(of: key, app: app))
        let destinations = events.keys.channels.destinations(of: key, app: app)
        keyState.setChannels(destinations, isRevised: isRevised, suspected: suspected, now: now)
        // A channel that has left the catalog has no subscribers, so its state must not count as late.
        if entry == nil { keyState.clearUnsent() }
        events.settler.review(keyState)
    }
}
