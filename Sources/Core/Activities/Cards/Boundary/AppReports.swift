package import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Records what an app says about an activity on its device: its update token, its dismissal or its end.
package struct AppReports {
    let context: OwnerContext
    let registry: DeviceRegistry
    let tokens: UpdateTokens
    let records: StartRecords
    let limits: StartLimits
    let editor: CardEditor
    let staleDates: StaleDateSender

    /// Records in the device's `CardRecord` that its app has registered an update token. If the token is certainly for
    /// this instance, a start that is still in its lane is recalled, because it would create a second card.
    package func noteToken(_ token: TokenEntry, of instance: UInt32, _ input: RegisterInput) {
        guard input.deviceName.isNamed else { return }
        let isPlaced: Bool = input.instance != nil || input.run != nil
        let plan = records[token.keyState]
        let isCertain = isPlaced || instance == 1
        if isPlaced, instance > 1 { token.markForestallingStart() }
        guard let plan, plan.instance == instance, let ordinal = plan.holders.record(namedBy: input.deviceName) else {
            return
        }
        let wasSending: Bool = plan.ledger.status(at: ordinal).phase == .sending
        records.scheduleRenewal(at: ordinal, in: plan)
        staleDates.noteToken(token.destination, at: ordinal, in: plan)
        let event: CardEvent = .tokenRegistered(generation: input.generation, isCertain: isCertain)
        guard editor.apply(event, at: ordinal, in: plan).contains(.store) else { return }
        if !plan.ledger.hasCards, registry.table.hasEndedTopics,
            registry.table.profileWithoutTopics(of: plan.ledger.device(at: ordinal))?.endedTopics.isEmpty == false
        {
            records.schedule.check(ordinal, in: plan, at: context.now.wall)
        }
        if wasSending, isCertain { recall(ordinal, in: plan) }
    }

    /// Records that the app has ended the card on its device, or that the user has dismissed it. `known` is the device
    /// and instance of the update token just removed; nil if that token was unknown.
    func noteEnd(_ end: ActivityEnd, of keyState: KeyState, _ input: RegisterInput, _ known: TokenOwner?) {
        if end == .dismissed, context.settings.emitsFeedback { emitDismissal(of: keyState, input, known) }
        // An app may report a dismissal hours after the end, so an unknown token need not be of the newest instance.
        guard (known?.instance ?? input.instance ?? 1) == keyState.instance else { return }
        if let known, records[keyState] == nil {
            keyState.countClosedCard(of: known.instance, in: counter(for: end, of: keyState))
        }
        var device = input.deviceName
        if let known, !known.device.isEmpty {
            device.device = known.device
            if !known.user.isEmpty { device.user = known.user }
        }
        guard device.isNamed, device.isShort, end == .dismissed || records[keyState] != nil else { return }
        let plan = records.plan(of: keyState)
        guard plan.instance == keyState.instance else { return }
        defer { records.flush(plan) }
        if let ordinal = plan.holders.record(namedBy: device) {
            if plan.ledger.status(at: ordinal).phase == .sending || plan.ledger.hasCards { recall(ordinal, in: plan) }
            editor.apply(.reportedClosed(end), at: ordinal, in: plan)
            return
        }
        guard end == .dismissed else { return }
        guard limits.hasRoom(in: plan), mayAddDismissal(keyState, input, hadToken: known != nil) else {
            return context.outbox.counters.startsDropped += 1
        }
        editor.apply(.reportedClosed(.dismissed), to: device, at: nil, in: plan)
    }

    /// Records that a sign-out has taken the card off the phone, so that the device may be started again if its user
    /// returns.
    package func noteSignOutEnd(of owner: TokenOwner) {
        guard let plan = records[owner.keyState], plan.instance == owner.instance,
            let ordinal = plan.ledger.ordinal(
                of: DeviceName(app: plan.ledger.app, user: owner.user, device: owner.device))
        else { return }
        editor.apply(.tokenSignedOut, at: ordinal, in: plan)
    }

    /// Records that APNs has called a card's token dead. Only a later list can tell that from a swipe. That may
    /// be the phone's first, as after an import.
    func noteDeadToken(of owner: TokenOwner) {
        let device = DeviceName(app: owner.keyState.account.app, user: owner.user, device: owner.device)
        guard owner.keyState.isUsed, context.shards.serves(owner.keyState.shard), !owner.keyState.hasEnded,
            let plan = records[owner.keyState], plan.instance == owner.instance,
            let ordinal = plan.ledger.ordinal(of: device), records.policy(of: plan) != nil
        else { return }
        // A record's page is written later than its token's row, and a crash may have come in between.
        if ordinal >= plan.pages.firstOrdinal, plan.ledger.status(at: ordinal).awaitsToken {
            editor.apply(.tokenRegistered(generation: nil, isCertain: false), at: ordinal, in: plan)
        }
        editor.apply(.tokenDied, at: ordinal, in: plan)
    }

    private func counter(for end: ActivityEnd, of keyState: KeyState) -> WritableKeyPath<ClosedCards, Int32> {
        if end == .dismissed { return \.dismissedCount }
        let grownAt: WallTime = keyState.hasRunMemory ? keyState.runMemory.grownAt : .zero
        return mayHaveRunOut(since: grownAt > .zero ? grownAt : nil, at: context.now) ? \.lateEndedCount : \.endedCount
    }

    /// Emits `dismissed` feedback, unless the dismissal is already recorded or the activity's end has been sent.
    private func emitDismissal(of keyState: KeyState, _ input: RegisterInput, _ known: TokenOwner?) {
        let instance: UInt32 = known?.instance ?? input.instance ?? 1
        var device: DeviceName = input.deviceName
        if let known, !known.device.isEmpty { device.device = known.device }
        if let known, !known.user.isEmpty { device.user = known.user }
        guard known != nil || device.isNamed && instance == keyState.instance else { return }
        // After an end, iOS removes the card by itself, and the app cannot always tell that from a swipe.
        guard instance >= keyState.instance else { return }
        if instance == keyState.instance, let last = keyState.newest, last.isEnd, last.isReleased { return }
        if let plan = records[keyState], plan.instance == instance, let ordinal = plan.holders.record(namedBy: device) {
            guard known != nil || plan.ledger.status(at: ordinal).phase != .closed(.dismissed) else { return }
            if device.user.isEmpty { device = plan.ledger.device(at: ordinal) }
        }
        let key: Key = keyState.key.with(instance: instance)
        context.outbox.emit(.notice(.feedback(.dismissed(key, device, registry.table.provider(of: device)))))
    }

    private func recall(_ ordinal: Int, in plan: StartPlan) {
        for request in editor.recallStarts(at: ordinal, in: plan) { request.storedEvent.noteFoundRunning() }
    }

    /// Whether a `CardRecord` may be added just to remember a dismissal, which is kept as long as the key. If the
    /// device had an update token or has a profile, it counts against the token limit. Other devices have their own
    /// limit, because a producer could invent any number.
    private func mayAddDismissal(_ keyState: KeyState, _ input: RegisterInput, hadToken: Bool) -> Bool {
        guard !records.isFull(for: keyState.creator, app: keyState.account.app, most: input.tokensMax) else {
            return false
        }
        let count = records.dismissalsByCreator[keyState.creator]
        guard hadToken || registry.table.hasProfile(input.deviceName) else {
            return count < context.settings.unknownDeviceDismissalsMax
        }
        return !tokens.isFull(for: keyState.creator, app: keyState.account.app, most: input.tokensMax, adding: count)
    }
}
