import CarillonActivityTypes
import CarillonCards
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// Plans what a call's `RunOptions` ask for.
extension PutPlanner {
    private static let startAheadMillisecondsMax: Int64 = 366 * 24 * 3_600_000
    /// How long an end usually takes to reach an online phone, which reports its card as running until then.
    private static let endArrivalMilliseconds: Int64 = 1_000
    /// A paced update leaves this long before the cards turn stale.
    private static let staleMarginMilliseconds: Int64 = 5_000

    // MARK: start_at_ms

    func timing(of plan: PutPlan) -> StartTiming {
        let asked: WallTime? = call.options.startAtMilliseconds.map(WallTime.init(milliseconds:))
        let isNewRun: Bool = plan.result == .opened
        let remembered: WallTime? = isNewRun ? plan.memory.startAt : rules.memory.startAt
        let hasTime: Bool = asked != nil || remembered != nil
        let stage: StartTiming.Stage? = hasTime && !isNewRun ? keyState.map(splits.stageOfStarts) : nil
        return StartTiming(asked: asked, remembered: remembered, stage: stage ?? .unplanned, now: now)
    }

    func planStartTime(in plan: inout PutPlan) throws(PutRefusal) {
        guard let asked = call.options.startAtMilliseconds else { return }
        guard WallTime(milliseconds: asked) - now <= Self.startAheadMillisecondsMax else {
            let detail: String = "`start_at_ms` is more than a year ahead; expected milliseconds since 1970"
            throw PutRefusal(Fault(.badField, detail, at: "start_at_ms"), nil)
        }
        let timing: StartTiming = timing(of: plan)
        if timing.movedTo != nil, let keyState,
            let fault = cards.schedules.refusal(toMoveStartsOf: keyState, by: input.event.producer)
        {
            throw PutRefusal(fault, nil)
        }
        if timing.isTooLate { plan.omission = .laterStart }
        if plan.result == .unchanged, timing.remembered != plan.memory.startAt { plan.result = .updated }
        plan.movedStart = timing.movedTo
        plan.memory.startAt = timing.remembered
    }

    /// Lets the call's alert come back, if a later one has taken its place in starts that are still scheduled.
    func recallReplacedAlert(in memory: inout RunMemory) {
        guard memory.startAt != nil, call.alertID == 0, memory.alertIDs.isEmpty,
            keyState.map(cards.hasScheduledStart) == true,
            case let alerts = memory.record(newestDueAt: now).recentAlerts.map(\.alert),
            let place = alerts.lastIndex(of: call.alert), place < alerts.count - 1
        else { return }
        for _ in alerts[place...] { memory.forgetLastAlert() }
    }

    // MARK: min_interval_s

    /// The pace is no slower than the refreshes, so that it never lets a card turn stale.
    var endOfPace: WallTime? {
        guard call.options.minIntervalSeconds > 0, rules.phase == .open(isShown: true) else { return nil }
        let own: LifecycleOptions = input.event.lifecycle
        let defaults: LifecycleOptions? = context.settings.lifecycles[input.event.app]
        let longest: Int64 = PutRules.refreshMilliseconds(
            staleAfterSeconds: own.staleAfterSeconds ?? defaults?.staleAfterSeconds,
            idleSeconds: own.endAfterIdleSeconds ?? defaults?.endAfterIdleSeconds)
        let interval: Int64 = min(longest, Int64(call.options.minIntervalSeconds) * 1_000)
        guard let keyState, let end = keyState.endOfPace(interval: interval, now: now) else { return nil }
        let latest: WallTime = cards.staleTime(of: keyState).map { $0 - Self.staleMarginMilliseconds } ?? end
        return latest > now ? min(end, latest) : nil
    }

    // MARK: channel

    func planChannel(in plan: inout PutPlan) throws(PutRefusal) {
        if !call.options.channel.isEmpty { plan.memory.channel = call.options.channel }
        guard !plan.memory.channel.isEmpty else {
            if plan.omission == nil, hasNamesakeChannel { plan.omission = .namesakeChannel }
            return
        }
        guard let channel = input.event.key.channel(named: plan.memory.channel) else { return }
        let sender: ChannelSender? = events.keys.channels[channel]?.sender
        let isLinked: Bool = (plan.result != .opened || plan.keepsCards) && rules.memory.channel == plan.memory.channel
        // After an import, the channel may be missing or have another sender. A call that names it must hear that.
        let isInOrder: Bool = sender?.isOther(than: input.event.key.ownNameBytes) == false
        if isLinked, isInOrder || call.options.channel.isEmpty { return }
        if channel.isOfAutomaticChannel {
            let detail: String = "an automatic channel belongs to its own activity; create a channel to name"
            throw PutRefusal(Fault(.badField, detail, at: "channel"), nil)
        }
        if let fault = context.refusal(ofChannel: plan.memory.channel, app: input.event.app, for: input.event.producer)
        {
            throw PutRefusal(fault, nil)
        }
        plan.newChannel = channel
        plan.needsChannel = !call.options.channel.isEmpty
        if [.unchanged, .refreshed].contains(plan.result) { plan.result = .updated }
    }

    /// The automatic end has spared the run's channel, which is still owed the backend's own. That takes an instance.
    func planEndOfChannel(in plan: inout PutPlan) {
        guard !plan.memory.channel.isEmpty, let channel = input.event.key.channel(named: plan.memory.channel),
            let entry = events.keys.channels[channel], entry.takesEvents,
            !entry.sender.isOther(than: input.event.key.ownNameBytes)
        else { return }
        var end: PublishInput = makeEvent(remembering: &plan.memory)
        if let full = TimelinePayload(entry: end.payload, newest: keyState?.newest?.record.payloadCopy, kind: .device) {
            end.payload = full.bytes
            end.layout = full.layout
        }
        end.begins = true
        plan.event = end
        plan.newChannel = channel
    }

    /// The `StartAudience.channelCardsSince` of a start that the call adds.
    func channelCardsSince(in plan: PutPlan) -> WallTime? {
        guard !call.options.channel.isEmpty || !plan.memory.channel.isEmpty else { return nil }
        guard let keyState, let newest = keyState.newest else { return .zero }
        guard plan.result == .opened else {
            return cards.channelCardsSince(of: keyState) ?? (keyState.instance > 1 ? rules.memory.grownAt : .zero)
        }
        // The previous run's channel has not got such an end, so its cards still run.
        if newest.isUnaskedIdleEnd, !rules.memory.channel.isEmpty { return .zero }
        return (newest.isEnd ? newest.record.dueAtMilliseconds : now) + Self.endArrivalMilliseconds
    }

    private var hasNamesakeChannel: Bool {
        guard !events.keys.channels.entries.isEmpty else { return false }
        let key: Key = input.event.key
        let namesake: Key? = Key(appBytes: key.appBytes, kind: .channel, nameBytes: key.ownNameBytes)
        return namesake.flatMap { events.keys.channels[$0] } != nil
    }
}
