package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDevices
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import Wire

/// Serves the requests to restart, end and check the cards of one device or user.
package struct CardRequests {
    let context: OwnerContext
    let registry: DeviceRegistry
    let events: EventLayer
    let records: StartRecords
    let collector: FactCollector
    let editor: CardEditor
    let limits: StartLimits

    /// `alsoChanged` are the devices whose cards the caller has dealt with, and that the response counts too.
    package func serve(_ input: CardInput, alsoChanged: Set<DeviceName> = []) {
        guard let shard = context.writableShard(of: input.key, input.origin) else { return }
        guard context.knowsDevices else { return context.outbox.refuseMoved(input.origin) }
        do throws(Fault) {
            let response: CardResponse = try respond(to: input, alsoChanged: alsoChanged)
            context.buffer.respondAfterWrites(shard, input.origin, .cards(response))
        } catch {
            context.outbox.refuseWithoutRetry(input.origin, error)
        }
    }

    private func respond(to input: CardInput, alsoChanged: Set<DeviceName>) throws(Fault) -> CardResponse {
        guard input.key.kind == .activity, input.name.isShort, input.name.isNamed || !input.name.user.isEmpty else {
            throw Fault(.badField, "name an activity, and a user or a device", at: "device")
        }
        let keyState: KeyState? = events.keys.states[input.key]
        if case .check(let generation) = input.operation { return check(generation, input, keyState) }
        guard input.operation == .end || context.settings.cardPolicies[input.name.app] != nil else {
            throw Fault(.badField, "a restart needs `identify_cards = true` in the app's settings")
        }
        guard let keyState else { throw Fault(.unknownKey) }
        guard input.instance ?? 0 <= keyState.instance else {
            throw Fault(.badField, "the current instance is \(keyState.instance)", at: "instance")
        }
        guard input.instance ?? keyState.instance == keyState.instance,
            !keyState.hasEnded || keyState.newest?.isDue(now: context.now) == false
        else { throw keyState.refusal(ofEnded: input.instance ?? keyState.instance) }
        let plan: StartPlan = records.plan(of: keyState)
        defer { records.flush(plan) }
        guard plan.instance == keyState.instance else { return .changed(devices: alsoChanged.count) }
        let all: [CardFacts] = devices(matching: input.name, in: plan).map { collector.facts(of: $0, in: plan) }
        guard limits.hasRoom(in: plan) || all.allSatisfy({ plan.ledger.ordinal(of: $0.name) != nil }) else {
            throw Fault(.producerLimit, "the activity has its maximum of start records")
        }
        let changed: [CardFacts] = all.filter { facts in
            let isChanged: Bool = input.operation == .end ? end(facts, input, plan) : restart(facts, input, plan)
            return isChanged && isServed(facts, plan)
        }
        return .changed(devices: alsoChanged.union(changed.map(\.name)).count)
    }

    /// One device of each user whose cards a producer has ended.
    package func revokedDevices(in keyState: KeyState) -> [DeviceName] {
        guard let plan = records[keyState], plan.instance == keyState.instance else { return [] }
        return plan.ledger.revokedUsers.values.compactMap(\.first).sorted().map(plan.ledger.device)
    }

    /// Records in a new partition that a producer has ended the cards of these devices' users.
    package func revokeUsers(of devices: [DeviceName], in partition: KeyState) {
        let plan: StartPlan = records.plan(of: partition)
        for name in devices where plan.ledger.ordinal(of: name) == nil {
            editor.apply(.revoked(.user), to: name, at: nil, marks: [.ofTopic, .elsewhere], in: plan)
        }
        records.flush(plan)
    }

    /// Whether the plan's key is responsible for the device, which is always so unless it is one part of a split
    /// activity. The other parts still record the end of a user's cards, since the user's next device may fall to them.
    private func isServed(_ facts: CardFacts, _ plan: StartPlan) -> Bool {
        facts.seen.hasToken || registry.table.isServed(facts.name, by: plan.keyState)
    }

    /// The matching devices, including those that have left the registry with a token, an end or a restart.
    private func devices(matching pattern: DeviceName, in plan: StartPlan) -> [DeviceName] {
        guard !pattern.isNamed else { return [pattern] }
        let holders: [DeviceName] = events.tokens.active.tokens(matching: pattern).filter {
            $0.keyState == plan.keyState
        }.map { $0.row.deviceName(app: pattern.app) }
        let ordinals: [Int] = [plan.ledger.revokedUsers, plan.ledger.restartedUsers].flatMap { $0[pattern.user] ?? [] }
        var seen: Set<DeviceName> = []
        return (registry.table.devices(matching: pattern) + holders + ordinals.map(plan.ledger.device)).filter {
            $0.isNamed && seen.insert($0).inserted
        }
    }

    /// The position of the device's `CardRecord` in `plan.ledger`. A device without one gets one in the phase
    /// `closed(.ended)`.
    private func ordinal(of facts: CardFacts, in plan: StartPlan) -> Int {
        if let known = plan.ledger.ordinal(of: facts.name) { return known }
        let marks: CardMarks = [facts.wanted.isByTopic ? .ofTopic : [], isServed(facts, plan) ? [] : .elsewhere]
        return editor.apply(.reportedClosed(.ended), to: facts.name, at: nil, marks: marks, in: plan)
    }

    private func end(_ facts: CardFacts, _ input: CardInput, _ plan: StartPlan) -> Bool {
        guard
            facts.seen.hasToken || facts.request != nil && facts.device != nil
                || plan.ledger.ordinal(of: facts.name) != nil
        else { return false }
        editor.apply(.revoked(input.name.isNamed ? .device : .user), at: ordinal(of: facts, in: plan), in: plan)
        return true
    }

    private func restart(_ facts: CardFacts, _ input: CardInput, _ plan: StartPlan) -> Bool {
        let isRevoked: Bool = facts.rules.isRevoked
        let isIncluded: Bool = facts.request != nil && facts.wanted.audience != .left
        let isReachable: Bool = isIncluded && facts.device != nil && isServed(facts, plan)
        // A restart for a whole user also lifts the producer's end for devices without a record, so do not add one.
        let needsRecord: Bool = isRevoked && (input.name.isNamed || plan.ledger.ordinal(of: facts.name) != nil)
        // Restart a card that was closed on the phone even if the device is outside the audience now, so that it
        // returns when the device follows the topic again. Until then, the phone's lists do not update its record.
        var wasRefused: Bool = facts.sent.phase.isClosed && facts.sent.card != nil
        if facts.sent.phase.mayHaveCard, case .closed = facts.rules.phone.presence { wasRefused = true }
        guard isReachable || needsRecord || wasRefused, !isRevoked || !input.producer.isOfPhones else { return false }
        editor.apply(.restarted, at: ordinal(of: facts, in: plan), in: plan)
        return isReachable
    }

    // MARK: Checks

    private func check(_ generation: UInt16, _ input: CardInput, _ keyState: KeyState?) -> CardResponse {
        guard let keyState else {
            let phone = Seen.Capabilities(registry.table.provider(of: input.name))
            guard case .remove(let reason) = CardRules.decideCheck(ofForgottenOn: phone) else { return .keep(nil) }
            return .remove(reason)
        }
        let instance: UInt32 = input.instance ?? keyState.instance
        var began: WallTime?
        if let plan = records[keyState], plan.instance == instance {
            let rules: CardRules = collector.facts(of: input.name, in: plan).rules
            let isForeign: Bool = collector.isForeign(to: input.name, plan)
            if let reason = rules.decideRemoval(ofCard: generation, isForeign: isForeign) { return .remove(reason) }
            // A cancelled start bears the time of its cancellation, which may follow other starts of the instance.
            if !rules.seen.phone.limitsCardLifetime, let first = plan.anchor, !first.isCancelled {
                began = first.storedEvent.record.acceptedAtMilliseconds
            }
        }
        let last: StoredEvent? = instance == keyState.instance ? keyState.current : keyState.protected
        let isLost: Bool = generation > 0 && goesOnBelow(instance, keyState)
        switch CardRules.decideCheck(in: isLost ? .lost : state(of: instance, last, keyState)) {
        case .remove(let reason): return .remove(reason)
        case .refresh where !context.isAppPaused(keyState):
            let state: CardResponse.State? = last.map {
                .init(payload: Array($0.record.payload), timestampSeconds: keyState.timestampForCheck(of: $0))
            }
            return .keep(state, began: began)
        case .keep, .refresh: return .keep(nil, began: began)
        }
    }

    /// Whether `put` has served an earlier instance since any restore. A backend of events may still begin this one,
    /// and a part of a split activity may only lag.
    private func goesOnBelow(_ instance: UInt32, _ keyState: KeyState) -> Bool {
        guard instance > keyState.instance, keyState.share == nil, !keyState.stem.isOfPartition else { return false }
        return keyState.usesPut && keyState.newest?.isRetired == false
    }

    private func state(of instance: UInt32, _ last: StoredEvent?, _ keyState: KeyState) -> CheckedInstance {
        guard let last, last.record.instance == instance else {
            return instance < keyState.instance ? .superseded : .unknown
        }
        guard last.isReleased, !last.isStart, !last.isRetired else { return .unknown }
        return .released(
            isEnd: last.isEnd, isExpired: last.isExpired(now: context.now),
            awaitsOlder: keyState.unsettled.contains { $0.originalSequence < last.originalSequence && !$0.isStart })
    }
}
