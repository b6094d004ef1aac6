import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// Decides whether a published start (`StartRequest`) may send now, has to wait, or is over.
final class StartConditions {
    enum Verdict: Equatable {
        case send
        case wait(Delay)
        case close(EventOutcome)
    }

    /// How long a start for topics or several recipients waits at most for this node's device registry to get the
    /// registrations that were acknowledged just before it.
    private static let catchUpMilliseconds: Int64 = 1_000
    /// An activity without events for this long counts as abandoned.
    private static let idleMillisecondsMax: Int64 = 72 * 3_600_000
    private static let prepareAgainMilliseconds: Int64 = 15_000
    private static let keptRequestsMax: Int = 100_000
    /// A larger audience takes seconds to start, so its end may be meant to stop that.
    private static let finishingAudienceMax: Int = 10_000

    private(set) var withheldStarts: [ObjectIdentifier: KeyHolds.Hold] = [:]
    /// The longest that a start waits for the broadcast of an update with the same alert.
    private static let broadcastMilliseconds: Int64 = 10_000
    /// The longest that a start waits for `awaitsPausedEntry`. A partition does not know when the entry is due.
    private static let pausedEntryMilliseconds: (activity: Int64, partition: Int64) = (60_000, 5_000)

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let channels: ActivityChannels
    private let timetable: Timetable

    init(context: OwnerContext, registry: DeviceRegistry, channels: ActivityChannels, timetable: Timetable) {
        self.context = context
        self.registry = registry
        self.channels = channels
        self.timetable = timetable
    }

    private var now: Moment { context.now }

    /// When a settled start without topics stops waiting for devices that register a push-to-start token late.
    func closingTime(of request: StartRequest) -> WallTime {
        let extended: WallTime? = context.pauses.awaitsLatecomersUntil(
            request.keyState.account.app, now: now.wall)
        return max(request.dueAt + context.settings.lateStartMilliseconds, extended ?? .distantPast)
    }

    func verdict(on request: StartRequest, for provider: PushProvider = .apns) -> Verdict {
        if request.plan.hasEnded(now: now), !mayFinish(request) { return .close(.superseded) }
        if request.storedEvent.isExpired(now: now) { return .close(.expired) }
        if request.outcome.isFinal, !request.hasTopics, closingTime(of: request) <= now.wall,
            !keeps(request)
        {
            return .close(.expired)
        }
        if request.storedEvent.record.notBeforeMilliseconds ?? .distantPast > now.wall {
            return .wait(.budget(.notBefore))
        }
        if context.isAppPaused(request.keyState) { return .wait(.pause) }
        if awaitsPausedEntry(request.keyState) { return .wait(.turn) }
        if let since = hold(request) {
            let isOver = now.boot - since >= KeyHolds.withheldMilliseconds
            return isOver ? .close(.failed(reason: Code.notAllowed.slug)) : .wait(.rights)
        }
        // While the start waited for the budget, trial starts may have begun to test whether APNs accepts refused
        // tokens.
        if awaitsTrials(request) || hasStaleRegistry(request) { return .wait(.devices) }
        guard !request.walks[provider].hasBegun else { return .send }
        if provider.hasChannels, let need = channelNeed(of: request), channels.awaitsChannel(for: request, need) {
            return .wait(.channel)
        }
        // The end of the previous instance goes first.
        if let end = request.keyState.protected, end.isEnd, !end.isReleased { return .wait(.turn) }
        if request.options.isLasting, awaitsUpdateWithSameAlert(request) { return .wait(.turn) }
        if provider.hasChannels, awaitsFormerBroadcast(request) { return .wait(.turn) }
        return awaitsDevices(request) ? .wait(.devices) : .send
    }

    /// Whether a start's first pass goes on although its run has ended. A job that ends at once would otherwise alert
    /// nobody.
    func mayFinish(_ request: StartRequest) -> Bool {
        let keyState: KeyState = request.keyState
        guard request.plan.isCurrent, request.closure == nil, !request.outcome.isFinal, keyState.hasFinishedJob,
            let end = keyState.newest, !end.isExpired(now: now), request.hasAlert
        else { return false }
        let mayReachSomebody: Bool =
            request.options.fallback || request.plan.policy(context.settings) != nil || registry.table.hasAndroid
        // The end's own notification is the newer alert.
        let isOvertaken: Bool = end.record.flags.contains(.fallback) && end.record.layout.hasAlert
        let scheduledAt: WallTime = request.storedEvent.record.notBeforeMilliseconds ?? .distantPast
        guard mayReachSomebody, !isOvertaken, scheduledAt <= end.record.dueAtMilliseconds,
            audienceSize(of: request) < Self.finishingAudienceMax
        else { return false }
        let wasPaused: Bool =
            context.isAppPaused(keyState)
            || context.pauses.wasResumed(keyState.account.app, within: now.wall - request.dueAt + 1, now: now.wall)
        return !wasPaused && now.wall - request.dueAt < Tolerance.alertFreshness
    }

    /// Whether a timeline entry may have come due during a pause, and has yet to be published. It can be the end.
    private func awaitsPausedEntry(_ keyState: KeyState) -> Bool {
        let isPartition: Bool = keyState.stem.isOfPartition
        let wait: Int64 = isPartition ? Self.pausedEntryMilliseconds.partition : Self.pausedEntryMilliseconds.activity
        guard context.pauses.wasResumed(keyState.account.app, within: wait, now: now.wall) else {
            return false
        }
        if isPartition { return keyState.share?.hasPendingEntry != false }
        let nextEntryAt: WallTime = keyState.nextEntryMilliseconds ?? .distantFuture
        return nextEntryAt <= now.wall
    }

    /// A new card would get that alert twice. If the broadcast is stuck, `StartComposer` keeps cards off the channel.
    private func awaitsUpdateWithSameAlert(_ request: StartRequest) -> Bool {
        if request.keyState.hasUnreleasedAlert(before: request.storedEvent) { return true }
        return request.wantsChannel && now.isWithin(Self.broadcastMilliseconds, ofStored: request.dueAt)
            && request.keyState.isBroadcastingAlert(before: request.storedEvent, now: now)
    }

    /// No response says when a former owner's broadcast has arrived, so the start waits until that has timed out.
    private func awaitsFormerBroadcast(_ request: StartRequest) -> Bool {
        guard request.mayCrossBroadcast, let time = request.loadedAt else { return false }
        return now.isWithin(Self.broadcastMilliseconds, ofStored: time)
    }

    /// Whether this node's device registry may lack changes that the start must respect, such as an erasure. A loaded
    /// start needs all that were made before the load, because its former owner may have known them.
    func hasStaleRegistry(_ request: StartRequest) -> Bool {
        guard context.hasCurrentDevices else { return true }
        return request.loadedAt.map { now.isWithin(5_000, ofStored: $0) && context.devicesKnownUntil < $0 } ?? false
    }

    /// Whether a start should wait for this node's device registry to catch up, because it could otherwise miss a token
    /// that was just registered.
    private func awaitsDevices(_ request: StartRequest) -> Bool {
        let waited = now.wall - request.dueAt
        guard waited >= 0, context.devicesKnownUntil <= request.dueAt, !request.outcome.isFinal else { return false }
        guard request.isSingle else { return waited < Self.catchUpMilliseconds }
        return !startTokens(of: request).contains { $0.fault == nil || registry.isWorthATrial($0) }
    }

    /// Whether a start for one user or device with a refused token should wait for the trial starts that test whether
    /// APNs accepts the app's refused tokens again.
    private func awaitsTrials(_ request: StartRequest) -> Bool {
        let app = request.keyState.account.app
        return registry.awaitsScouts(app) && request.isSingle && !request.outcome.isFinal
            && request.storedEvent.tally.offered == 0
            && now.wall - request.dueAt < StartTrials.waitMilliseconds
            && startTokens(of: request).contains { $0.fault != nil && registry.isWorthATrial($0) }
    }

    /// The push-to-start tokens of the one user or device that the start names.
    private func startTokens(of request: StartRequest) -> [DeviceToken] {
        registry.table.devices(of: request.options, app: request.keyState.account.app).compactMap {
            registry.table.startToken(of: $0, for: request.options.attributesType)
        }
    }

    /// Begins or continues the hold of a start whose producer may no longer start all of its audience. Returns when the
    /// hold began; nil if the start may go.
    private func hold(_ start: StartRequest) -> BootTime? {
        guard start.storedEvent.acceptedHereAt ?? .distantPast <= context.rightsSince, !context.mayStart(start) else {
            endHold(of: start)
            return nil
        }
        let since = withheldStarts[ObjectIdentifier(start)]?.since ?? now.boot
        withheldStarts[ObjectIdentifier(start)] = (start.storedEvent.record.producer, since)
        return since
    }

    func endHold(of start: StartRequest) {
        if !withheldStarts.isEmpty { withheldStarts[ObjectIdentifier(start)] = nil }
    }

    /// Whether this start's attributes may be sent again with the activity's current state, to repeat, renew or restart
    /// a card. False if that state is retired (unless it is a cancelled start), the activity has been idle for 72 hours
    /// with nothing scheduled, the producer has lost its rights, or the payload would not fit. Also false if the card
    /// follows the producer's own channel and the only known state is the start's.
    func mayStartAgain(_ request: StartRequest) -> Bool {
        let keyState: KeyState = request.keyState
        guard let state = keyState.current, !state.isRetired || state.isCancelled, !isAbandoned(request.plan),
            context.mayStart(request),
            state.isReleased || context.mayLeave(state.record, keyState)
        else { return false }
        // The updates and the end may go only to the producer's own channel, which this activity knows nothing about.
        if request.options.followsChannel, state.isStart { return false }
        return request.hasRoomForLabel(under: request.plan.policy(context.settings) ?? .init(renewAfterMilliseconds: 0))
    }

    func isAbandoned(_ plan: StartPlan) -> Bool {
        guard let newest = plan.keyState.newest?.record else { return true }
        let last: WallTime = max(newest.dueAtMilliseconds, plan.lastScheduledAt)
        return now.wall - last > Self.idleMillisecondsMax && timetable.count(of: plan.keyState) == 0
            && !plan.keyState.hasPendingEntry && plan.keyState.share?.hasPendingEntry != true
    }

    /// Like `isAbandoned`, but false for a partition that has not heard yet whether its activity has a timeline.
    func isSurelyAbandoned(_ plan: StartPlan) -> Bool {
        isAbandoned(plan) && (!plan.keyState.stem.isOfPartition || plan.keyState.share?.hasPendingEntry != nil)
    }

    /// Asks the coordinator for the activity's channel without alerts, if need be. Returns true while the start should
    /// wait for it.
    func awaitsMutedChannel(_ request: StartRequest) -> Bool {
        channelNeed(of: request).map { channels.awaitsChannel(for: request, $0, isMuted: true) } ?? false
    }

    /// Has a scheduled start's channels created if it is due soon. Returns when to look at the start again.
    func prepare(_ request: StartRequest) -> WallTime {
        let dueAt: WallTime = request.storedEvent.record.notBeforeMilliseconds ?? .zero
        guard let need = channelNeed(of: request), context.mayStart(request) else { return dueAt }
        guard isDueSoon(request) else { return request.dueAt - ChannelNeed.leadMilliseconds }
        let mayNeedMuted: Bool =
            need.isLarge
            && registry.table.findsMutedFollower(of: request.targets.topics, app: request.keyState.account.app)
        let exist: [Bool] = (mayNeedMuted ? [false, true] : [false]).map {
            channels.prepare(for: request, need, isMuted: $0)
        }
        return exist.contains(false) ? min(dueAt, now.wall + Self.prepareAgainMilliseconds) : dueAt
    }

    /// Call it when a scheduled start was closed or moved.
    func releaseUnneededChannels(of plan: StartPlan) {
        guard plan.isCurrent, channels.isPrepared(plan.keyState) else { return }
        let isNeeded: Bool = plan.requests.all.contains { $1.closure == nil && $1.wantsChannel && isDueSoon($1) }
        if !isNeeded { channels.releasePrepared(of: plan.keyState) }
    }

    private func isDueSoon(_ request: StartRequest) -> Bool {
        request.dueAt - ChannelNeed.leadMilliseconds <= now.wall
    }

    private func channelNeed(of request: StartRequest) -> ChannelNeed? {
        guard request.wantsChannel, !request.isFinishing, request.keyState.share?.isEmpty != true else { return nil }
        let isDue: Bool = request.storedEvent.record.notBeforeMilliseconds ?? .distantPast <= now.wall
        return ChannelNeed(followers: audienceSize(of: request), isDue: isDue)
    }

    private func audienceSize(of request: StartRequest) -> Int {
        let app: UInt16 = request.keyState.account.app
        return request.targets.topics.reduce(request.targets.recipients.count) {
            $0 + registry.table.slots(following: $1, app: app).count
        }
    }

    /// Whether a settled start must be kept while its activity runs, because repeats and renewals may need its
    /// attributes. Without renewal, an activity keeps at most `keptRequestsMax` that name users, to leave room for new
    /// ones.
    func keeps(_ request: StartRequest) -> Bool {
        guard let policy = request.plan.policy(context.settings) else { return false }
        if request.hasTopics { return true }
        guard !request.targets.recipients.isEmpty else { return false }
        return policy.renews || request.plan.requests.count < Self.keptRequestsMax
    }
}

extension OwnerContext {
    func mayStart(_ start: StartRequest, as caller: [UInt8]? = nil) -> Bool {
        let producer = caller ?? start.storedEvent.record.producer
        guard let rights, !producer.isEmpty else { return true }
        let user = String(decoding: producer, as: UTF8.self)
        let app = settings.apps[Int(start.keyState.account.app)]
        return mayPublish(start.keyState, producer)
            && start.targets.recipients.allSatisfy { rights.allowsForwarded(user: user, app: app, startsFor: $0.user) }
            && start.targets.topics.allSatisfy { rights.allowsForwarded(user: user, app: app, startsTopic: $0) }
    }
}
