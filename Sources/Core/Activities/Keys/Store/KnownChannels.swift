package import CarillonActivityTypes
package import CarillonDelivery
import CarillonPrimitives
package import CarillonRows
import LiveActivity
package import Wire

/// The channels of the whole cluster, as this node has learned them from the coordinator's log.
package struct KnownChannels {
    package var watch = ChannelWatch()
    /// How many channels the cluster has, by app name.
    private(set) var countsByApp: [String: Int] = [:]
    package private(set) var countsByProducer = ProducerUsage()
    package private(set) var entries: [Key: ChannelEntry] = [:]
    /// How many keys send their events to each APNs channel.
    private var users: [Destination: Int] = [:]
    /// The storage policy of each of those APNs channels.
    private var policies: [Destination: StoragePolicy] = [:]

    package subscript(key: Key) -> ChannelEntry? { entries[key] }

    /// Stores the catalog's entry for a channel, or removes it with nil.
    mutating func set(_ key: Key, to entry: ChannelEntry?, now: BootTime) {
        watch.record(key, from: entries[key], to: entry, now: now)
        if entries[key] != nil { countsByApp[key.app, default: 0] -= 1 }
        if entry != nil { countsByApp[key.app, default: 0] += 1 }
        countsByProducer.remove(entries[key]?.producer ?? [])
        countsByProducer.add(entry?.producer ?? [])
        count(entries[key], by: -1)
        count(entry, by: 1)
        entries[key] = entry
    }

    /// The name of the channel with this ID at APNs. It scans the catalog.
    package func name(ofID id: [UInt8], app: UInt16) -> String? {
        entries.first { $0.value.app == app && $0.value.servedIDs.contains(id) }?.key.name
    }

    /// Whether the events of some key go to this APNs channel.
    package func serves(_ channel: Destination) -> Bool { users[channel] != nil }

    private mutating func count(_ entry: ChannelEntry?, by change: Int) {
        guard let entry, entry.state == .live else { return }
        for id in entry.servedIDs {
            let channel = Destination(kind: .channel, app: entry.app, address: id)
            let count = users[channel, default: 0] + change
            users[channel] = count > 0 ? count : nil
            policies[channel] = count > 0 ? entry.alsoServed.first { $0.id == id }?.otherPolicy ?? entry.policy : nil
        }
    }

    /// Marks a loaded key's channels as possibly lost at APNs if its current event failed with `ChannelNotRegistered`,
    /// so that the coordinator is told again. The former owner's report may have been lost, and after an `end` no later
    /// event would cause another.
    mutating func resumeSuspicion(of keyState: KeyState, now: Moment) {
        guard keyState.isChannel, let current = keyState.current, !current.isExpired(now: now),
            keyState.recent.outcome(ofSequence: current.sequence) == .failed(reason: "ChannelNotRegistered")
        else { return }
        for channel in keyState.subscribers.channels {
            watch.noteSuspected(channel.destination, of: keyState.key, now: now.boot)
        }
    }

    /// Whether the key's channel is being created, or recreated because APNs has lost it. Devices lack the events that
    /// are released meanwhile.
    package func isAwaited(by keyState: KeyState) -> Bool {
        guard keyState.lacksChannel else { return false }
        return entries[keyState.key].map { $0.state != .deleting } ?? false
    }

    /// The APNs channels that get the key's events: its current one, and the former ones that still exist. Empty unless
    /// the channel is live.
    package func destinations(of key: Key, app: UInt16) -> [Destination] {
        guard let entry = entries[key], entry.state == .live else { return [] }
        return entry.servedIDs.map { Destination(kind: .channel, app: app, address: $0) }
    }

    /// Whether APNs stores nothing on this channel, and so refuses any expiration but 0 (Docs/APNs.md 3.2).
    package func storesNothing(_ channel: Subscriber, of keyState: KeyState) -> Bool {
        if let policy = policies[channel.destination] { return policy == .none }
        let account: Account =
            keyState.isChannel ? keyState.account : (channel as? ChannelSubscriber)?.account ?? keyState.account
        return account.scope == .channelUnstored
    }

    /// The budgets that the events of a channel or an activity are charged to.
    package func account(of key: Key, app: UInt16) -> Account {
        guard key.kind == .channel else { return Account(app: app, scope: .activity) }
        let policy = entries[key]?.policy ?? .none
        return Account(app: app, scope: policy == .none ? .channelUnstored : .channelStored)
    }
}
