internal import CarillonActivityTypes
internal import CarillonKeys
internal import CarillonPrimitives
internal import CarillonRows
internal import Wire

/// Tells the coordinator which activities of this node want which of a backend's own channels.
final class ChannelClaims {
    /// A channel, and an activity that has or wants it.
    struct Use: Hashable {
        let channel: Key
        let activity: Key
    }

    private static let repeatMilliseconds: Int64 = 500
    /// A timestamp that is further ahead is from a wrong clock, and not worth waiting for.
    private static let leadSecondsMax: Int64 = 10
    private static let deletionRetryMilliseconds: Int64 = 60_000

    /// The latest request about each channel, until the catalog changes.
    private var asked: [Key: (sender: ChannelSender, at: BootTime)] = [:]
    /// When the channels that are being given up have had their ends.
    private var endTimes: [Key: WallTime] = [:]
    /// When `delete_channels_after_ms` is over for the channels whose last sender has ended.
    private var deletions = TimeLine<WallTime, Key>()
    private var deletionTimes: [Key: WallTime] = [:]

    private let context: OwnerContext
    private let keys: KeyStore

    init(context: OwnerContext, keys: KeyStore) {
        self.context = context
        self.keys = keys
    }

    private var now: Moment { context.now }

    /// Takes one step toward the phase that the activity wants. Returns whether the catalog has that already.
    func steer(_ use: Use, toward wanted: ChannelSender.Phase) -> Bool {
        if wanted == .open { endTimes[use.channel] = nil }
        guard let sender = keys.channels[use.channel]?.sender else { return wanted == .free }
        let name: ArraySlice<UInt8> = use.activity.ownNameBytes
        // A change of the catalog has the activity looked at again only while it is the sender.
        if sender.isOther(than: name) { return wanted == .free }
        guard sender.phase != wanted else { return true }
        let keyState: KeyState? = keys.states[use.activity]
        let lead: Int64 = (keyState?.timestamps.last ?? 0) - now.wallSeconds
        let shard: UInt16 = context.shards.shard(of: use.activity)
        guard context.maySend, context.shards.releases(shard), !context.buffer.storeIsFailing,
            let phase = NamedChannelRules.request(
                toward: wanted, from: sender, by: name,
                isClockPastTimestamps: !(0...Self.leadSecondsMax).contains(lead))
        else { return false }
        let lastEnd: StoredEvent? = keyState?.hasBackendsEnd == true ? keyState?.newest : nil
        let endedAt: WallTime? = endTimes[use.channel] ?? lastEnd?.record.dueAtMilliseconds
        let next: ChannelSender = sender.next(phase, activity: name, endedAt: max(0, endedAt?.milliseconds ?? 0))
        if let last = asked[use.channel], last.sender == next, now.boot < last.at + Self.repeatMilliseconds {
            return false
        }
        asked[use.channel] = (next, now.boot)
        // The next owner must find what has led to the request.
        context.buffer.afterWrites(shard, .channelSender(use.channel, next))
        return false
    }

    func noteEnd(of channel: Key) { endTimes[channel] = now.wall }

    /// Call it when the channel's entry has changed, and after a load.
    func noteEntry(of channel: Key) {
        asked[channel] = nil
        if keys.channels[channel]?.sender.isFree != false { endTimes[channel] = nil }
        guard let time = deletionTime(of: channel), deletionTimes.updateValue(time, forKey: channel) != time else {
            return
        }
        deletions.append(TimeLine.Entry(item: channel, time: time))
        if deletions.hasDoubled { deletions.keep { deletionTimes[$0.item] == $0.time } }
    }

    /// A channel that has had events of its own since is left to `Retention`.
    func deleteDue() {
        while let time = deletions.first?.time, let channel = deletions.takeDue(now.wall) {
            guard deletionTimes[channel] == time else { continue }
            deletionTimes[channel] = nil
            guard deletionTime(of: channel) ?? .distantFuture <= now.wall else { continue }
            context.outbox.emit(.channelOver(channel))
            deletionTimes[channel] = now.wall + Self.deletionRetryMilliseconds
            deletions.append(TimeLine.Entry(item: channel, time: now.wall + Self.deletionRetryMilliseconds))
        }
    }

    private func deletionTime(of channel: Key) -> WallTime? {
        guard let entry = keys.channels[channel], entry.sender.endedAt > 0, entry.state == .live, !entry.isPermanent,
            let delay = context.settings.endedChannelMilliseconds[entry.app], keys.states[channel] == nil,
            context.shards.serves(context.shards.shard(of: channel))
        else { return nil }
        return WallTime(milliseconds: entry.sender.endedAt) + delay
    }
}
