import CarillonActivityTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Broadcasts states again without their alerts, when `BroadcastSchedule` says so.
///
/// An update takes its key's next turn, which keeps it in order with newer ones. An end goes straight to the lanes of
/// its instance's channels, since nothing follows it there. So it neither delays nor reaches the next instance.
final class BroadcastRepeater {
    /// The repeats of one instance, which can outlast its `StartPlan`.
    final class Repeats {
        fileprivate let keyState: KeyState
        fileprivate let instance: UInt32
        fileprivate var schedule = BroadcastSchedule()
        /// When the channels last got a broadcast.
        fileprivate var broadcastAt: BootTime = .distantPast
        /// The instance's end, once the next instance has begun.
        fileprivate var end: EventRecord?
        /// The start whose true stale date the channels lack, while the instance has had no update.
        fileprivate var postdatedStart: StoredEvent?

        fileprivate init(_ keyState: KeyState, instance: UInt32) {
            self.keyState = keyState
            self.instance = instance
        }
    }

    private static let retryMilliseconds: Int64 = 500
    private static let repeatsPerTurn: Int = 512
    /// How long after a former owner sent a start it may still have been on its way to APNs.
    private static let inFlightMilliseconds: Int64 = 60_000

    /// By `BroadcastSchedule.dueAt`. An entry whose time has changed is skipped.
    private var timers = TimeLine<BootTime, Repeats>()
    /// The channels whose lanes have the repeat of an end.
    private var inLanes: [Destination: Repeats] = [:]
    private let context: OwnerContext
    private let channels: ActivityChannels
    private let scheduler: SendScheduler

    init(context: OwnerContext, channels: ActivityChannels, scheduler: SendScheduler) {
        self.context = context
        self.channels = channels
        self.scheduler = scheduler
    }

    private var now: BootTime { context.now.boot }

    /// When `repeatDue` next has work; `.distantFuture` if it has none.
    var deadline: BootTime { timers.first.map { max($0.time, now + 1) } ?? .distantFuture }

    /// Notes a start on a channel that APNs has accepted, or may have.
    func noteStart(_ start: StartPlan.Attempt, in plan: StartPlan, expiresAt: WallTime, isLate: Bool) {
        let current: StoredEvent? = plan.keyState.current
        let wasBroadcast: Bool = current?.isReleased == true && current?.isStart == false
        let carriesCurrent: Bool = current?.originalSequence == start.state && !start.isPostdated
        var lacksBroadcast: Bool = wasBroadcast && !carriesCurrent
        if start.isPostdated, current?.isStart == true {
            let repeats: Repeats = repeats(of: plan)
            if repeats.schedule.dueAt == nil { repeats.postdatedStart = sharedStart(in: plan) }
            lacksBroadcast = repeats.postdatedStart != nil
        }
        change(repeats(of: plan)) {
            $0.noteStart(
                expiresAt: context.now.bootTime(of: expiresAt), isOutdated: lacksBroadcast || !plan.isCurrent,
                isLate: isLate,
                now: now)
        }
    }

    /// The latest start on the instance's channels; nil if their states differ, since one broadcast reaches all cards.
    private func sharedStart(in plan: StartPlan) -> StoredEvent? {
        let starts: [StoredEvent] = plan.someRequests(64).filter { $0.wantsChannel && !$0.isCancelled }
            .map(\.storedEvent).filter { $0.isDue(now: context.now) }
        let states = Set<[UInt8]?>(
            starts.map { RawObject(RawObject(Array($0.record.payload))?["aps"] ?? [])?["content-state"] })
        return states.count == 1 ? starts.max { $0.originalSequence < $1.originalSequence } : nil
    }

    /// Notes the first release of the instance's newest state.
    func noteBroadcast(in plan: StartPlan, isEnd: Bool) {
        guard let repeats = plan.repeats else { return }
        repeats.broadcastAt = now
        change(repeats) { $0.noteBroadcast(isEnd: isEnd, now: now) }
    }

    /// Keeps the end of an instance for further repeats. Call it just before the next instance replaces that end.
    func keepEnd(of plan: StartPlan) {
        guard let end = plan.keyState.newest, end.isEnd, !end.isRetired, !plan.keyState.subscribers.channels.isEmpty
        else { return }
        let repeats: Repeats = repeats(of: plan)
        repeats.end = end.record
        // APNs may yet accept the starts in flight, and the end is stored only now.
        if let time = plan.attempts.all.compactMap(\.value.channelStartExpiresAt).max() {
            change(repeats) { $0.noteStart(expiresAt: context.now.bootTime(of: time), isOutdated: true, now: now) }
        }
        if !end.isReleased { change(repeats) { $0.noteBroadcast(isEnd: true, now: now) } }
        guard repeats.schedule.dueAt != nil else { return }
        let until: WallTime = context.now.wallTime(of: max(repeats.schedule.startsExpireAt, now))
        channels.store(ActivityChannelRow.End(end.record, until: until), of: plan.keyState, instance: plan.instance)
    }

    /// Continues the repeats of a loaded instance. Nothing says which of them the former owner has made.
    func resume(_ plan: StartPlan) {
        guard plan.ledger.totals.contains(where: { $0.status.marks.contains(.onChannel) }) else { return }
        let (sentAt, expiresAt): (WallTime, WallTime) = lastStart(in: plan)
        let wasBroadcast: (StoredEvent?) -> Bool = { [context] event in
            guard let event, !event.isStart else { return false }
            let mayMeetStoredStart: Bool = event.isEnd && context.now.wall < expiresAt + 600_000
            return mayMeetStoredStart || event.record.acceptedAtMilliseconds <= sentAt + Self.inFlightMilliseconds
        }
        let isOutdated: Bool = wasBroadcast(plan.keyState.protected) || wasBroadcast(plan.keyState.newest)
        change(repeats(of: plan)) {
            $0.noteStart(expiresAt: context.now.bootTime(of: expiresAt), isOutdated: isOutdated, now: now)
        }
    }

    /// Continues the repeats of an end that `keepEnd` has stored.
    func resume(_ end: ActivityChannelRow.End, of keyState: KeyState, instance: UInt32) {
        let repeats = Repeats(keyState, instance: instance)
        repeats.end = end.record
        change(repeats) { $0.noteStart(expiresAt: context.now.bootTime(of: end.until), isOutdated: true, now: now) }
    }

    func repeatDue() {
        for _ in 0..<Self.repeatsPerTurn {
            guard let time = timers.first?.time, let repeats = timers.takeDue(now) else { return }
            guard repeats.schedule.dueAt == time, repeats.keyState.isUsed else { continue }
            let readyAt: BootTime = max(
                budgetAllows(repeats), mustWait(repeats) ? now + Self.retryMilliseconds : .distantPast)
            if readyAt > now {
                change(repeats) { $0.postpone(to: readyAt) }
            } else {
                send(repeats)
            }
        }
    }

    /// Applies a lane's report about a repeat. A lane gives back an item that has waited too long, as in an outage.
    func settle(_ report: LaneReport) {
        guard report.isFinal, report.outcome != .superseded,
            let repeats = inLanes.removeValue(forKey: report.destination)
        else { return }
        if [.stale, .overloaded, .unknown].contains(report.outcome) {
            change(repeats) { $0.retry(at: now + Self.retryMilliseconds) }
        }
        let keyState: KeyState = repeats.keyState
        let isLast: Bool = keyState.channels(of: repeats.instance).allSatisfy { inLanes[$0.destination] == nil }
        if isLast, repeats.schedule.dueAt == nil, context.shards.releases(keyState.shard) { finish(repeats) }
    }

    func dropUnserved() { inLanes = inLanes.filter(\.value.keyState.isUsed) }

    /// When the channels' budget has gained a broadcast since their last one.
    private func budgetAllows(_ repeats: Repeats) -> BootTime {
        guard let account = repeats.keyState.channels(of: repeats.instance).first?.account,
            let budget = scheduler.admission.allowance(of: 0, account, now: context.now)?.budget
        else { return .distantPast }
        return repeats.broadcastAt + 1_000_000 / Int64(budget.refillMillitokensPerSecond)
    }

    /// Whether the first broadcast is still to come or in flight. A repeat could replace it, and lose its alert.
    private func mustWait(_ repeats: Repeats) -> Bool {
        let keyState: KeyState = repeats.keyState
        let isHeld: Bool =
            context.isAppPaused(keyState) && (repeats.end ?? keyState.current?.record)?.isAdminEnd != true
        let awaitsRelease: Bool = keyState.protected.map { !$0.isReleased && !$0.isStart } ?? false
        return !context.shards.releases(keyState.shard) || awaitsRelease || isHeld
            || keyState.channels(of: repeats.instance).contains(where: \.isBusy)
    }

    private func send(_ repeats: Repeats) {
        let keyState: KeyState = repeats.keyState
        let own: [ChannelSubscriber] = keyState.channels(of: repeats.instance)
        if let start = repeats.postdatedStart, keyState.instance == repeats.instance,
            let item = StaleDateSender.item(following: start, of: keyState, in: context)
        {
            return sendStaleDate(item, to: own, repeats)
        }
        let current: StoredEvent? = keyState.current.flatMap { $0.isReleased && !$0.isRetired ? $0 : nil }
        guard let state = repeats.end ?? current?.record, state.instance == repeats.instance, state.event != .start,
            state.expiresAtMilliseconds ?? .distantFuture > context.now.wall, !own.isEmpty
        else { return finish(repeats) }
        if state.event == .end {
            for channel in own {
                inLanes[channel.destination] = repeats
                offer(state, to: channel, of: keyState)
            }
        } else {
            channels.repeatState(of: keyState, isDemoted: !repeats.schedule.servesFanOut)
        }
        if state.event == .end || repeats.schedule.servesFanOut { scheduler.countResend(of: state, keyState) }
        change(repeats) { $0.noteRepeat(isEnd: state.event == .end, now: now) }
        repeats.broadcastAt = now
    }

    private func sendStaleDate(_ update: PushItem, to channels: [ChannelSubscriber], _ repeats: Repeats) {
        for channel in channels {
            var item: PushItem = update
            if self.channels.storesNothing(channel, of: repeats.keyState) { item.expirationSeconds = 0 }
            inLanes[channel.destination] = repeats
            context.buffer.afterWrites(repeats.keyState.shard, .offer(item, [channel.destination]))
        }
        change(repeats) { $0.noteRepeat(isEnd: false, now: now) }
        repeats.broadcastAt = now
    }

    private func offer(_ end: EventRecord, to channel: ChannelSubscriber, of keyState: KeyState) {
        var item = PushItem(
            StoredEvent(loaded: end, keyHandle: keyState.keyHandles.current), of: keyState, payload: Array(end.payload),
            layout: end.layout, timestamp: max(end.timestampSeconds, context.now.wallSeconds),
            storedSeconds: context.settings.storedSeconds)
        item.offer = Offer(subject: .reminder)
        item.quiet = true
        item.passesPause = end.isAdminEnd
        if channels.storesNothing(channel, of: keyState) { item.expirationSeconds = 0 }
        context.buffer.afterWrites(keyState.shard, .offer(item, [channel.destination]))
    }

    private func finish(_ repeats: Repeats) {
        repeats.schedule.stop()
        if repeats.end != nil { channels.store(nil, of: repeats.keyState, instance: repeats.instance) }
    }

    private func repeats(of plan: StartPlan) -> Repeats {
        let repeats: Repeats = plan.repeats ?? Repeats(plan.keyState, instance: plan.instance)
        plan.repeats = repeats
        return repeats
    }

    private func change(_ repeats: Repeats, _ body: (inout BroadcastSchedule) -> Void) {
        let before: BootTime? = repeats.schedule.dueAt
        body(&repeats.schedule)
        guard let time = repeats.schedule.dueAt, time != before else { return }
        timers.append(TimeLine.Entry(item: repeats, time: time))
    }

    /// When the instance's last start on a channel was sent, and when the last expires.
    private func lastStart(in plan: StartPlan) -> (sentAt: WallTime, expiresAt: WallTime) {
        let own = Int64(plan.anchor?.storedEvent.record.lifecycle?.startExpirationSeconds ?? 0)
        let stored: Int64 = 1_000 * (own > 0 ? own : context.settings.storedSeconds)
        var sentAt: WallTime = .zero
        var expiresAt: WallTime = .zero
        for ordinal in plan.ledger.indices where plan.ledger.status(at: ordinal).marks.contains(.onChannel) {
            let since: WallTime = plan.ledger.status(at: ordinal).since
            let card: Card? = plan.ledger.card(at: ordinal)
            sentAt = max(sentAt, since, card?.sentAt ?? .zero)
            expiresAt = max(expiresAt, card?.expiresAt ?? since + stored)
        }
        return (sentAt, expiresAt)
    }
}
