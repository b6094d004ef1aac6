package import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
package import CarillonEvents
package import CarillonKeys
package import CarillonPrimitives
import Wire

/// Read-only access to cards for higher layers.
package struct CardQueries {
    /// The most devices that `followerBudgets` examines.
    private static let examinedMax: Int = 1_000

    let registry: DeviceRegistry
    let records: StartRecords
    let index: AudienceIndex
    let conditions: StartConditions
    let sender: StartSender
    let collector: FactCollector
    let frozen: FrozenCounter

    /// How many devices were sent a start and have yet to register an update token.
    package var pendingCount: Int { records.awaitedCount }

    /// The budgets of the phones on the activity's automatic channels. An audience that is split or large is not
    /// examined.
    package func followerBudgets(_ keyState: KeyState) -> FollowerBudgets {
        guard keyState.share == nil, let ledger = records[keyState]?.ledger, ledger.count <= Self.examinedMax else {
            return .unknown
        }
        let reports: [Bool?] = ledger.indices.filter { ledger.record(at: $0).isOnChannel }.map {
            registry.table.profileWithoutTopics(of: ledger.device(at: $0))?.traits.frequentUpdates
        }
        if reports.contains(false) { return .small }
        return reports.isEmpty || reports.contains(nil) ? .unknown : .large
    }

    /// The shards that have starts in the lanes.
    package var busyShards: [UInt16] { sender.shards }

    /// The starts that are withheld because their producer has lost the right to send them.
    package var holds: [KeyHolds.Hold] { Array(conditions.withheldStarts.values) }

    /// How many followers wait for the app's topic starts, apart from those in the lanes.
    package func waitingCounts(now: Moment) -> [UInt16: Int] {
        index.waitingCounts(in: registry.table, now: now)
    }

    package func starts(of keyState: KeyState) -> StartList {
        StartList(records[keyState]?.ledger ?? StartLedger(app: keyState.account.app, instance: keyState.instance))
    }

    /// Up to `count` of the activities that have had a start for a topic.
    package func activitiesWithTopics(atMost count: Int) -> [KeyState] { records.withTopics.last(count).map(\.key) }

    /// Of the last `count` activities with starts, those whose audience or records may have one of these user or
    /// device IDs. `isWhole` says that there are no more than `count`.
    package func activities(naming ids: [[UInt8]], amongLast count: Int) -> (found: [KeyState], isWhole: Bool) {
        let sought: [IDFilter] = ids.map { IDFilter(of: $0) }
        var found: [KeyState] = []
        for position in (0..<records.plans.count).suffix(sought.isEmpty ? 0 : count).reversed() {
            let plan: StartPlan = records.plans.entry(at: position).value
            let known: IDFilter = plan.ids
            if sought.contains(where: known.mayContain) { found.append(plan.keyState) }
        }
        return (found, records.plans.count <= count)
    }

    package typealias Request = (
        targets: StartTargets, attributesType: [UInt8], cancelledAt: WallTime?, startsNoCards: Bool
    )

    /// The audience, attributes type and cancellation time of up to `count` starts of the newest instance, in no order.
    package func requests(of keyState: KeyState, atMost count: Int) -> [Request] {
        let requests: [StartRequest] = records[keyState]?.requests.prefix(count).map(\.value) ?? []
        return requests.map {
            ($0.targets, $0.options.attributesType, $0.isCancelled ? $0.dueAt : nil, $0.options.startsNoCards)
        }
    }

    /// Whether a start was published for the newest instance.
    package func wasStarted(_ keyState: KeyState) -> Bool { records[keyState]?.anchor != nil }

    /// The full name of the started device that a registration refers to, even if that leaves out the user; nil if the
    /// device has no start record.
    package func startedDevice(meantBy device: DeviceName, in keyState: KeyState) -> DeviceName? {
        records[keyState].flatMap { $0.holders.record(namedBy: device).map($0.ledger.device) }
    }

    /// Explains why a device has or lacks a card, whether it is in the audience or not. Nil if the activity has had no
    /// start, or if another part of a split activity serves the device.
    package func explain(_ device: DeviceName, in keyState: KeyState) -> CardExplanation? {
        guard let plan = records[keyState], plan.anchor != nil || plan.ledger.ordinal(of: device) != nil else {
            return nil
        }
        let facts: CardFacts = collector.facts(of: device, in: plan)
        guard !collector.hasMovedOn(facts, from: plan) else { return nil }
        let decision: CardDecision = collector.decision(on: facts)
        let limit: StartLimit? = collector.limit(on: facts, decision, in: plan)
        // The user sees that card, and no further start would help while the app gets no tokens.
        let lacksOnlyToken: Bool = decision.reason == .startLost && facts.rules.showsOlderCardWithoutToken
        var result = CardExplanation(limit != nil ? .refused : lacksOnlyToken ? .noUpdateToken : decision.reason)
        result.limit = limit
        if case .wait(let time) = decision.action, decision.reason != .starting { result.nextAt = time }
        result.generation = facts.sent.card?.generation ?? 0
        result.isMuted = facts.wanted.isMuted
        result.isOnChannel = facts.sent.isOnChannel
        if let card = facts.sent.card, card.wasSent { result.startedAt = card.sentAt }
        result.frozenBy = frozen.rules(for: plan).cause(of: facts.sent.storedStatus)
        if facts.seen.listsCards { result.reportedAt = facts.seen.reportedAt }
        return result
    }

    /// Whether the device's `CardRecord` shows that a card which its phone listed as running has since stopped.
    package func hasStopped(_ card: RunningCard, on device: DeviceName, in key: KeyState, now: WallTime) -> Bool {
        guard let plan = records[key], let own = plan.holders.holder(ofCardOn: device).ordinal else { return false }
        let began: WallTime = plan.anchor?.dueAt ?? .zero
        let loaded: WallTime = plan.anchor?.loadedAt ?? .zero
        switch card.fate(by: plan.ledger.record(at: own), beganAt: began, loadedAt: loaded, now: now) {
        case .running: return false
        case .stopped: return true
        case .checked:
            let rules: CardRules = collector.facts(of: device, in: plan).rules
            return rules.decideRemoval(ofCard: card.generation, isForeign: false) != nil
        }
    }

    package func funnel(of keyState: KeyState) -> StartFunnel? { records[keyState]?.funnel }

    /// The outcome and tally of the activity's start with this event ID; nil if it has no such start.
    package func status(of eventID: [UInt8], instance: UInt32?, in keyState: KeyState) -> StatusResponse? {
        guard let plan = records[keyState], instance ?? plan.instance == plan.instance,
            let request = plan.requests[EventID.mark(of: eventID)]
        else { return nil }
        return StatusResponse(
            eventID: eventID, key: keyState.instanceKey, sequence: request.storedEvent.sequence,
            outcome: request.reportedOutcome, tally: request.storedEvent.tally)
    }
}
