package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
import CarillonPrimitives
package import CarillonRows
package import Codes
package import Wire

/// The activities and channels in memory, and this node's replica of the channel catalog.
package final class KeyStore {
    package let states = KeyTable()
    package let splits = SplitTable()
    package let lockouts = Lockouts()
    package private(set) var channels = KnownChannels()
    package let writer: KeyWriter
    private var byShard: [ShardKeys] = Array(repeating: ShardKeys(), count: Int(Shard.registry) + 1)

    private let context: OwnerContext

    package init(context: OwnerContext) {
        self.context = context
        writer = KeyWriter(context: context)
    }

    private var now: Moment { context.now }

    /// How many activities and channels this node has in memory.
    package var keyCount: Int { states.count }

    /// How many channels the cluster has, by app name.
    package var channelCounts: [String: Int] { channels.countsByApp }

    /// Whether the channel exists and takes events.
    package func hasChannel(_ key: Key) -> Bool { channels[key.base]?.takesEvents == true }

    /// Whether the events of some key go to this APNs channel.
    package func servesChannel(_ channel: Destination) -> Bool { channels.serves(channel) }

    /// Creates the state of a new key. Returns nil if the node has no room or does not own the key's shard.
    package func makeKeyState(_ key: Key, app: UInt16, by producer: [UInt8] = []) -> KeyState? {
        let shard = context.shards.shard(of: key)
        guard hasRoom(for: 1, app: app, by: producer), context.shards.owns(shard) else { return nil }
        return makeKeyState(key, app: app, shard)
    }

    package func hasRoom(for count: Int, app: UInt16, by producer: [UInt8]) -> Bool {
        var own: Int { min(states.countsByApp[app], producer.isEmpty ? .max : states.countsByCreator[producer]) }
        return !context.isFull(
            .keys, count: states.count + count - 1, own: own + count - 1, most: context.settings.keysMax)
    }

    /// Makes a key in the given shard without checking limits.
    func makeKeyState(_ key: Key, app: UInt16, _ shard: UInt16) -> KeyState {
        let keyState = states.make(key, shard: shard, account: channels.account(of: key, app: app))
        if keyState.isChannel {
            keyState.setChannels(channels.destinations(of: key, app: app), isRevised: false, now: now)
        }
        byShard[Int(shard)].add(keyState)
        return keyState
    }

    /// The fault for a producer that has already created its limit of `most` keys on this node; nil if it may create
    /// another.
    package func refusalToBegin(_ producer: [UInt8], _ most: Int, app: UInt16) -> Fault? {
        let count: Int = states.countsByCreator[producer]
        guard context.isFull(.producerKeys, of: producer, count: count, own: states.countsByApp[app], most: most) else {
            return nil
        }
        let detail: String = "this node holds the producer's maximum of channels and activities (names = \(most))"
        return context.settings.refusal(
            at: .producerKeys, of: producer, fixed: Fault(.producerLimit, detail, at: "names"))
    }

    /// The trace ID of an event that is offered to the lanes under this key handle.
    package func traceID(eventMark: UInt64, keyHandle: UInt64) -> TraceID? {
        states[keyHandle: keyHandle].map { TraceID(event: eventMark, key: TraceID.hash($0.stem.bytes)) }
    }

    package func key(ofKeyHandle keyHandle: UInt64) -> Key? { states[keyHandle: keyHandle]?.key }

    package func isKnownChannel(_ keyState: KeyState) -> Bool {
        keyState.isChannel && channels[keyState.key] != nil
    }

    private func key(stored bytes: [UInt8]) -> (key: Key, app: UInt16)? {
        guard let key = Key(nameBytes: bytes), let app = context.appIndex[key.app] else { return nil }
        return (key, app)
    }

    /// The state of the key that `rowKey` encodes; nil unless that key is in memory and belongs to `shard`.
    package func keyState(stored rowKey: [UInt8], in shard: UInt16) -> KeyState? {
        key(stored: rowKey).flatMap { states[$0.key] }.flatMap { $0.shard == shard ? $0 : nil }
    }

    /// Finds or creates the state of the key that `rowKey` encodes. Nil if the key is invalid, or of an unknown app or
    /// another shard. `keysMax` does not apply, since a stored key was already acknowledged.
    package func keyState(for rowKey: [UInt8], in shard: UInt16) -> KeyState? {
        guard let (key, app) = key(stored: rowKey) else { return nil }
        if let known = states[key] { return known.shard == shard ? known : nil }
        return context.shards.shard(of: key) == shard ? makeKeyState(key, app: app, shard) : nil
    }

    package func newestRecord(of key: Key) -> EventRecord? { states[key]?.newest?.record }

    package func states(in shard: UInt16) -> [KeyState] { byShard[Int(shard)].keyStates }

    /// Removes a key that is being forgotten from its shard's list of keys (`ShardKeys`).
    package func unlist(_ keyState: KeyState) { byShard[Int(keyState.shard)].forget(keyState, now: now) }

    /// Removes and returns all keys in the list of a shard that this node has given up.
    package func unlistAll(in shard: UInt16) -> [KeyState] {
        defer { byShard[Int(shard)] = ShardKeys() }
        return states(in: shard)
    }

    package func remove(_ keyState: KeyState) {
        states.remove(keyState)
        splits.remove(keyState)
    }

    /// How an activity is split; nil if it is not, or if this node serves none of its parts.
    package func split(of activity: Key) -> AudienceSplit? {
        guard !splits.isEmpty else { return nil }
        if let own = states[activity] { return own.share?.split }
        return splits[activity]
    }

    package func makeKeyHandle(for keyState: KeyState) -> UInt64 { states.makeKeyHandle(for: keyState) }

    /// Records the producer that created the key. Returns false if one is recorded already.
    package func setCreator(_ producer: [UInt8], of keyState: KeyState) -> Bool {
        states.setCreator(producer, of: keyState)
    }

    /// Copies the channel catalog of another store. Call it before any key is loaded.
    package func copyChannels(of other: KeyStore) { channels = other.channels }

    package func setChannel(_ key: Key, to entry: ChannelEntry?) {
        channels.set(key, to: entry, now: now.boot)
    }

    /// Tells the coordinator that APNs does not know a channel, if the key still uses it.
    package func reportLostChannel(_ channel: Destination, of keyState: KeyState) {
        guard let subscriber = keyState.subscribers.channel(channel) else { return }
        let key = (subscriber as? ChannelSubscriber)?.key ?? keyState.key
        channels.watch.noteSuspected(channel, of: key, now: now.boot)
        context.outbox.emit(.channelLost(key))
    }

    /// Tells the coordinator again about channels that APNs did not know and that it has not checked yet, if a reminder
    /// is due.
    package func repeatLostChannels() {
        for key in channels.watch.takeReminders(now: now.boot) { context.outbox.emit(.channelLost(key)) }
    }

    package func resumeChannelSuspicion(of keyState: KeyState) { channels.resumeSuspicion(of: keyState, now: now) }
}
