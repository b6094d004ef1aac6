package import CarillonActivityTypes
internal import CarillonDelivery
package import CarillonKeys
package import CarillonPrimitives
internal import CarillonRows
package import Wire

/// The backend's own channels that runs have named with `channel` (Docs/Decisions/0030). Each is a subscriber of its
/// activity, so a `put` needs no other owner.
///
/// These invariants hold:
/// - An activity has a channel as its subscriber only while the catalog names it as the sender, and for one instance at
///   a time, the oldest that still owes it something.
/// - A channel stays in the `RunRecord` until it has had the run's end, and is given up only after that is committed.
package final class NamedChannels {
    private typealias Use = ChannelClaims.Use
    private typealias Rules = NamedChannelRules

    /// The pause between two looks at a use that is changing. It grows with the time that the change has taken.
    private static let pauses: ClosedRange<Int64> = 25...1_000
    private static let checksPerTurn: Int = 512
    /// A failover loads its shards in many turns, which share one pass through the catalog.
    private static let sweepDelayMilliseconds: Int64 = 200

    /// The uses that wait for an end or for the coordinator: since when, and when they are looked at again.
    private var changing: [Use: (since: BootTime, dueAt: BootTime)] = [:]
    private var checks = TimeLine<BootTime, Use>()
    /// The uses that a waiting call needs.
    private var awaited: Set<Use> = []
    private var sweepAt: BootTime = .distantFuture

    private let claims: ChannelClaims
    private let context: OwnerContext
    private let keys: KeyStore
    private let settler: Settler

    init(context: OwnerContext, keys: KeyStore, settler: Settler) {
        self.context = context
        self.keys = keys
        self.settler = settler
        claims = ChannelClaims(context: context, keys: keys)
    }

    private var now: Moment { context.now }

    // MARK: Calls

    /// Whether a call that has waited so long may begin to use the channel. While it may not, the coordinator is asked.
    package func access(to channel: Key, for activity: Key, waited: Int64) -> ChannelAccess {
        let use = Use(channel: channel, activity: activity)
        let access = ChannelAccess(
            to: keys.channels[channel], for: activity.ownNameBytes, waited: waited, isCurrent: context.maySend)
        guard access == .pending else {
            if awaited.remove(use) != nil { watch(use) }
            return access
        }
        awaited.insert(use)
        _ = claims.steer(use, toward: .open)
        return access
    }

    /// Call it when a call stops waiting for another reason.
    package func withdraw(from channel: Key, _ activity: Key) {
        let use = Use(channel: channel, activity: activity)
        if awaited.remove(use) != nil { watch(use) }
    }

    /// Makes the channel that of the newest instance. Call it after the run's memory is written.
    package func link(_ name: [UInt8], to keyState: KeyState) {
        let earlier: [RunRecord.Channel] = keyState.runChannels.filter { $0.instance == keyState.endingInstance }
        store(earlier + [RunRecord.Channel(name, instance: keyState.instance)], of: keyState)
        follow(keyState)
    }

    /// Call it when an end was accepted or an instance has begun, before anything is released.
    package func follow(_ keyState: KeyState) {
        let links: [RunRecord.Channel] = keyState.runChannels
        guard !links.isEmpty else { return }
        review(keyState)
        for use in uses(links.map(\.name), by: keyState) { watch(use) }
    }

    // MARK: Changes

    package func channelChanged(_ channel: Key) {
        claims.noteEntry(of: channel)
        guard let use = use(bySenderOf: channel) else { return }
        if let keyState = keys.states[use.activity] { review(keyState) }
        watch(use)
    }

    /// Subscribes a loaded key's channels, before their progress is restored.
    func resume(_ keyState: KeyState) {
        let links: [RunRecord.Channel] = keyState.runChannels
        guard !links.isEmpty else { return }
        // An end with an outcome must not be among the states that a failover sends again.
        let owed: [RunRecord.Channel] = links.filter { link in
            guard stage(of: link, keyState) == .ending, let end = lastEvent(of: link, keyState) else { return true }
            return keyState.recent.outcome(ofSequence: end.sequence)?.isFinal != true
        }
        if owed != links { store(owed, of: keyState) }
        keyState.restore(channels: subscribers(for: owed, of: keyState))
        // The last run's end may have been sent with a later timestamp.
        if let newest = keyState.newest, keyState.recent.isPending(newest.sequence),
            newest.record.timestampSeconds < keyState.protected?.record.timestampSeconds ?? 0
        {
            newest.requireFreshTimestamp()
        }
        for use in uses(links.map(\.name), by: keyState) { watch(use) }
    }

    /// Finds the channels that the loaded shards' activities hold and no longer need.
    package func noteLoad() {
        if !keys.channels.entries.isEmpty { sweepAt = min(sweepAt, now.boot + Self.sweepDelayMilliseconds) }
    }

    /// Call it before the key's memory of its runs is deleted.
    package func forget(_ keyState: KeyState) {
        for use in uses(keyState.runChannels.map(\.name), by: keyState) { watch(use) }
    }

    // MARK: Turns

    package var deadline: BootTime { min(sweepAt, checks.first.map { max($0.time, now.boot + 1) } ?? .distantFuture) }

    package func takeTurn() {
        if sweepAt <= now.boot { sweep() }
        for _ in 0..<Self.checksPerTurn {
            guard let time = checks.first?.time, let use = checks.takeDue(now.boot) else { break }
            guard let (since, dueAt) = changing[use], dueAt == time else { continue }
            changing[use] = nil
            guard !settle(use) else { continue }
            let pause: Int64 = min(max((now.boot - since) / 4, Self.pauses.lowerBound), Self.pauses.upperBound)
            schedule(use, since: since, at: now.boot + pause)
        }
        if context.maySend { claims.deleteDue() }
    }

    private func sweep() {
        sweepAt = .distantFuture
        let used: [Key] = keys.channels.entries.filter { $0.value.sender.change > 0 }.map(\.key)
        for channel in used.sorted(by: { $0.bytes.lexicographicallyPrecedes($1.bytes) }) {
            claims.noteEntry(of: channel)
            if let use = use(bySenderOf: channel), keys.states[use.activity]?.namedSubscribers.isEmpty != false {
                watch(use)
            }
        }
    }

    private func watch(_ use: Use) { schedule(use, since: now.boot, at: now.boot) }

    private func schedule(_ use: Use, since: BootTime, at time: BootTime) {
        guard changing.updateValue((since, time), forKey: use)?.dueAt != time else { return }
        checks.append(TimeLine.Entry(item: use, time: time))
    }

    /// Brings the subscribers and the catalog in line with the activity's runs. Returns whether nothing is left to do.
    private func settle(_ use: Use) -> Bool {
        guard context.shards.serves(context.shards.shard(of: use.activity)) else { return true }
        var stages: [Rules.Stage] = []
        if let keyState = keys.states[use.activity] {
            review(keyState)
            stages = keyState.runChannels.filter { $0.name[...] == use.channel.ownNameBytes }
                .map { stage(of: $0, keyState) }
        }
        let wanted: ChannelSender.Phase = awaited.contains(use) ? .open : stages.last?.phase ?? .free
        let isEnding: Bool = stages.contains(.ending)
        return claims.steer(use, toward: wanted == .free && isEnding ? .ending : wanted) && !isEnding
    }

    /// Drops the channels that the key owes nothing more, and subscribes the others.
    private func review(_ keyState: KeyState) {
        let links: [RunRecord.Channel] = keyState.runChannels
        let owed: [RunRecord.Channel] = links.filter { stage(of: $0, keyState) != .over }
        for link in links where !owed.contains(link) {
            guard let end = lastEvent(of: link, keyState), end.isEnd, delivery(of: end, to: link, keyState) == .done,
                let channel = channel(named: link.name, by: keyState)
            else { continue }
            claims.noteEnd(of: channel)
        }
        if owed != links { store(owed, of: keyState) }
        keyState.setNamedSubscribers(subscribers(for: owed, of: keyState), now: now)
        settler.review(keyState)
    }

    // MARK: Facts

    private func store(_ links: [RunRecord.Channel], of keyState: KeyState) {
        guard var record = keyState.runRecord else { return }
        record.channels = links
        keys.writer.write(runRecord: record, of: keyState)
    }

    private func subscribers(for links: [RunRecord.Channel], of keyState: KeyState) -> [ChannelSubscriber] {
        var served: Set<Key> = []
        return links.flatMap { link -> [ChannelSubscriber] in
            guard stage(of: link, keyState).phase != .free, let key = channel(named: link.name, by: keyState),
                served.insert(key).inserted, keys.channels[key]?.sender.activity[...] == keyState.stem.ownNameBytes
            else { return [] }
            let account: Account = keys.channels.account(of: key, app: keyState.account.app)
            return keys.channels.destinations(of: key, app: account.app).map {
                ChannelSubscriber(
                    $0, key: key, account: account, instance: link.instance, since: keyState.offerCount, isNamed: true)
            }
        }
    }

    private func lastEvent(of link: RunRecord.Channel, _ keyState: KeyState) -> StoredEvent? {
        if link.instance == keyState.instance { return keyState.newest }
        return link.instance == keyState.endingInstance ? keyState.protected : nil
    }

    private func stage(of link: RunRecord.Channel, _ keyState: KeyState) -> Rules.Stage {
        guard let event = lastEvent(of: link, keyState) else { return .over }
        let last: Rules.LastEvent =
            if !event.isEnd {
                .state
            } else if event.isRetired || event.isUnaskedIdleEnd {
                .withheldEnd
            } else {
                event.isExpired(now: now) ? .gone : .end
            }
        return Rules.stage(
            after: last, isLatestRun: link.instance == keyState.instance,
            delivery: delivery(of: event, to: link, keyState))
    }

    private func delivery(of end: StoredEvent, to link: RunRecord.Channel, _ keyState: KeyState) -> Rules.Delivery {
        let own: [ChannelSubscriber] = keyState.namedSubscribers.filter { $0.instance == link.instance }
        guard own.isEmpty else { return own.contains { $0.lacks(end) } ? .pending : .done }
        // Without a lease, the catalog may only lag.
        guard context.maySend else { return .pending }
        guard let entry = channel(named: link.name, by: keyState).flatMap({ keys.channels[$0] }) else {
            return .impossible
        }
        return entry.takesEvents && !entry.sender.isOther(than: keyState.stem.ownNameBytes) ? .pending : .impossible
    }

    private func channel(named name: [UInt8], by keyState: KeyState) -> Key? { keyState.key.channel(named: name) }

    private func uses(_ names: [[UInt8]], by keyState: KeyState) -> [Use] {
        names.compactMap { channel(named: $0, by: keyState) }.map { Use(channel: $0, activity: keyState.key) }
    }

    /// Nil unless the channel's sender is an activity of this node.
    private func use(bySenderOf channel: Key) -> Use? {
        guard let sender = keys.channels[channel]?.sender, !sender.isFree,
            let activity = Key(appBytes: channel.appBytes, kind: .activity, nameBytes: sender.activity[...]),
            context.shards.serves(context.shards.shard(of: activity))
        else { return nil }
        return Use(channel: channel, activity: activity)
    }
}
