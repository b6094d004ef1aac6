package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
package import CarillonKeys
package import CarillonPrimitives
import CarillonRows
package import Codes
package import LiveActivity
package import Wire

/// Queries for `why` and the console.
extension CardLayer {
    /// The most starts of one activity that these queries examine.
    private static let requestsMax: Int = 64

    /// The activities whose audience includes the device, whether or not it has been started yet.
    package func activities(including device: DeviceName) -> [KeyState] {
        let plans: [StartPlan] = audiences.plans(including: device) + audiences.plans(awaitedBy: device)
        return plans.map(\.keyState).filter { registry.table.isServed(device, by: $0) }
    }

    package func topics(of keyState: KeyState) -> Set<[UInt8]> { records[keyState]?.topics ?? [] }

    /// How many of the activity's devices have each `StartState` and reason. The cost does not depend on their number.
    package func startTotals(of keyState: KeyState) -> [(state: StartState, reason: String, count: Int)] {
        records[keyState]?.ledger.totals.filter { !$0.status.marks.contains(.elsewhere) }.map {
            ($0.status.state, $0.status.failureReason, $0.count)
        } ?? []
    }

    /// When the activity's earliest scheduled start is due; nil if it has none, or if a start has already become due.
    package func scheduledTime(of keyState: KeyState) -> WallTime? {
        guard schedules.count(of: keyState) > 0, let plan = records[keyState], !plan.mayHaveCards else { return nil }
        let open = plan.requests.prefix(Self.requestsMax).filter { !$0.value.isCancelled }
        return open.map(\.value.dueAt).min().flatMap { $0 > context.now.wall ? $0 : nil }
    }

    /// Whether all of the activity's starts were cancelled, and no app has started it on its own.
    package func isCancelled(_ keyState: KeyState) -> Bool {
        guard let plan = records[keyState], plan.anchor?.isCancelled == true else { return false }
        return plan.ledger.isEmpty && schedules.count(of: keyState) == 0
            && keyState.wholeTokenCount(of: keyState.instance) == 0 && keyState.share?.others.starts.isEmpty != false
            && plan.requests.prefix(Self.requestsMax).allSatisfy(\.value.isCancelled)
    }

    /// Why the key's newest state has not reached its devices yet. Call it only for a key that has an unsent state.
    package func delay(of keyState: KeyState) -> Delay {
        if context.holdsEvents(of: keyState) { return .pause }
        if !context.maySend { return .lease }
        if context.buffer.storeIsFailing { return .disk }
        let shard = context.shards[keyState.shard]
        if shard.isPaused { return .move }
        if keyState.lacksChannel { return .channel }
        if let start = records[keyState]?.anchor, start.storedEvent === keyState.newest {
            if case .timer(let delay) = start.wait { return delay }
            if case .budget = start.wait { return .budget(.app) }
        }
        guard keyState.waiting == nil else {
            if keyState.waiting?.pacedUntil ?? .distantPast > context.now.wall { return .pace }
            // `Admission` does not know about missing rights or full lanes.
            if events.scheduler.holds.isWithheld(keyState) { return .rights }
            if context.lanesAreFull || events.scheduler.waitsForLanes(keyState) { return .lanes }
            return events.scheduler.admission.deferral(of: keyState.keyHandles.first).map { .budget($0) } ?? .turn
        }
        if keyState.offeredBatch > shard.committed { return .replicas }
        // The key keeps a channel that APNs has rejected until the loss is confirmed.
        if keyState.unsettled.isEmpty, let reason = events.monitor.misses[keyState]?.outcome.reason,
            reason == "ChannelNotRegistered" || reason == "BadChannelId"
        {
            return .channel
        }
        if keyState.deferral != nil { return .apns }
        return events.scheduler.exhaustedApps.contains(keyState.account.app) ? .budget(.app) : .response
    }

    /// When the state on `device` turns stale; nil if it never does. Without a `device`, it is the activity's current
    /// state. They differ only while each device has the state of its own start.
    package func staleTime(of keyState: KeyState, on device: DeviceName? = nil) -> WallTime? {
        // Cards on the backend's own channel get their states from there.
        guard let current = keyState.current, !current.isEnd, chosenChannelIDs(of: keyState).isEmpty else { return nil }
        guard let device, let plan = records[keyState] else { return StaleDate.time(in: current.record) }
        let card: Card? = plan.ledger.ordinal(of: device).flatMap(plan.ledger.card)
        let request: StartRequest? = audiences.request(including: device, card: card, in: plan)
        return StaleDate.time(in: (request?.latestState ?? current).record)
    }
}

/// Why no phone has a card of an activity's newest instance.
package enum CardAbsence: Hashable, Sendable {
    /// No device follows any of these topics, and none was started.
    case noFollower(topics: [[UInt8]])
    /// None of the users and devices that its starts name is registered.
    case noDevice
    /// Its calls name an audience but no `attributes_type`, and no app has registered a card of its own.
    case noAttributesType
    /// How many devices lack the card for each reason. It is not empty.
    case devices([Reason: Int])

    /// Raw values are in JSON.
    package enum Reason: String, CaseIterable, Sendable {
        case dismissed, unfollowed
        case signedOut = "signed-out"
        case endedByApp = "ended-by-app"
        case endedByProducer = "ended-by-producer"
        /// One of the last two or `unfollowed`, for an audience whose devices are only counted.
        case removed
        /// Ended in a run so old that iOS may have done it. Apps report that like an end of their own.
        case removedOrTimeLimit = "removed-or-time-limit"
        case activitiesOff = "activities-off"
        case timeLimit = "time-limit"
        case tokenLost = "token-lost"
        case noStartToken = "no-start-token"
        case phoneFull = "phone-full"
        case limited, refused

        /// Whether the user, the app or the backend wanted the card gone.
        fileprivate var isChosen: Bool {
            switch self {
            case .dismissed, .unfollowed, .signedOut, .endedByApp, .endedByProducer, .removed, .activitiesOff: true
            case .removedOrTimeLimit, .timeLimit, .tokenLost, .noStartToken, .phoneFull, .limited, .refused: false
            }
        }
    }

    /// Whether every card is gone by choice, so that an update that reaches nobody is no failure.
    package var isChosen: Bool {
        if case .devices(let counts) = self { counts.keys.allSatisfy(\.isChosen) } else { false }
    }
}

/// Whether iOS may have ended a card of a run that began at `start`. An app's card can be a little older than its run.
func mayHaveRunOut(since start: WallTime?, at now: Moment) -> Bool {
    start.map { now.wall >= $0 + Tolerance.lifetime - Tolerance.lifetimeMargin } ?? false
}

/// Explains an activity that has no card, for `why` and the console.
extension CardLayer {
    /// Up to this many devices are examined one by one. That tells apart the ways in which a card was removed.
    private static let examinedMax: Int = 16
    private static let topicsMax: Int = 4

    /// Nil if a phone may have or be getting a card, or if nothing is known of its devices. Without `isDetailed`, it
    /// reads only counters.
    package func absence(of keyState: KeyState, isDetailed: Bool = true) -> CardAbsence? {
        guard keyState.wholeTokenCount(of: keyState.instance) == 0, keyState.namedChannel == nil else { return nil }
        guard let plan = records.current(of: keyState) else { return keyState.closedCards.map { CardAbsence($0) } }
        guard scheduledTime(of: keyState) == nil, !isCancelled(keyState) else { return nil }
        if plan.anchor?.options.startsNoCards == true, keyState.closedCards == nil,
            keyState.runMemory.attributesType == 0, !keyState.runMemory.notifiesUsers
        {
            return .noAttributesType
        }
        let totals = startTotals(of: keyState).filter { $0.count > 0 }
        if let others = keyState.share?.others {
            // Partitions report most changes of their records only with the next event, so their counts prove nothing.
            return totals.isEmpty && others.starts.allSatisfy { $0.count == 0 } ? missingFollowers(of: plan) : nil
        }
        guard !totals.isEmpty else { return missingFollowers(of: plan) ?? missingDevices(of: plan) }
        let isExamined: Bool = isDetailed && plan.ledger.count <= Self.examinedMax
        var counts: [CardAbsence.Reason: Int] = [:]
        if isExamined {
            // A record that has passed to another user or device ID stands for the same phone as its heir.
            for ordinal in plan.ledger.indices where plan.holders.heir(of: ordinal) == nil {
                guard let reason = reason(at: ordinal, in: plan) else { return nil }
                counts[reason, default: 0] += 1
            }
        }
        for (state, text, count) in counts.isEmpty ? totals : [] {
            guard let reason = CardAbsence.Reason(state, text) else { return nil }
            let isInDoubt: Bool = reason == .removed && mayHaveRunOut(since: plan.anchor?.dueAt, at: context.now)
            counts[isInDoubt ? .removedOrTimeLimit : reason, default: 0] += count
        }
        return .devices(counts)
    }

    private func missingDevices(of plan: StartPlan) -> CardAbsence? {
        let startsCards: Bool = plan.anchor?.options.startsNoCards == false
        return startsCards && plan.topics.isEmpty && plan.failureOfAllStarts != nil ? .noDevice : nil
    }

    private func missingFollowers(of plan: StartPlan) -> CardAbsence? {
        guard plan.hasAllRecords, !plan.topics.isEmpty else { return nil }
        guard plan.topics.allSatisfy({ registry.table.slots(following: $0, app: plan.ledger.app).count == 0 }) else {
            return nil
        }
        let topics: [[UInt8]] = plan.topics.sorted { $0.lexicographicallyPrecedes($1) }
        return .noFollower(topics: Array(topics.prefix(Self.topicsMax)))
    }

    /// The rules may know more than the record, which is corrected only when the device is next reviewed.
    private func reason(at ordinal: Int, in plan: StartPlan) -> CardAbsence.Reason? {
        let status: StoredStatus = plan.ledger.status(at: ordinal)
        let device: DeviceName = plan.ledger.device(at: ordinal)
        let recorded = CardAbsence.Reason(status.state, status.failureReason)
        guard device.isNamed, recorded != .dismissed else { return recorded }
        let facts: CardFacts = queries.collector.facts(of: device, in: plan)
        if facts.wanted.audience == .signedOut { return .signedOut }
        let decided: CardReason = queries.collector.decision(on: facts).reason
        return switch decided {
        // A device that leaves a topic may keep its card, and a sign-out leaves all topics.
        case .unfollowed where [nil, .signedOut, .activitiesOff].contains(recorded): recorded
        // The registry forgets a sign-out after some hours, and the device then merely seems to lack its token.
        case .noStartToken where recorded?.isChosen == true && registry.table.slot(of: device) == nil: recorded
        case .notInAudience, .tooLate, .replaced, .activityEnded: recorded
        default: CardAbsence.Reason(rawValue: decided.rawValue)
        }
    }
}

extension CardAbsence {
    fileprivate init(_ closed: ClosedCards) {
        let counts: [Reason: Int32] = [
            .dismissed: closed.dismissedCount, .endedByApp: closed.endedCount, .signedOut: closed.signedOutCount,
            .removedOrTimeLimit: closed.lateEndedCount,
        ]
        self = .devices(counts.filter { $0.value > 0 }.mapValues { Int($0) })
    }
}

extension CardAbsence.Reason {
    /// For an activity without update tokens. Nil if a start in this state may have a card, or may yet get one.
    fileprivate init?(_ state: StartState, _ failure: String) {
        switch state {
        case .wanted, .sending, .pending, .unknown, .overdue, .channel: return nil
        case .joined: self = .tokenLost
        case .dismissed: self = .dismissed
        case .ended: self = .removed
        case .signedOut: self = .signedOut
        case .tokenless: self = .noStartToken
        case .limited: self = .limited
        case .refused where failure == StartState.activitiesOff: self = .activitiesOff
        case .refused: self = failure == StartState.phoneFull ? .phoneFull : .refused
        }
    }
}

extension StartPlan {
    /// The most starts that `failureOfAllStarts` examines.
    private static let examinedRequestsMax: Int = 64

    /// The first start's outcome, if every start has failed because it found no device with a push-to-start token.
    /// Cancelled starts do not count.
    var failureOfAllStarts: EventOutcome? {
        guard anchor?.outcome.foundNoDevice == true || anchor?.isCancelled == true, hasAllRecords,
            ledger.totals.allSatisfy({ $0.status.state == .tokenless })
        else { return nil }
        let outcomes: [EventOutcome] = someRequests(Self.examinedRequestsMax).filter { !$0.isCancelled }.map(\.outcome)
        return outcomes.allSatisfy(\.foundNoDevice) ? outcomes.first : nil
    }
}

extension CardLayer {
    /// What a real iPhone may do differently with the activity's start and its latest event.
    package func doubts(about keyState: KeyState) -> [PhoneDoubt] {
        guard let latest = keyState.current?.record ?? keyState.newest?.record else { return [] }
        var found: [PhoneDoubt] = latest.event == .start ? [] : PhoneDoubt.remaining(in: Array(latest.payload))
        let mayBeHeld: Bool = latest.event == .update && latest.priority != 10 && !latest.layout.hasAlert
        if mayBeHeld, !repeatsToAll(keyState) { found.append(.lowPriority) }
        if latest.event != .end, let start = records[keyState]?.anchor { found += doubts(about: start) }
        return PhoneDoubt.allCases.filter(found.contains)
    }

    private func repeatsToAll(_ keyState: KeyState) -> Bool {
        context.settings.repeatsPriority5 && !events.repeats.sparesDevice(of: keyState)
            && queries.followerBudgets(keyState) != .small
    }

    private func doubts(about start: StartRequest) -> [PhoneDoubt] {
        PhoneDoubt.all(in: Array(start.storedEvent.record.payload)).filter {
            !(start.options.isLasting && $0.isOfIncompleteAlert)
        }
    }
}

/// Names the cards that no push reaches (`FreezeRules`).
extension CardLayer {
    /// The most activities that one health check examines.
    private static let frozenActivitiesMax: Int = 1_000

    /// The frozen cards of the activity's newest instance, with those of its partitions.
    package func frozenCards(of keyState: KeyState) -> [FrozenCards] { frozen.counter.frozenCards(of: keyState) }

    /// Like `startTotals`, but frozen cards have their cause as the reason.
    package func reportedTotals(of keyState: KeyState) -> [AudienceTotals.Starts] {
        frozen.counter.totals(of: keyState)
    }

    /// Call it when a split activity has added up its partitions' totals.
    package func reviewFrozenCards(of keyState: KeyState) { frozen.review(keyState) }

    /// For each app and cause, the frozen cards of this node's activities.
    package var frozenSummaries: [FrozenSummary] {
        FrozenSummary.all(
            of: frozen.sample(atMost: Self.frozenActivitiesMax).map { ($0.keyState.key, $0.cards) },
            isWhole: frozen.count <= Self.frozenActivitiesMax)
    }

    /// The warnings for the ack of a `put` or `end`.
    package func takeFrozenWarnings(of keyState: KeyState, endsRun: Bool) -> [Fault] {
        frozen.takeWarnings(of: keyState, endsRun: endsRun).map { cards in
            let key: Key = keyState.key
            var advice: String = cards.advice(app: key.app, activity: key.name)
            if !ShellWord.fitsInFault(advice) { advice = "The console has the repair command." }
            return Fault(.cardsNotReached, "\(cards.fact(activity: "this activity")). \(advice)", at: "activity")
        }
    }

    /// Whether cards of a running activity follow a lost channel, for nodes that read no counts.
    package func hasLostChannel(_ keyState: KeyState) -> Bool {
        frozenCards(of: keyState).contains { $0.cause == .channelLost && $0.repair != .tooLate }
    }
}

/// Reports how close this node is to its three limits on starts, for the status and the metrics. Nothing here refuses
/// a start, but each report must count what its limit counts, or a refusal would come without a warning.
///
/// A limit that follows the free memory is lowest for the app that holds the most already. The reports therefore pass
/// that app's share as `own`, and so show the first ceiling that any app will reach.
extension CardLayer {
    /// The limits that apply to all producers together.
    package var usages: [CapacityUsage] { [topicStartUsage, keptStartUsage] }

    /// A producer's use of its quota of `most` starts. `StartLimits.hasReached` applies that quota to two counts
    /// separately, so the higher one is reported.
    package func usage(of producer: [UInt8], most: Int) -> CapacityUsage {
        let sentInLastHour: Int = limits.history.count(of: StartTime.number(of: producer))
        let storedRecords: Int = records.countsByCreator[producer]
        // The hourly count is not kept by app, so all of it may belong to one.
        let largestAppShare: Int = max(sentInLastHour, records.countsByApp.largest)
        return context.usage(
            .producerStarts, of: producer, count: max(sentInLastHour, storedRecords), own: largestAppShare, most: most)
    }

    /// The records of topic starts on this node: one for each device and activity.
    private var topicStartUsage: CapacityUsage {
        let largestAppShare: Int = records.topicCounts.largest
        return context.usage(
            .topicStarts, count: records.topicCount, own: largestAppShare, most: context.settings.topicStartsMax)
    }

    /// The published starts of the running activity that keeps the most. Only activities that have passed half of the
    /// limit are tracked, so this is 0 until one has.
    private var keptStartUsage: CapacityUsage {
        largeActivities.usage(.activityStarts, most: Self.keptStartsMax) { activity in
            records[activity]?.requests.count ?? 0
        }
    }
}
