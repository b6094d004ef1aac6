import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Subscribes Android devices to an activity when their start is accepted, since they register no update tokens. The
/// subscriber is handled like an update token from then on.
///
/// Its row is stored before the start leaves. A sign-out deletes the FCM token from the registry, so after a crash only
/// that row can say where to send the card's removal. It is written again only if it has changed by the response.
struct StartSubscriptions {
    let context: OwnerContext
    let registry: DeviceRegistry
    let events: EventLayer
    let records: StartRecords
    let editor: CardEditor

    func address(of variant: StartComposer.Variant, _ request: StartRequest) -> CardAddress? {
        guard variant.provider.subscribesAtStart else { return nil }
        let id: UInt64 = CardEnvelopes.id(of: request.storedEvent, in: request.keyState)
        return CardAddress(start: id, generation: variant.generation, floor: variant.floor)
    }

    /// Stores the subscriber of a start that is about to leave, in place of the device's present one. Only the next
    /// owner would read the row. Call `release` when the start is over.
    func reserve(_ device: Destination, for attempt: StartPlan.Attempt) {
        guard let key = reservedKey(of: device, for: attempt) else { return }
        let plan: StartPlan = attempt.request.plan
        if let present = attempt.formerSubscriber.flatMap({ events.tokens.active[$0] }) {
            context.buffer.write(plan.keyState.shard, present.stored.tombstone)
        }
        let name: DeviceName = plan.ledger.device(at: attempt.ordinal)
        let row: TokenRow = row(of: name, in: plan, at: context.now.wall, isRegistered: true)
        let stored: RowContent = row.stored(key: key)
        // The shard's table keeps a row that borrows already, so the subscriber can share it without another write.
        context.buffer.reserve(plan.keyState.shard, stored.borrowingFCMToken(from: device))
    }

    /// Undoes `reserve`, unless the start has subscribed the device.
    func release(_ device: Destination, after attempt: StartPlan.Attempt) {
        deleteRow(of: device, for: attempt)
        if let former = attempt.formerSubscriber.flatMap({ events.tokens.active[$0] }) {
            context.buffer.write(former.keyState.shard, former.stored)
        }
    }

    func deleteRow(of device: Destination, for attempt: StartPlan.Attempt) {
        guard let key = reservedKey(of: device, for: attempt) else { return }
        context.buffer.write(attempt.request.keyState, .token, key, nil)
    }

    /// Ends or renames each loaded subscriber whose card was taken away or inherited while its start was in flight.
    func correctLoaded(in plan: StartPlan) {
        guard plan.keyState.subscribers.count(of: plan.instance, at: .fcm) > 0 else { return }
        for ordinal in plan.ledger.indices where plan.ledger.card(at: ordinal) != nil {
            guard !plan.ledger.status(at: ordinal).phase.mayHaveCard,
                let token = editor.subscriber(at: ordinal, in: plan)
            else { continue }
            let holder: Int = plan.holders.heir(of: ordinal) ?? ordinal
            var row: TokenRow = token.row
            (row.user, row.device) = plan.ledger.withName(at: holder) { (Array($0), Array($1)) }
            row.isReplaced = !plan.ledger.status(at: holder).phase.mayHaveCard
            events.tokens.remove(token.destination)
            let corrected: TokenEntry = events.tokens.addToken(token.destination, plan.keyState, row)
            corrected.setServed(true)
            context.buffer.write(plan.keyState.shard, corrected.stored)
        }
    }

    /// Nil if the start is not for Android, or a subscriber has its address.
    private func reservedKey(of device: Destination, for attempt: StartPlan.Attempt) -> [UInt8]? {
        guard let address = attempt.card?.subscriber(of: device), events.tokens.active[address] == nil else {
            return nil
        }
        return events.tokens.tokenKey(address)
    }

    /// Subscribes an Android device, and has it sent any state that its start lacked. Call it when a start may have
    /// reached the device, after its `CardRecord` has been updated.
    func subscribe(_ device: Destination, after attempt: StartPlan.Attempt) {
        let plan: StartPlan = attempt.request.plan
        // A guest may have signed in while the start was in flight.
        let ordinal: Int = plan.holders.heir(of: attempt.ordinal) ?? attempt.ordinal
        let hasUpdate: Bool = plan.keyState.newest?.isStart == false
        let wasSubscribed: Bool =
            hasUpdate && editor.subscriber(at: ordinal, in: plan)?.destination.deviceToken == device
        guard let address = attempt.card, let sentAt = plan.ledger.card(at: ordinal)?.sentAt,
            let token = add(address, of: device, at: ordinal, in: plan, start: attempt.request, decidedAt: sentAt),
            hasUpdate, let newest = plan.keyState.newest
        else { return }
        // Only a first card whose start carried the newest state is up to date. A phone that had the card before may
        // have seen this timestamp with an older state, and would drop the start's state.
        guard newest.originalSequence != attempt.state || !newest.isReleased || address.generation > 1 else {
            events.monitor.unmarkTokenless(plan.keyState)
            return plan.keyState.catchUp(token, hasSettled: true)
        }
        // Let an event that came after the start keep its alert, since no other message can have delivered that.
        if !wasSubscribed, newest.originalSequence != attempt.state, newest.record.acceptedAtMilliseconds >= sentAt {
            token.allowAlerts()
        }
        // The same holds for an alert that a plain update or the end has followed since.
        if !wasSubscribed, let alert = plan.keyState.lateAlert, alert.event !== newest,
            alert.event.originalSequence > attempt.state, alert.event.record.acceptedAtMilliseconds >= sentAt
        {
            token.oweLateAlert()
            if newest.isEnd, !alert.fits(before: newest) { newest.requireFreshTimestamp() }
        }
        events.settler.welcome(token)
    }

    /// Takes an Android card away whose start was in flight when the next instance began. The end of its own instance
    /// has found no subscriber, so the device is subscribed as replaced, which sends it a removal.
    func removeCard(of device: Destination, afterOvertaken attempt: StartPlan.Attempt) {
        let plan: StartPlan = attempt.request.plan
        guard plan.keyState.isUsed, plan.instance < plan.keyState.instance,
            let destination = attempt.card?.subscriber(of: device), events.tokens.active[destination] == nil,
            let name = registry.table.owner(of: device)
        else { return }
        var row: TokenRow = row(of: name, in: plan, at: context.now.wall, isRegistered: true)
        row.producer = attempt.request.storedEvent.record.producer
        row.isReplaced = true
        let token: TokenEntry = events.tokens.addToken(destination, plan.keyState, row)
        token.setServed(true)
        token.move(intoEqual: context.buffer.confirm(plan.keyState.shard, token.stored))
    }

    /// Subscribes a device that may have its card already. It gets the newest event, which can also create the card.
    func resume(_ facts: CardFacts, at ordinal: Int, in plan: StartPlan) {
        guard let card = facts.sent.card, let device = facts.device?.token?.destination,
            let start = plan.requests[card.request] ?? plan.anchor,
            registry.table.isServed(facts.name, by: plan.keyState)
        else { return }
        let address = CardAddress(
            start: CardEnvelopes.id(ofStart: card.request, instance: plan.instance, in: plan.keyState),
            generation: card.generation, floor: card.floor)
        guard
            let token = add(
                address, of: device, at: ordinal, in: plan, start: start, decidedAt: context.now.wall)
        else { return }
        if plan.keyState.newest?.isStart == false { events.settler.welcome(token) }
    }

    /// Subscribes an Android card in place of the device's former subscriber. Returns nil if the card is no longer
    /// wanted, or its address is already in use. The limits on tokens were checked before the start, so starts in
    /// flight can exceed them.
    private func add(
        _ address: CardAddress, of device: Destination, at ordinal: Int, in plan: StartPlan, start: StartRequest,
        decidedAt time: WallTime
    ) -> TokenEntry? {
        let keyState: KeyState = plan.keyState
        let name: DeviceName = plan.ledger.device(at: ordinal)
        guard name.isNamed else { return nil }
        editor.unsubscribe(at: ordinal, in: plan)
        let destination: Destination = address.subscriber(of: device)
        guard events.tokens.active[destination] == nil else {
            context.outbox.counters.startsDropped += 1
            return nil
        }
        let isCurrent: Bool = registry.table.owner(of: device) == name
        var row: TokenRow = row(of: name, in: plan, at: time, isRegistered: isCurrent)
        row.producer = start.storedEvent.record.producer
        row.isReplaced = !CardRules.keepsSubscriber(of: address.generation, plan.ledger.record(at: ordinal))
        let token: TokenEntry = events.tokens.addToken(destination, keyState, row)
        token.setServed(true)
        token.move(intoEqual: context.buffer.confirm(keyState.shard, token.stored))
        guard !row.isReplaced else { return nil }
        editor.apply(.subscribed, at: ordinal, in: plan)
        if !isCurrent { records.schedule.check(ordinal, in: plan, at: context.now.wall) }
        return token
    }

    /// The subscriber of a registered device comes after all known sign-outs, whatever the clocks say.
    private func row(of name: DeviceName, in plan: StartPlan, at time: WallTime, isRegistered: Bool) -> TokenRow {
        let signOut: SignOut? = isRegistered ? registry.signOuts.covering(name) : nil
        return TokenRow(
            activity: plan.keyState.rowKey, instance: plan.instance,
            registeredAtMilliseconds: signOut.map { max(time, $0.stopsUpTo + 1) } ?? time, user: name.user,
            device: name.device)
    }
}
