import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDevices
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Re-runs `CardRules` for a device's `CardRecord` when the device changes, lists its cards or is due for a check. It
/// handles a bounded number in each turn.
final class CardReviewer {
    private typealias Due = (ordinal: Int, facts: CardFacts, decision: CardDecision)

    /// How many card records one turn checks, which takes a few milliseconds. Each due timer counts as `checkCost`
    /// more.
    private static let recordsPerTurn: Int = 2_048
    private static let checkCost: Int = 8
    /// Repeats and renewals wait while an activity has this many starts in flight at their provider.
    private static let inFlightMax: Int = 2_048
    /// How many times in a row `CardRules` runs for one record, since a correction can lead to another, and then to a
    /// start.
    private static let stepsMax: Int = 3

    /// The devices that have changed, each with the topics that it has left, if any.
    private var changed = FIFO<(device: DeviceName, topics: [[UInt8]])>()
    /// The card records to check because their phone has sent a list that is not stored (see `CardLayer.isRoutine`).
    private var listed = FIFO<(plan: StartPlan, ordinal: Int)>()
    /// The apps' card settings as last seen. When they or the next two values change, all card records are checked
    /// again.
    private var policies: [UInt16: CardPolicy]
    private var registryVersion: Int = 0
    private var projectChangedAt: [UInt16: Moment] = [:]
    private var lastTurnAt: WallTime = .zero
    /// For each shard, when the last imminent repeat of a lost start is due.
    private var lastRepeatAt: [UInt16: WallTime] = [:]
    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let records: StartRecords
    private let audiences: Audiences
    private let collector: FactCollector
    private let editor: CardEditor
    private let subscriptions: StartSubscriptions
    private let conditions: StartConditions
    private let reconciler: StartReconciler
    private let fallbacks: FallbackSender

    init(
        context: OwnerContext, registry: DeviceRegistry, records: StartRecords, audiences: Audiences,
        collector: FactCollector, editor: CardEditor, subscriptions: StartSubscriptions, conditions: StartConditions,
        reconciler: StartReconciler, fallbacks: FallbackSender
    ) {
        self.context = context
        self.registry = registry
        self.records = records
        self.audiences = audiences
        self.collector = collector
        self.editor = editor
        self.subscriptions = subscriptions
        self.conditions = conditions
        self.reconciler = reconciler
        self.fallbacks = fallbacks
        policies = context.settings.cardPolicies
    }

    private var now: WallTime { context.now.wall }

    /// When `takeTurn` next has work; `.distantFuture` if it has none.
    var deadline: BootTime {
        let time: WallTime? = changed.isEmpty && listed.isEmpty ? records.schedule.nextTime : now
        return time.map { context.now.boot + max(1, $0 - now) } ?? .distantFuture
    }

    /// Whether a card of the activity is still to be renewed.
    func isRenewing(_ keyState: KeyState) -> Bool {
        guard let plan = records[keyState], plan.hasCardsToRenew || records.policy(of: plan)?.renews == true else {
            return false
        }
        return !plan.hasEnded(now: context.now) && !conditions.isAbandoned(plan)
            && plan.cardChecks.contains { $0 < .distantFuture }
    }

    /// Whether a lost start is about to be repeated. The next owner may lack the list that has shown the loss.
    func awaitsRepeat(in shard: UInt16) -> Bool { now < (lastRepeatAt[shard] ?? .zero) + 1_000 }

    func recordChanges(_ devices: [DeviceName], _ departures: [TopicDeparture]) {
        guard !audiences.isEmpty else { return }
        for departure in departures { changed.append((departure.device, departure.topics)) }
        for device in devices where context.settings.cardPolicies[device.app] != nil { changed.append((device, [])) }
    }

    /// Notes what a phone's unstored list says about each activity that has started it, and queues those card records
    /// for a check.
    func receive(_ list: CardList) {
        for plan in audiences.isEmpty ? [] : audiences.plans(concerning: list.device) {
            guard let ordinal = plan.ledger.ordinal(of: list.device) else { continue }
            let card: ReportedCard? = list.cards.first {
                $0.instance == plan.instance && $0.activity[...] == plan.keyState.stem.ownNameBytes
            }
            let entry = RoutineLists.Entry(
                reportedAt: list.reportedAt, generation: card?.generation ?? 0, isRunning: card?.status == .running)
            if let known = plan.routineLists[ordinal], entry.precedes(known), !isAhead(known) { continue }
            plan.routineLists.set(entry, at: ordinal)
            listed.append((plan, ordinal))
        }
    }

    private func isAhead(_ entry: RoutineLists.Entry?) -> Bool {
        entry.map { context.now.isFarBefore(stored: $0.reportedAt) } ?? false
    }

    func takeTurn() {
        let wasClockSetBack: Bool = context.now.isFarBefore(stored: lastTurnAt)
        lastTurnAt = now
        let hasNewSettings: Bool =
            policies != context.settings.cardPolicies || projectChangedAt != context.projectChangedAt
        if wasClockSetBack || hasNewSettings || registryVersion != registry.tableVersion {
            policies = context.settings.cardPolicies
            registryVersion = registry.tableVersion
            projectChangedAt = context.projectChangedAt
            for (_, plan) in records.plans.all {
                records.schedule.checkAll(of: plan, at: now, hasEndedTopics: registry.table.hasEndedTopics)
            }
        }
        var left: Int = Self.recordsPerTurn
        let effort = WorkMeter(in: registry.table)
        while left - effort.spent > Self.recordsPerTurn / 2, let (device, topics) = changed.removeFirst() {
            left -= 1 + topics.count / WorkMeter.topicsPerDevice
            if registry.table.hasAndroid, !device.user.isEmpty { inheritKeptCards(by: device) }
            for plan in topics.isEmpty
                ? audiences.plans(concerning: device) : audiences.plans(of: topics, app: device.app)
            {
                left -= 1
                if let ordinal = plan.ledger.ordinal(of: device) { check(ordinal..<ordinal + 1, in: plan) }
            }
        }
        while left - effort.spent > Self.recordsPerTurn / 4, let (plan, ordinal) = listed.removeFirst() {
            left -= 1
            check(ordinal..<ordinal + 1, in: plan)
        }
        while left > effort.spent, let (plan, ordinals) = records.schedule.takeDue(now) {
            left -= Self.checkCost + check(ordinals, in: plan)
        }
    }

    /// Moves an Android guest's cards of unfollowed topics to its user. No start or update token would do that.
    private func inheritKeptCards(by device: DeviceName) {
        for plan in audiences.plans(keptBy: device.asGuest) where context.shards.releases(plan.keyState.shard) {
            let facts: CardFacts = collector.facts(of: device, in: plan)
            guard facts.provider.subscribesAtStart, facts.request == nil, facts.sent.phase.mayInherit,
                collector.isServed(facts, by: plan)
            else { continue }
            reconciler.selector.inherit(facts, at: plan.ledger.ordinal(of: device), in: plan)
        }
    }

    /// Runs `CardRules` for the card records at `ordinals` in `plan.ledger`, and sends the starts that they need, or
    /// postpones that if it cannot be done now. Returns how many records it has looked at.
    @discardableResult
    private func check(_ ordinals: Range<Int>, in plan: StartPlan) -> Int {
        // An Android card has no time limit, so it may still need a subscriber for the end.
        let hasEnded: Bool = plan.hasEnded(now: context.now)
        guard !ordinals.isEmpty, !hasEnded || plan.isCurrent && registry.table.hasAndroid else { return 0 }
        let isFull: ByProvider<Bool> = ByProvider { plan.attemptCounts[$0] >= Self.inFlightMax }
        let hasRoom: Bool = !isFull[.apns] || registry.table.hasAndroid && !isFull[.fcm]
        guard context.shards.releases(plan.keyState.shard), context.hasCurrentDevices,
            hasRoom, plan.anchor.map(conditions.hasStaleRegistry) != true
        else {
            // Spread the retries over a second, so that they do not all compete at once for the `inFlightMax` starts.
            records.schedule.check(ordinals.lowerBound, in: plan, at: now + 100 + Int64(ordinals.lowerBound % 997))
            return 0
        }
        var due = LargeMap<UInt64, [Due]>()
        for ordinal in ordinals
        where plan.ledger.status(at: ordinal).phase != .waiting || plan.ledger.card(at: ordinal) != nil {
            if hasEnded, !registry.table.provider(of: plan.ledger.device(at: ordinal)).subscribesAtStart { continue }
            guard let start = review(ordinal, in: plan), let request = start.facts.request else { continue }
            if start.facts.sent.phase.isVacant, request.closure == nil {
                reconciler.admit(start.facts.name, to: request)
            } else if isFull[start.facts.provider] {
                records.schedule.check(ordinal, in: plan, at: now + 1_000 + Int64(ordinals.lowerBound % 997))
            } else {
                due.change(request.storedEvent.record.eventMark, from: []) { $0.append(start) }
            }
        }
        for (mark, starts) in due.all {
            guard let request = plan.requests[mark], let pause = reconciler.send(starts, of: request) else { continue }
            records.schedule.check(ordinals.lowerBound, in: plan, at: now + pause)
        }
        return ordinals.count
    }

    private func noteRenewal(_ facts: CardFacts, at ordinal: Int, in plan: StartPlan) {
        guard facts.rules.renews, facts.seen.phone.limitsCardLifetime, let card = facts.sent.card else { return }
        plan.hasCardsToRenew = true
        guard facts.wanted.isStale else { return }
        plan.awaitsFreshState = true
        if facts.seen.hasToken { plan.heldRenewals.updateValue(card.generation, forKey: ordinal) }
    }

    /// Checks the cards whose renewal has waited for this update, unless it is stale too.
    func noteUpdate(_ update: StoredEvent, in plan: StartPlan) {
        guard plan.awaitsFreshState, StaleDate.time(in: update.record) ?? .distantFuture > now else { return }
        plan.awaitsFreshState = false
        records.schedule.checkAll(of: plan, at: now)
    }

    /// Runs `CardRules` for one `CardRecord`, and applies the resulting changes. Returns the decision if it is about a
    /// start, which the caller carries out; otherwise nil.
    private func review(_ ordinal: Int, in plan: StartPlan) -> Due? {
        let name: DeviceName = plan.ledger.device(at: ordinal)
        // A start dated in the future by a wrong clock would be neither renewed nor repeated until that time.
        if let card = plan.ledger.card(at: ordinal), context.now.isFarBefore(stored: card.sentAt) {
            editor.apply(.clockCorrected, at: ordinal, in: plan)
        }
        // A routine list with such a date would hide the stored lists that follow it.
        if isAhead(plan.routineLists[ordinal]) { plan.routineLists.remove(at: ordinal) }
        for _ in 0..<Self.stepsMax where name.isNamed {
            let facts: CardFacts = collector.facts(of: name, in: plan)
            let decision: CardDecision = collector.decision(on: facts)
            if facts.rules.wanted.audience == .left, facts.sent.phase.mayHaveCard {
                audiences.noteKeptCard(of: name, in: plan)
            }
            noteRenewal(facts, at: ordinal, in: plan)
            if let time = facts.rules.missingSince(after: decision) {
                plan.missingSince.updateValue(time, forKey: ordinal)
            } else {
                plan.missingSince.removeValue(forKey: ordinal)
            }
            switch decision.action {
            case .wait(let time):
                if let time { records.schedule.check(ordinal, in: plan, at: max(time, now + 1)) }
                if decision.reason == .startLost, let time, time <= now + Tolerance.startArrival {
                    lastRepeatAt[plan.keyState.shard] = max(time, lastRepeatAt[plan.keyState.shard] ?? .zero)
                }
                return nil
            case .subscribe: subscriptions.resume(facts, at: ordinal, in: plan)
            case .record(let event):
                editor.apply(event, at: ordinal, in: plan)
                if event == .dropped, facts.rules.decideFallback(for: .dropped), let request = facts.request {
                    fallbacks.add(ordinal, of: request)
                }
            case .start, .fail, .adopt: return (ordinal, facts, decision)
            }
        }
        return nil
    }
}
