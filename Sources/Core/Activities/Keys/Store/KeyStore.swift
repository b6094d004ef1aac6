package import ActivityTypes
package import Codes
import CoreTypes
package import Delivery
package import Primitives
package import Rows
package import Wire

/// The activities and channels in memory, and this node's copy of the channel catalogue.
package final class KeyStore {
    package private(set) var names = NameTable()
    package private(set) var channels = KnownChannels()
    package let writer: KeyWriter
    private var byShard: [ShardKeys] = Array(repeating: ShardKeys(), count: Int(Shard.registry) + 1)

    private let context: OwnerContext

    package init(context: OwnerContext) {
        self.context = context
        writer = KeyWriter(context: context)
    }

    private var now: Moment { context.now }

    /// Names in memory.
    package var keyCount: Int { names.count }

    /// The channels of the cluster, by the name of their app.
    package var channelCounts: [String: Int] { channels.countsByApp }

    /// Whether the channel exists and takes events.
    package func hasChannel(_ key: Key) -> Bool { channels[key.base]?.takesEvents == true }

    /// Whether the events of some key go to this APNs channel.
    package func servesChannel(_ channel: Destination) -> Bool { channels.serves(channel) }

    /// Makes a new name; nil when the node is full or does not own the name's shard.
    package func makeName(_ key: Key, app: UInt16) -> Name? {
        let shard = context.shards.shard(of: key)
        guard names.count < context.settings.keysMax || context.mutant == .namesBeyondLimit, context.shards.owns(shard)
        else {
            return nil
        }
        return makeName(key, app: app, shard)
    }

    /// Makes a name in the given shard without checking limits.
    func makeName(_ key: Key, app: UInt16, _ shard: UInt16) -> Name {
        let name = names.make(key, shard: shard, account: channels.account(of: key, app: app))
        if name.isChannel { name.setChannels(channels.destinations(of: key, app: app), isRevised: false, now: now) }
        byShard[Int(shard)].add(name)
        return name
    }

    /// The refusal for a producer that has reached its limit of names on this node; nil below the limit.
    package func refusalToBegin(_ producer: [UInt8], _ most: Int) -> Fault? {
        guard context.shards.hasReached(most, names.countsByCreator[producer]) else { return nil }
        return Fault(
            .producerLimit, "this node holds the producer's maximum of channels and activities (names = \(most))",
            at: "names")
    }

    /// The trace ID of an event that is offered to the lanes under this ticket.
    package func traceID(eventMark: UInt64, ticket: UInt64) -> TraceID? {
        names[ticket: ticket].map { TraceID(event: eventMark, key: TraceID.hash($0.stem.bytes)) }
    }

    /// The key of a ticket.
    package func key(ofTicket ticket: UInt64) -> Key? { names[ticket: ticket]?.key }

    /// What is wrong with the cluster's channels, by app.
    package func channelTroubles(now: Moment) -> [ChannelTroubles] {
        channels.watch.troubles(now: now.bootMilliseconds)
    }

    package func isKnownChannel(_ name: Name) -> Bool {
        name.isChannel && channels[name.key] != nil
    }

    private func key(stored bytes: [UInt8]) -> (key: Key, app: UInt16)? {
        guard let key = Key(nameBytes: bytes), let app = context.appIndex[key.app] else { return nil }
        return (key, app)
    }

    /// The name of this shard that a row's key stands for.
    package func name(stored rowKey: [UInt8], in shard: UInt16) -> Name? {
        key(stored: rowKey).flatMap { names[$0.key] }.flatMap { $0.shard == shard ? $0 : nil }
    }

    /// Finds or makes a stored name. `keysMax` does not apply, since the name was already acknowledged.
    package func name(for rowKey: [UInt8], in shard: UInt16) -> Name? {
        guard let (key, app) = key(stored: rowKey) else { return nil }
        if let known = names[key] { return known.shard == shard ? known : nil }
        return context.shards.shard(of: key) == shard ? makeName(key, app: app, shard) : nil
    }

    /// The newest record of a name.
    package func newestRecord(of key: Key) -> Record? { names[key]?.newest?.record }

    package func names(in shard: UInt16) -> [Name] { byShard[Int(shard)].names }

    /// Takes a key that is being forgotten off its shard's list.
    package func unlist(_ name: Name) { byShard[Int(name.shard)].forget(name, now: now) }

    /// Empties the list of a shard that was given up, and returns its keys.
    package func unlistAll(in shard: UInt16) -> [Name] {
        defer { byShard[Int(shard)] = ShardKeys() }
        return names(in: shard)
    }

    package func remove(_ name: Name) { names.remove(name) }

    package func makeTicket(for name: Name) -> UInt64 { names.makeTicket(for: name) }

    /// Returns false if the key has a creator already.
    package func setCreator(_ producer: [UInt8], of name: Name) -> Bool { names.setCreator(producer, of: name) }

    package func setChannel(_ key: Key, to entry: ChannelEntry?) {
        channels.set(key, to: entry, now: now.bootMilliseconds)
    }

    /// Tells the coordinator that APNs does not know a channel, if the key still uses it.
    package func reportLostChannel(_ channel: Destination, of name: Name) {
        guard let follower = name.followers.channel(channel) else { return }
        let key = (follower as? ChannelFollower)?.key ?? name.key
        channels.watch.noteDoubted(channel, of: key, now: now.bootMilliseconds)
        context.outbox.emit(.channelLost(key))
    }

    /// Repeats the reports that the coordinator has not acted on.
    package func repeatLostChannels() {
        for key in channels.watch.takeReminders(now: now.bootMilliseconds) { context.outbox.emit(.channelLost(key)) }
    }

    package func resumeChannelDoubt(of name: Name) { channels.resumeDoubt(of: name, now: now) }
}
