package import ActivityTypes
package import Cards
import CoreTypes
import Delivery
package import Events
import Keys
import Primitives
package import Rows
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
        let doubted = events.keys.channels.watch.doubtedChannels(of: key)
        let wasDeleted = entry == nil && events.keys.channels[key]?.state == .deleting
        events.keys.setChannel(key, to: entry)
        cards.channelChanged(key, isRevised: isRevised)
        if wasDeleted { context.shards.noteDeletedChannel(key) }
        guard let name = events.keys.names[key] else { return }
        // A new channel of this name has other followers, and begins afresh.
        guard !wasDeleted else { return retention.forget(name, unoffered: .failed(reason: "channel-deleted")) }
        let app = name.account.app
        name.charge(to: events.keys.channels.account(of: key, app: app))
        let destinations = events.keys.channels.destinations(of: key, app: app)
        name.setChannels(destinations, isRevised: isRevised, doubted: doubted, now: now)
        if context.mutant == .newChannelLacksNothing {
            for channel in name.owed { channel.skip(upTo: name.lastSequence) }
        }
        // A channel that has left the catalogue has no followers to be late for.
        if entry == nil { name.clearUnsent() }
        events.settler.review(name)
    }
}
