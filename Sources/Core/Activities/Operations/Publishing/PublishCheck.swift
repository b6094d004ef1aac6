import CarillonActivityTypes
import CarillonCards
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// Decides whether an event is refused, and otherwise which instance takes it.
final class PublishCheck {
    private let context: OwnerContext
    private let keys: KeyStore
    private let cards: CardLayer
    private let splits: SplitActivities
    private let timelines: TimelineCheck

    init(context: OwnerContext, keys: KeyStore, cards: CardLayer, splits: SplitActivities) {
        self.splits = splits
        self.context = context
        self.keys = keys
        self.cards = cards
        timelines = TimelineCheck(context: context, cards: cards)
    }

    private var now: Moment { context.now }

    /// Checks an event, completes it with its lifecycle settings and an end's state, and returns its instance.
    func admit(_ event: inout PublishInput, _ key: Key, _ keyState: KeyState?) -> Result<UInt32, Fault> {
        if event.isAdminEnd, context.pauses.isPaused(event.app) {
            return .failure(Fault(.badField, "this ID marks an admin's end; use another", at: "id"))
        }
        if let channel = keyState?.namedChannel,
            let fault = context.refusal(ofChannel: channel, app: event.app, for: event.producer)
        {
            return .failure(fault)
        }
        let result: Result<UInt32, Fault> = checkWithTimeline(event, key, keyState).flatMap {
            applyLifecycle(to: &event, keyState, instance: $0)
        }
        if event.event == .end, let keyState, case .success(keyState.instance) = result {
            keyState.addShownState(to: &event, now: now)
        }
        return result
    }

    /// Checks a start that is to follow an admitted update in the same turn, and applies its lifecycle settings to it.
    func admit(following start: inout PublishInput, _ keyState: KeyState?, instance: UInt32) -> Fault? {
        if let fault = cards.limitFault(for: start, keyState) { return fault }
        if let keyState, instance == keyState.instance, let targets = start.targets,
            let fault = cards.roomFault(for: targets, in: keyState)
        {
            return fault
        }
        guard case .failure(let fault) = applyLifecycle(to: &start, keyState, instance: instance) else { return nil }
        return fault
    }

    private func applyLifecycle(to event: inout PublishInput, _ keyState: KeyState?, instance: UInt32)
        -> Result<UInt32, Fault>
    {
        let defaults: LifecycleOptions? = context.settings.lifecycles[event.app]
        // A scheduled start that only adds devices cannot cancel the automatic end, so give it the activity's idle
        // time, by which it postpones that end.
        if event.audience != nil, event.waits(now), !event.replaces, let keyState, !keyState.hasBuiltInIdleTime,
            let idle = keyState.newest?.record.idleSeconds, event.lifecycle.endAfterIdleSeconds == nil,
            !hasChosenIdleTime(app: event.app, defaults: defaults)
        {
            event.lifecycle.endAfterIdleSeconds = Int32(clamping: idle)
        }
        guard defaults != nil || !event.lifecycle.isEmpty else { return .success(instance) }
        if event.lifecycle.isStaleFromEvent, event.waits(now) {
            event.audience?.isStaleFromEvent = true
        }
        let policy = LifecyclePolicy(
            defaults: defaults ?? LifecycleOptions(), idle: IdlePolicy(for: event, context: context), now: now.wall,
            nextEntry: timelines.nextEntry(after: event, keyState, instance: instance))
        return policy.apply(to: event).map { dated in
            event = dated
            return instance
        }
    }

    /// Whether the app's settings name an idle time, other than the built-in one.
    private func hasChosenIdleTime(app: UInt16, defaults: LifecycleOptions?) -> Bool {
        guard let seconds = defaults?.endAfterIdleSeconds, seconds != 0 else { return false }
        return !context.settings.appsWithBuiltInIdleTime.contains(app)
    }

    /// Inlining it into `admit` would copy the event.
    @inline(never)
    private func checkWithTimeline(_ event: PublishInput, _ key: Key, _ keyState: KeyState?) -> Result<UInt32, Fault> {
        check(event, key, keyState).flatMap { instance in
            timelines.fault(of: event, keyState, instance: instance).map { .failure($0) } ?? .success(instance)
        }
    }
    /// Why an event is refused, or which instance takes it.
    func check(_ event: PublishInput, _ key: Key, _ keyState: KeyState?) -> Result<UInt32, Fault> {
        guard (1...EventRecordFields.nameBytesMax).contains(event.eventID.count),
            event.producer.count <= EventRecordFields.nameBytesMax,
            event.payload.count <= EventRecordFields.payloadBytesMax
        else { return .failure(Fault(.badField, "event ID, producer or payload is too long")) }
        guard !context.buffer.storeIsFailing else { return .failure(Fault(.notStored, "disk writes are failing")) }
        let shard = keyState.map { $0.shard } ?? context.shards.shard(of: key)
        guard context.shards.serves(shard), keyState?.isLeavingWithAlert != true else {
            return .failure(Fault(.shardMoves))
        }
        guard context.buffer.backlog < context.settings.pendingRepliesMax,
            context.buffer.heldCount(of: shard) < context.settings.pendingRepliesPerShardMax
        else {
            return .failure(Fault(.overloaded, "too many requests are waiting for disk writes"))
        }
        guard Int(event.app) < context.settings.apps.count else { return .failure(Fault(.unknownApp)) }
        if keyState == nil, let fault = keys.refusalToBegin(event.producer, event.limits.keys, app: event.app) {
            return .failure(fault)
        }
        // The memory limit refuses only new activities. A channel exists before its first event, and may have
        // subscribers.
        if keyState == nil, key.kind == .activity, let fault = context.memoryRoom.refusal { return .failure(fault) }
        if key.kind == .channel, keys.channels[key]?.takesEvents != true { return .failure(Fault(.unknownChannel)) }
        if key.kind == .channel, let fault = keys.channels[key]?.sender.fault { return .failure(fault) }
        if let keyState, keyState.deletion.isUnderWay(now: now) {
            return .failure(Fault(.overloaded, "the channel is being deleted"))
        }
        if let keyState, keyState.share != nil, let fault = splits.refusal(toChange: keyState) {
            return .failure(fault)
        }
        if let fault = EventTimes.fault(event, now: now.wall) { return .failure(fault) }
        if let audience = event.audience, !audience.isShort {
            let detail: String = "`attributes-type` has more than \(DeviceName.bytesMax) bytes"
            return .failure(Fault(.badField, detail, at: "attributes-type"))
        }
        if event.event == .start, let fault = cards.limitFault(for: event, keyState) { return .failure(fault) }
        return instance(for: event, keyState)
    }

    /// Whether the key can take its due timeline entry now. The limits that refuse producers do not apply.
    func takesEntry(_ keyState: KeyState) -> Bool {
        guard context.shards.releases(keyState.shard), !context.buffer.isStuck(keyState.shard) else { return false }
        let lacksChannel: Bool = keyState.isChannel && !keys.hasChannel(keyState.key)
        var awaitsPartitions: Bool { keyState.share != nil && splits.refusal(toChange: keyState) != nil }
        return !lacksChannel && !awaitsPartitions
    }

    /// The instance that an event is for, or why it is refused.
    private func instance(for event: PublishInput, _ keyState: KeyState?) -> Result<UInt32, Fault> {
        if let asked = event.instance, asked == 0 {
            return .failure(Fault(.badField, "`instance` must be 1 or higher", at: "instance"))
        }
        guard let keyState else { return .success(event.instance ?? 1) }
        let joins: Bool = !event.replaces && cards.joinsInstance(event, keyState)
        switch joins ? .startedAlready : keyState.chooseInstance(for: event, now: now) {
        case .refused(let fault): return .failure(fault)
        case .startedAlready:
            return cards.refusal(toAdd: event, to: keyState).map { .failure($0) } ?? .success(keyState.instance)
        case .first(let instance): return .success(instance)
        // The replaced run ends even if its successor must wait, since the backend may never call for it again.
        case .next(let instance) where event.replaces && keyState.needsEnd(now: now): return .success(instance)
        case .next(let instance), .running(let instance):
            return reasonToWait(event, keyState, instance: instance).map { .failure($0) } ?? .success(instance)
        }
    }

    /// A temporary refusal if the event would displace an earlier one that is still being sent; otherwise nil.
    func reasonToWait(_ event: PublishInput, _ keyState: KeyState, instance: UInt32) -> Fault? {
        let isNext: Bool = instance != keyState.instance
        let conflict: String? =
            isNext && cards.isStillEnding(keyState)
            ? "the previous instance is still ending; retry in a second"
            : keyState.protectedSlotConflict(
                for: event, beginsInstance: isNext, hasNoCards: cards.hasNoCards(keyState), now: now)
        return conflict.map { context.holdsEvents(of: keyState) ? .heldByPause : Fault(.overloaded, $0) }
    }
}
