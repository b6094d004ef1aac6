import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Starts a device again when its card nears the eight-hour limit, or when the phone reports that it never got the
/// card (Docs/Renewal.md). The record keeps its state meanwhile, because the old card may still be there.
final class Renewer {
    private typealias Due = (place: Int, purpose: StartPurpose)

    /// Some milliseconds' work, and what a check costs apart from its records.
    private static let recordsPerTurn: Int = 2_048
    private static let checkCost: Int = 8
    /// Most starts of one activity in flight.
    private static let inFlightMax: Int = 2_048
    /// An activity without events for this long counts as abandoned.
    private static let idleMillisecondsMax: Int64 = 72 * 3_600_000

    /// The requests whose devices may be started again, including closed ones.
    private let index: AudienceIndex = AudienceIndex()
    private var changed: FIFO<DeviceName> = FIFO()
    /// The settings and the registry's generation under which the checks were scheduled.
    private var policies: [UInt16: CardPolicy]
    private var generation: Int = 0

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let records: StartRecords
    private let limits: StartLimits
    private let conditions: StartConditions
    private let sender: StartSender

    init(
        context: OwnerContext, registry: DeviceRegistry, tokens: UpdateTokens, records: StartRecords,
        limits: StartLimits, conditions: StartConditions, sender: StartSender
    ) {
        self.context = context
        self.registry = registry
        self.tokens = tokens
        self.records = records
        self.limits = limits
        self.conditions = conditions
        self.sender = sender
        policies = context.settings.cardPolicies
    }

    private var now: Int64 { context.now.wallMilliseconds }

    /// In milliseconds since boot.
    var deadline: Int64 {
        let time: Int64? = changed.isEmpty ? records.schedule.nextTime : now
        return time.map { context.now.bootMilliseconds + max(1, $0 - now) } ?? .max
    }

    // MARK: Requests

    func watch(_ request: StartRequest) {
        guard !request.isWatched, records.policy(of: request.plan) != nil else { return }
        request.isWatched = true
        index.add(request)
    }

    func unwatch(_ request: StartRequest) {
        if request.isWatched { index.remove(request) }
        request.isWatched = false
    }

    /// Whether a closed request may be needed for its attributes.
    func needs(_ request: StartRequest) -> Bool {
        guard let policy = records.policy(of: request.plan) else { return false }
        guard !request.hasTopics else { return true }
        let plan: StartPlan = request.plan
        return request.targets.recipients.contains { recipient in
            policy.renews
                || registry.table.devices(of: recipient, app: plan.ledger.app).contains { device in
                    let state: StartState? = plan.ledger.place(of: device).map { plan.ledger.status(at: $0).state }
                    return state?.mayHaveCard == true && state != .joined
                }
        }
    }

    /// Whether a card of the activity is still to be renewed.
    func isRenewing(_ keyState: KeyState) -> Bool {
        guard let plan = records[keyState], records.policy(of: plan)?.renews == true else { return false }
        return !plan.hasEnded(now: context.now) && !isAbandoned(keyState) && plan.cardChecks.contains { $0 < .max }
    }

    func noteChanged(_ devices: [DeviceName]) {
        for device in index.isEmpty ? [] : devices { changed.append(device) }
    }

    // MARK: Checks

    func takeTurn() {
        if policies != context.settings.cardPolicies || generation != registry.generation {
            (policies, generation) = (context.settings.cardPolicies, registry.generation)
            for (_, plan) in records.plans.all { records.schedule.checkAll(of: plan, at: now) }
        }
        var left: Int = Self.recordsPerTurn
        let effort = Effort(in: registry.table)
        while left - effort.spent > Self.recordsPerTurn / 2, let device = changed.removeFirst() {
            left -= 1
            for request in index.requests(naming: device) + index.requests(followedBy: device, in: registry.table) {
                left -= 1
                if let place = request.plan.ledger.place(of: device) { check(place..<place + 1, in: request.plan) }
            }
        }
        while left > effort.spent, let (plan, places) = records.schedule.takeDue(now) {
            left -= Self.checkCost + check(places, in: plan)
        }
    }

    /// Starts the devices that are due and schedules the others. Returns how many records it has looked at.
    @discardableResult private func check(_ places: Range<Int>, in plan: StartPlan) -> Int {
        guard !places.isEmpty, !plan.hasEnded(now: context.now), let policy = records.policy(of: plan) else { return 0 }
        guard context.shards.releases(plan.keyState.shard), context.knowsDevices, context.featureLevel.supports(.cards),
            plan.attempts.count < Self.inFlightMax, plan.anchor.map(conditions.hasStaleRegistry) != true
        else {
            // Spreading the blocks over a second lets them use the room as it appears.
            records.schedule.check(places.lowerBound, in: plan, at: now + 100 + Int64(places.lowerBound % 997))
            return 0
        }
        var due: LargeMap<UInt64, [Due]> = LargeMap()
        for place in places {
            guard let card = plan.ledger.card(at: place), let purpose = purpose(card, at: place, in: plan, policy)
            else { continue }
            due.change(card.request, from: []) { $0.append((place, purpose)) }
        }
        for (mark, devices) in due.all {
            guard let request = plan.requests[mark] else { continue }
            let choices: [StartSelector.Choice] = maySend(request) ? devices.compactMap { choose($0, request) } : []
            if !choices.isEmpty { sender.send(choices, of: request, counts: false) }
            guard choices.count < devices.count else { continue }
            let pause: Int64 = policy.renews ? policy.timeout(ofAttempt: 1) : 600_000
            records.schedule.check(places.lowerBound, in: plan, at: now + pause)
        }
        return places.count
    }

    /// Why the device needs a start now, if it does. Otherwise its renewal is scheduled.
    private func purpose(_ card: Card, at place: Int, in plan: StartPlan, _ policy: CardPolicy) -> StartPurpose? {
        let state: StartState = plan.ledger.status(at: place).state
        guard state.mayHaveCard || state == .sending, card.generation < .max else { return nil }
        let renewal: StartPurpose = .renewal(attempt: min(card.attempts, .max - 1) + 1)
        if state != .joined || card.isRenewing, state != .sending, card.expiresAt < now,
            registry.table.profileWithoutTopics(of: plan.ledger.device(at: place))?.hasMissed(card, of: plan) == true
        {
            if card.isRenewing || card.confirmed > 0 { return policy.renews ? renewal : nil }
            return plan.requests[card.request]?.storedEvent.isExpired(now: context.now) == false ? .restart : nil
        }
        guard let time = policy.renewalTime(of: card) else { return nil }
        guard time <= now, state != .sending else {
            records.schedule.check(place, in: plan, at: time > now ? time : now + 1_000)
            return nil
        }
        // Without a live token, the user has probably removed the card or never had it.
        let isShown: Bool = card.isOnChannel || tokens.reportedToken(of: plan.ledger[place], plan.keyState) != nil
        return isShown || card.isRenewing ? renewal : nil
    }

    private func maySend(_ request: StartRequest) -> Bool {
        let keyState: KeyState = request.keyState
        guard let state = keyState.current, !state.isRetired, !isAbandoned(keyState), context.mayStart(request),
            state.isReleased || context.mayLeave(state.record, keyState)
        else { return false }
        // The updates and the end may go only to the producer's own channel, which this activity knows nothing about.
        if request.options.followsChannel, state.isStart { return false }
        return CardLabel.fits(
            Array(request.storedEvent.record.payload), activity: keyState.key.name, targets: request.targets)
    }

    private func isAbandoned(_ keyState: KeyState) -> Bool {
        guard let newest = keyState.newest?.record else { return true }
        return now - max(newest.acceptedAtMilliseconds, newest.notBeforeMilliseconds ?? 0) > Self.idleMillisecondsMax
    }

    private func choose(_ due: Due, _ request: StartRequest) -> StartSelector.Choice? {
        let name: DeviceName = request.plan.ledger.device(at: due.place)
        let producer: UInt32 = StartTime.number(of: request.storedEvent.record.producer)
        guard let device = registry.table.candidate(name, attributesType: request.options.attributesType),
            let token = device.token, token.fault == nil, device.activitiesEnabled != false,
            request.targets.stillIncludes(name, in: registry.table), !limits.isLimited(name, producer)
        else { return nil }
        let key = StartPlan.Token(token.destination)
        guard !request.plan.attempts.contains(key) else { return nil }
        limits.count(name, producer, for: request)
        return StartSelector.Choice(place: due.place, device: device, token: token, key: key, purpose: due.purpose)
    }
}
