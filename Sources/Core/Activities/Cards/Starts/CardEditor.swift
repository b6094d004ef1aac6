import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Applies `CardEvent`s to `CardRecord`s, and carries out their effects. It is the only caller of `CardRecord.apply`.
final class CardEditor {
    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let records: StartRecords

    init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer, records: StartRecords) {
        self.context = context
        self.registry = registry
        self.events = events
        self.records = records
    }

    /// Applies an event to the `CardRecord` at `ordinal`, carries out the effects and returns them. `attributesType` is
    /// the start's `attributes-type`, for the metric of overdue update tokens.
    @discardableResult
    func apply(_ event: CardEvent, at ordinal: Int, in plan: StartPlan, attributesType: [UInt8] = []) -> CardEffects {
        var record: CardRecord = plan.ledger.record(at: ordinal)
        let effects: CardEffects = record.apply(event, now: context.now.wall)
        perform(effects, of: record, at: ordinal, in: plan, attributesType)
        return effects
    }

    /// Applies an event to a device's `CardRecord`, and returns its position in `plan.ledger`. `known` is that
    /// position; if it is nil, a record with `marks` is added.
    @discardableResult
    func apply(_ event: CardEvent, to device: DeviceName, at known: Int?, marks: CardMarks = [], in plan: StartPlan)
        -> Int
    {
        if let known {
            apply(event, at: known, in: plan)
            return known
        }
        var record = CardRecord(marks: marks)
        let effects: CardEffects = record.apply(event, now: context.now.wall)
        let ordinal: Int = records.add(record.storedStatus, of: device, in: plan)
        perform(effects.subtracting(.store), of: record, at: ordinal, in: plan, [])
        return ordinal
    }

    private func perform(
        _ effects: CardEffects, of record: CardRecord, at ordinal: Int, in plan: StartPlan, _ attributesType: [UInt8]
    ) {
        if effects.contains(.recallStart) { recallStarts(at: ordinal, in: plan) }
        if effects.contains(.endToken) { endToken(at: ordinal, in: plan) }
        if effects.contains(.unsubscribe) { unsubscribe(at: ordinal, in: plan) }
        if !effects.isDisjoint(with: [.store, .storeCard]) {
            records.store(record, withCard: effects.contains(.storeCard), at: ordinal, in: plan)
        }
        if effects.contains(.endRetiredToken) { endToken(at: ordinal, in: plan) }
        if effects.contains(.awaitToken) { records.awaitToken(at: ordinal, in: plan, attributesType: attributesType) }
        if effects.contains(.review) { records.schedule.check(ordinal, in: plan, at: context.now.wall) }
        if effects.contains(.flush) { records.flushSoon() }
        if effects.contains(.reportDismissal), context.settings.emitsFeedback {
            let key = plan.keyState.key.with(instance: plan.instance)
            let device = plan.ledger.device(at: ordinal)
            context.outbox.emit(.notice(.feedback(.dismissed(key, device, registry.table.provider(of: device)))))
        }
    }

    // MARK: Starts

    /// Records which automatic channel the starts of these devices name. The usual first start on the instance's first
    /// channel costs nothing.
    func label(_ group: [StartChoice], as variant: StartComposer.Variant, in plan: StartPlan) {
        guard case .channel = variant.subscription,
            let channel = plan.keyState.channel(of: plan.instance, isMuted: variant.isMuted)
        else { return }
        let replacements: UInt32 = events.keys.channels[channel.key]?.replacements ?? 0
        let label = ChannelLabel(isMuted: variant.isMuted, replacements: replacements)
        guard label != .first || variant.purpose != .first else { return }
        for choice in group { apply(.labeled(label), at: choice.ordinal, in: plan) }
    }

    /// Recalls from the lanes the starts for all tokens of the device at `ordinal`. Returns their `StartRequest`s.
    @discardableResult func recallStarts(at ordinal: Int, in plan: StartPlan) -> [StartRequest] {
        guard !plan.attempts.isEmpty else { return [] }
        return registry.table.tokens(of: plan.ledger.device(at: ordinal)).compactMap {
            recallStart(for: $0.destination, in: plan)
        }
    }

    @discardableResult func recallStart(for token: Destination, in plan: StartPlan) -> StartRequest? {
        let key = StartPlan.Token(token)
        guard let attempt = plan.attempts[key] else { return nil }
        plan.attempts.change(key) { $0.isObsolete = true }
        context.buffer.afterWrites(
            plan.keyState.shard, .offer(PushItem(recalling: plan.keyHandle, upTo: attempt.offer), [token]))
        return attempt.request
    }

    // MARK: Tokens

    private func endToken(at ordinal: Int, in plan: StartPlan) {
        let device: DeviceName = plan.ledger.device(at: ordinal)
        guard !hasNextGuestsToken(device, in: plan),
            let token = events.tokens.tokenToEnd(of: device, instance: plan.instance, plan.keyState)
        else { return }
        token.markReplaced()
        plan.endedTokens?[device] = token
        context.buffer.recall(from: token, of: plan.keyState)
        events.tokens.remove(token.destination)
        events.cardRemovals.begin(for: token)
        events.settler.review(plan.keyState)
        // The device may have further tokens of that run (`TokenRules.mayBeLate`).
        if token.row.run != nil { endToken(at: ordinal, in: plan) }
    }

    /// Whether the device's update token has no user because a guest registered it, after the user had signed out.
    private func hasNextGuestsToken(_ device: DeviceName, in plan: StartPlan) -> Bool {
        let tokens: UpdateTokens = events.tokens
        guard registry.table.slot(of: device) == nil,
            let token = tokens.reportedToken(of: device, instance: plan.instance, plan.keyState)
                ?? tokens.suspendedToken(of: device, instance: plan.instance, plan.keyState),
            let row = tokens.active[token]?.row ?? tokens.quarantine[token]?.row
        else { return false }
        let since: WallTime = tokens.active[token]?.followsSinceMilliseconds ?? row.registeredAtMilliseconds
        return registry.table.slot(of: row.deviceName(app: device.app)) != nil
            && since > registry.signOuts.covering(device)?.stopsUpTo ?? .zero
    }

    /// Removes the subscriber that a start has added for an Android device. An update token that an app has registered
    /// stays.
    func unsubscribe(at ordinal: Int, in plan: StartPlan) {
        if events.tokens.quarantine.count > 0 {
            for held in events.tokens.quarantine.destinations(of: owner(at: ordinal, in: plan))
            where held.provider.subscribesAtStart {
                events.tokens.removeQuarantined(held)
            }
        }
        guard let token = subscriber(at: ordinal, in: plan) else { return }
        context.buffer.recall(from: token, of: plan.keyState)
        events.settler.removeToken(token.destination)
    }

    func subscriber(at ordinal: Int, in plan: StartPlan) -> TokenEntry? {
        guard plan.keyState.tokenCount > 0, let token = events.tokens.active[owner(at: ordinal, in: plan)] else {
            return nil
        }
        return token.destination.provider.subscribesAtStart ? token : nil
    }

    private func owner(at ordinal: Int, in plan: StartPlan) -> TokenOwner {
        let name: DeviceName = plan.ledger.device(at: ordinal)
        return TokenOwner(keyState: plan.keyState, instance: plan.instance, user: name.user, device: name.device)
    }
}
