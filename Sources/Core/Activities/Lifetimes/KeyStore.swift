import Codes
import CoreTypes
import Delivery
import Primitives
import Wire

/// The activities and channels in memory, and this node's copy of the channel catalogue.
final class KeyStore {
    private(set) var names = NameTable()
    private(set) var channels = KnownChannels()

    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let shards: OwnedShards

    init(context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards) {
        self.context = context
        self.outbox = outbox
        self.shards = shards
    }

    private var now: Moment { context.now }

    /// Names in memory.
    var keyCount: Int { names.count }

    /// The channels of the cluster, by the name of their app.
    var channelCounts: [String: Int] { channels.countsByApp }

    /// Whether the channel exists and takes events.
    func hasChannel(_ key: Key) -> Bool { channels[key.base]?.takesEvents == true }

    /// Whether the events of some key go to this APNs channel.
    func servesChannel(_ channel: Destination) -> Bool { channels.serves(channel) }

    /// Makes a new name; nil when the node is full or does not own the name's shard.
    func makeName(_ key: Key, app: UInt16) -> Name? {
        let shard = shards.shard(of: key)
        guard names.count < context.settings.keysMax || context.mutant == .namesBeyondLimit, shards.owns(shard) else {
            return nil
        }
        return makeName(key, app: app, shard)
    }

    /// Makes a name in the given shard without checking limits.
    func makeName(_ key: Key, app: UInt16, _ shard: UInt16) -> Name {
        let name = names.make(key, shard: shard, account: channels.account(of: key, app: app))
        if name.isChannel { name.setChannels(channels.destinations(of: key, app: app), isRevised: false, now: now) }
        shards.add(name)
        return name
    }

    /// The refusal for a producer that has reached its limit of names on this node; nil below the limit.
    func refusalToBegin(_ producer: [UInt8], _ most: Int) -> Fault? {
        guard shards.hasReached(most, names.countsByCreator[producer]) else { return nil }
        return Fault(
            .producerLimit, "this node holds the producer's maximum of channels and activities (names = \(most))",
            at: "names")
    }

    /// The trace ID of an event that is offered to the lanes under this ticket.
    func traceID(eventMark: UInt64, ticket: UInt64) -> TraceID? {
        names[ticket: ticket].map { TraceID(event: eventMark, key: TraceID.hash($0.stem.bytes)) }
    }

    /// The key of a ticket.
    func key(ofTicket ticket: UInt64) -> Key? { names[ticket: ticket]?.key }

    /// What is wrong with the cluster's channels, by app.
    func channelTroubles(now: Moment) -> [ChannelTroubles] {
        channels.watch.troubles(now: now.bootMilliseconds)
    }

    func isKnownChannel(_ name: Name) -> Bool {
        name.isChannel && channels[name.key] != nil
    }

    private func key(stored bytes: [UInt8]) -> (key: Key, app: UInt16)? {
        guard let key = Key(nameBytes: bytes), let app = context.appIndex[key.app] else { return nil }
        return (key, app)
    }

    /// The name of this shard that a row's key stands for.
    func name(stored rowKey: [UInt8], in shard: UInt16) -> Name? {
        key(stored: rowKey).flatMap { names[$0.key] }.flatMap { $0.shard == shard ? $0 : nil }
    }

    /// Finds or makes a stored name. `keysMax` does not apply, since the name was already acknowledged.
    func name(for rowKey: [UInt8], in shard: UInt16) -> Name? {
        guard let (key, app) = key(stored: rowKey) else { return nil }
        if let known = names[key] { return known.shard == shard ? known : nil }
        return shards.shard(of: key) == shard ? makeName(key, app: app, shard) : nil
    }

    /// The newest record of a name.
    func newestRecord(of key: Key) -> Record? { names[key]?.newest?.record }

    func remove(_ name: Name) { names.remove(name) }

    func makeTicket(for name: Name) -> UInt64 { names.makeTicket(for: name) }

    /// Returns false if the key has a creator already.
    func setCreator(_ producer: [UInt8], of name: Name) -> Bool { names.setCreator(producer, of: name) }

    func setChannel(_ key: Key, to entry: ChannelEntry?) { channels.set(key, to: entry, now: now.bootMilliseconds) }

    /// Tells the coordinator that APNs does not know a channel, if the key still uses it.
    func reportLostChannel(_ channel: Destination, of name: Name) {
        guard let follower = name.followers.channel(channel) else { return }
        let key = (follower as? ChannelFollower)?.key ?? name.key
        channels.watch.noteDoubted(channel, of: key, now: now.bootMilliseconds)
        outbox.emit(.channelLost(key))
    }

    /// Repeats the reports that the coordinator has not acted on.
    func repeatLostChannels() {
        for key in channels.watch.takeReminders(now: now.bootMilliseconds) { outbox.emit(.channelLost(key)) }
    }

    func resumeChannelDoubt(of name: Name) { channels.resumeDoubt(of: name, now: now) }
}
