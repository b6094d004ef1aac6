import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// The channels that Carillon creates for topic starts: one for each instance, and a second without alerts once a
/// muted device needs it. They are subscribers of their activity, beside the update tokens, so one event reaches all.
///
/// A channel's row in the activity's shard is committed before the coordinator is asked, and deleted only after it is
/// gone. So no failover leaves a channel behind.
final class ActivityChannels {
    private final class Binding {
        let key: Key
        let shard: UInt16
        var row: ActivityChannelRow
        /// When the coordinator was last asked.
        var askedAt: BootTime?
        var isRefused: Bool = false
        /// Whether it was made for a start that is not due yet. It gets no broadcasts until then.
        var isAhead: Bool = false

        init(key: Key, shard: UInt16, row: ActivityChannelRow) {
            self.key = key
            self.shard = shard
            self.row = row
        }
    }

    /// How long a start waits for its channel before it uses tokens, in milliseconds.
    private static let waitMilliseconds: Int64 = 10_000
    /// How long APNs stores a channel's last broadcast, such as the end, for offline phones.
    private static let storedMilliseconds: Int64 = 8 * 3_600_000
    private static let retryMilliseconds: Int64 = 60_000

    private var bindings: [Key: Binding] = [:]
    /// The channels of each activity, in all its instances. One that APNs has not created is no subscriber.
    private var linked: [KeyState: [Binding]] = [:]
    /// When each channel is due to be deleted.
    private var deletions = TimeLine<WallTime, Binding>()

    private let context: OwnerContext
    private let keys: KeyStore
    private let settler: Settler

    init(context: OwnerContext, keys: KeyStore, settler: Settler) {
        self.context = context
        self.keys = keys
        self.settler = settler
    }

    private var now: Moment { context.now }
    /// How long a channel is kept after its activity has ended.
    private var keepMilliseconds: Int64 { min(Self.storedMilliseconds, context.settings.activityKeepMilliseconds) }

    var rows: [(shard: UInt16, key: Key, row: ActivityChannelRow)] {
        bindings.values.map { ($0.shard, $0.key, $0.row) }
    }

    /// Whether an imported link of this channel to `instance` would add nothing. A channel that outlives its forgotten
    /// activity is linked again, because the restored cards still follow it.
    func isLinked(_ channel: Key, to instance: UInt32) -> Bool {
        bindings[channel].map { $0.row.instance != 0 || instance == 0 } ?? false
    }

    /// The names of the channels that the newest instance has asked for.
    func names(of keyState: KeyState) -> [Key] { current(of: keyState).map(\.key) }

    func activity(of channel: Key) -> KeyState? { bindings[channel].flatMap(keyState) }

    /// Asks the coordinator to create the channel for the instance of a due start, if need be. Returns true while the
    /// start should wait for it, and false once the channel exists, cannot be had or is taking too long.
    func awaitsChannel(for request: StartRequest, _ need: ChannelNeed, isMuted: Bool = false) -> Bool {
        beginUse(of: request.keyState)
        guard let binding = binding(for: request, need, isMuted: isMuted) else { return false }
        let state: ChannelState? = keys.channels[binding.key]?.state
        guard state != .live, state != .replacing else { return false }
        let since: WallTime = max(
            binding.row.createdAt, request.storedEvent.record.notBeforeMilliseconds ?? .distantPast)
        let mayCome: Bool = !binding.isRefused && (state == nil || state == .intended)
        let isOver: Bool = !mayCome || !now.isWithin(Self.waitMilliseconds, ofStored: since)
        let lack: NoChannel? = state == nil ? shortage(for: request, need) : nil
        if lack != nil || isOver {
            let reason: NoChannel = lack ?? .unavailable
            if !isMuted { request.plan.noChannel = request.plan.noChannel ?? reason }
            return false
        }
        ask(for: binding, request, need)
        return true
    }

    /// Asks for the channel of a start that is due soon. Returns whether it exists.
    func prepare(for request: StartRequest, _ need: ChannelNeed, isMuted: Bool) -> Bool {
        guard let binding = binding(for: request, need, isMuted: isMuted) else { return false }
        if keys.channels[binding.key]?.state == .live { return true }
        if !binding.isRefused, shortage(for: request, need) == nil { ask(for: binding, request, need) }
        return false
    }

    func isPrepared(_ keyState: KeyState) -> Bool {
        !bindings.isEmpty && current(of: keyState).contains(where: \.isAhead)
    }

    /// Deletes the channels that were made for a start which will not be sent soon after all.
    func releasePrepared(of keyState: KeyState) {
        for binding in current(of: keyState) where binding.isAhead {
            binding.row.instance = 0
            // Its creation may still be on its way to the coordinator.
            delete(binding, at: now.wall + Self.retryMilliseconds)
        }
    }

    private func beginUse(of keyState: KeyState) {
        for binding in current(of: keyState) where binding.isAhead {
            binding.isAhead = false
            binding.isRefused = false
            binding.askedAt = nil
            binding.row.createdAt = now.wall
            write(binding)
            subscribe(binding, repeats: false)
        }
    }

    private func binding(for request: StartRequest, _ need: ChannelNeed, isMuted: Bool) -> Binding? {
        if let known = current(of: request.keyState).first(where: { $0.key.isOfMutedChannel == isMuted }) {
            return known
        }
        guard let binding = bind(request.plan, isMuted: isMuted) else { return nil }
        binding.isAhead = !need.isDue && !request.plan.mayHaveCards
        // A released channel may not have been deleted yet.
        if keys.channels[binding.key] != nil { subscribe(binding, repeats: false) }
        return binding
    }

    /// Every node knows all channels, and so what the coordinator would refuse.
    private func shortage(for request: StartRequest, _ need: ChannelNeed) -> NoChannel? {
        let limits: [(count: Int, most: Int)] = [
            (keys.channelCounts[request.keyState.key.app] ?? 0, context.settings.channelsPerAppMax),
            (keys.channels.countsByProducer[request.storedEvent.record.producer], request.channelsMax),
        ]
        if limits.contains(where: { $0.count >= $0.most }) { return .limit }
        return limits.contains { $0.count >= share(of: $0.most, request, need) } ? .reserved : nil
    }

    private func share(of limit: Int, _ request: StartRequest, _ need: ChannelNeed) -> Int {
        need.share(of: limit, reserving: context.settings.appsReservingChannels.contains(request.keyState.account.app))
    }

    private func ask(for binding: Binding, _ request: StartRequest, _ need: ChannelNeed) {
        guard binding.askedAt.map({ now.boot - $0 >= 1_000 }) ?? true else { return }
        binding.askedAt = now.boot
        let producer = ChannelProducer(
            name: request.storedEvent.record.producer, channelsMax: share(of: request.channelsMax, request, need),
            rank: need.rank)
        context.buffer.afterWrites(binding.shard, .channelWanted(binding.key, request.targets.channelStorage, producer))
    }

    /// Updates an activity's subscribers after its channel has changed in the channel catalog. `isRevised` means that
    /// APNs may not have taken the last broadcast, which is then repeated.
    func channelChanged(_ key: Key, isRevised: Bool) {
        guard let binding = bindings[key] else { return }
        binding.isRefused = keys.channels[key] == nil
        subscribe(binding, repeats: isRevised)
    }

    /// Broadcasts the newest state again, without its alert.
    func repeatState(of keyState: KeyState, isDemoted: Bool) {
        let former: [ChannelSubscriber] = keyState.channels(of: keyState.instance)
        for binding in current(of: keyState) { subscribe(binding, repeats: true) }
        guard isDemoted, let state = keyState.current else { return }
        for channel in keyState.channels(of: keyState.instance) where !former.contains(where: { $0 === channel }) {
            channel.demotedEvent = state.originalSequence
        }
    }

    /// Stores the end that is still to be repeated on the channels of a former instance; nil deletes it.
    func store(_ end: ActivityChannelRow.End?, of keyState: KeyState, instance: UInt32) {
        let own: [Binding] = keyState.channels(of: instance).compactMap { bindings[$0.key] }
        guard let binding = own.first(where: { $0.row.end != nil }) ?? own.first,
            binding.row.end != end
        else { return }
        binding.row.end = end
        write(binding)
    }

    /// Whether a channel that appeared after the end's release has yet to get it. If the next instance began now, it
    /// would replace the end.
    func needsEnd(of plan: StartPlan) -> Bool {
        guard let end = plan.keyState.newest, end.isEnd, end.isReleased, !end.isExpired(now: now),
            now.isWithin(Self.retryMilliseconds, ofStored: end.record.acceptedAtMilliseconds)
        else { return false }
        return plan.keyState.channels(of: plan.instance).contains { !end.counts($0) && $0.lacks(end) }
    }

    /// Schedules the deletion of the latest instance's channels, or brings it forward.
    func noteEnd(of keyState: KeyState, at endsAt: WallTime) {
        let time: WallTime = max(now.wall, endsAt) + keepMilliseconds
        for binding in current(of: keyState) where time < binding.row.deleteAt ?? .distantFuture {
            delete(binding, at: time)
        }
    }

    func forget(_ keyState: KeyState) {
        guard !linked.isEmpty else { return }
        for binding in linked.removeValue(forKey: keyState) ?? [] where binding.row.instance != 0 {
            // A later activity of the same name must not take the channel for its own.
            binding.row.instance = 0
            binding.row.end = nil
            let time: WallTime = binding.row.deleteAt ?? now.wall + Self.retryMilliseconds
            delete(binding, at: min(time, now.wall + keepMilliseconds))
        }
    }

    func deleteDue() {
        while let binding = deletions.takeDue(now.wall) {
            guard bindings[binding.key] === binding else { continue }
            // A channel that was made permanent outlives its activity.
            guard keys.channels[binding.key]?.isPermanent == false else {
                bindings[binding.key] = nil
                context.buffer.write(binding.shard, .activityChannel, Array(binding.key.nameBytes), nil)
                continue
            }
            if !mayAwaitPausedEnd(binding) { context.buffer.afterWrites(binding.shard, .channelUnwanted(binding.key)) }
            deletions.append(TimeLine.Entry(item: binding, time: now.wall + Self.retryMilliseconds))
        }
    }

    /// Restores a channel from its row, and subscribes it to its activity. Call it before `KeyRecovery.resume`.
    func load(_ row: ActivityChannelRow, of key: Key, in shard: UInt16, isAhead: Bool = false) {
        let binding = Binding(key: key, shard: shard, row: row)
        binding.isAhead = isAhead
        bindings[key] = binding
        let keyState = keyState(of: binding)
        if let keyState {
            keyState.restore(channels: subscribers(of: binding, keyState))
            link(binding, to: keyState)
        }
        guard row.deleteAt != nil || row.instance != keyState?.instance else { return }
        let time = row.deleteAt ?? now.wall + keepMilliseconds
        deletions.append(TimeLine.Entry(item: binding, time: time))
    }

    /// Drops the channels of shards that have moved away.
    func unloadMoved() {
        bindings = bindings.filter { context.shards.owns($0.value.shard) }
        linked = linked.filter { $0.key.isUsed }
        deletions.keep { context.shards.owns($0.item.shard) }
    }

    private func current(of keyState: KeyState) -> [Binding] {
        linked[keyState]?.filter { $0.row.instance == keyState.instance } ?? []
    }

    /// Also drops the deleted channels of former instances, so that a name which is used daily collects none.
    private func link(_ binding: Binding, to keyState: KeyState) {
        linked[keyState, default: []].removeAll { $0.row.instance != keyState.instance && bindings[$0.key] !== $0 }
        linked[keyState, default: []].append(binding)
    }

    private func keyState(of binding: Binding) -> KeyState? {
        binding.row.instance == 0 ? nil : keys.keyState(stored: binding.row.activity, in: binding.shard)
    }

    private func bind(_ plan: StartPlan, isMuted: Bool) -> Binding? {
        let keyState = plan.keyState
        let activity = plan.keyState.key
        var label = activity.name
        while label.utf8.count > 160 { label.unicodeScalars.removeLast() }
        let id =
            String(SipHash.hash(activity.nameBytes, seed: (plan.id, 0)), radix: 16) + (isMuted ? Key.mutedSuffix : "")
        guard let key = Key(app: activity.app, kind: .channel, name: "auto/\(label)/\(id)") else { return nil }
        let row = ActivityChannelRow(
            activity: keyState.rowKey, instance: plan.instance, createdAt: now.wall)
        let binding = Binding(key: key, shard: keyState.shard, row: row)
        bindings[key] = binding
        link(binding, to: keyState)
        write(binding)
        if let end = keyState.newest, end.isEnd { noteEnd(of: keyState, at: end.dueAtMilliseconds) }
        return binding
    }

    private func delete(_ binding: Binding, at time: WallTime) {
        guard bindings[binding.key] === binding else { return }
        if time < binding.row.deleteAt ?? .distantFuture { deletions.append(TimeLine.Entry(item: binding, time: time)) }
        binding.row.deleteAt = time
        if deletions.hasDoubled { deletions.keep { bindings[$0.item.key] === $0.item } }
        write(binding)
    }

    private func write(_ binding: Binding) {
        context.buffer.write(binding.shard, .activityChannel, Array(binding.key.nameBytes), binding.row.bytes)
    }

    private func subscribers(of binding: Binding, _ keyState: KeyState) -> [Subscriber] {
        guard !binding.isAhead else { return [] }
        let account = keys.channels.account(of: binding.key, app: keyState.account.app)
        return keys.channels.destinations(of: binding.key, app: account.app).map {
            ChannelSubscriber(
                $0, key: binding.key, account: account, instance: binding.row.instance, since: keyState.offerCount)
        }
    }

    /// Makes the activity's subscribers match the channel's entry in the catalog. With `repeats`, the state is
    /// broadcast again.
    private func subscribe(_ binding: Binding, repeats: Bool) {
        guard let keyState = keyState(of: binding) else { return }
        keyState.setChannels(subscribers(of: binding, keyState), of: binding.key, repeats: repeats, now: now)
        settler.review(keyState)
    }

    /// Whether a pause has delayed the channel's end, which then gets its full time after the resume.
    private func mayAwaitPausedEnd(_ binding: Binding) -> Bool {
        guard let app = keyState(of: binding)?.account.app,
            let time = context.pauses.excusesLatenessUntil(app, now: now.wall)
        else { return false }
        return now.wall < time + keepMilliseconds
    }

    func storesNothing(_ channel: ChannelSubscriber, of keyState: KeyState) -> Bool {
        keys.channels.storesNothing(channel, of: keyState)
    }
}
