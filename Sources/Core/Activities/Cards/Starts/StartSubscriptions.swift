import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Subscribes the devices that have no update tokens: on Android, an accepted start takes the place of the app's
/// registration. The subscriber is an ordinary token from then on.
final class StartSubscriptions {
    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let records: StartRecords

    init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer, records: StartRecords) {
        (self.context, self.registry, self.events, self.records) = (context, registry, events, records)
    }

    func address(of variant: StartComposer.Variant, _ request: StartRequest) -> CardAddress? {
        guard variant.provider.subscribesAtStart else { return nil }
        let id: UInt64 = CardEnvelopes.id(of: request.storedEvent, in: request.keyState)
        return CardAddress(start: id, generation: variant.generation, floor: variant.floor)
    }

    func envelope(of card: CardAddress, _ request: StartRequest) -> CardEnvelope {
        var content: CardEnvelope.Content = CardEnvelope.Content(
            activity: Array(request.keyState.stem.ownNameBytes), instance: request.plan.instance,
            generation: card.generation, floor: card.floor)
        (content.start, content.began) = (Array(request.storedEvent.record.payload), request.plan.createdAt)
        return CardEnvelope(content)
    }

    /// Call it when a start may have reached the device, after its record has been updated.
    func subscribe(_ device: Destination, after attempt: StartPlan.Attempt) {
        let (plan, place): (StartPlan, Int) = (attempt.request.plan, attempt.place)
        let (keyState, name): (KeyState, DeviceName) = (plan.keyState, plan.ledger.device(at: place))
        guard name.isNamed, let address = attempt.card, var card = plan.ledger.card(at: place) else { return }
        cancel(at: place, in: plan)
        let destination: Destination = address.subscriber(of: device)
        guard events.tokens.active[destination] == nil, events.tokens.hasRoom(for: destination, keyState, plan.instance)
        else { return context.outbox.counters.startsDropped += 1 }
        // A token that has left its device keeps the time of the start, so that a sign-out since then covers it.
        let isCurrent: Bool = registry.table.owner(of: device) == name
        var row: TokenRow = TokenRow(
            activity: keyState.rowKey, instance: plan.instance,
            registeredAtMilliseconds: isCurrent ? registry.timeAfterSignOut(of: name) : card.sentAt, user: name.user,
            device: name.device)
        row.producer = attempt.request.storedEvent.record.producer
        // The card may have been ended while its start was under way.
        let state: StartState = plan.ledger.status(at: place).state
        row.isReplaced = !state.mayHaveCard || address.generation < card.floor && card.fate != .restarted
        let token: TokenEntry = events.tokens.addToken(destination, keyState, row)
        token.setServed(true)
        context.buffer.write(keyState.shard, token.stored)
        guard !row.isReplaced else { return }
        if state != .joined { records.set(.joined, adding: .onAndroid, at: place, in: plan) }
        if card.confirmed < card.generation {
            card.confirm(card.generation)
            records.setCard(card, at: place, in: plan)
        }
        if !isCurrent { records.schedule.check(place, in: plan, at: context.now.wallMilliseconds) }
        welcome(token, after: attempt, sentAt: card.sentAt)
    }

    /// Stops the updates of a card that has gone, without telling the phone. A token that an app has registered stays.
    func cancel(at place: Int, in plan: StartPlan) {
        guard plan.keyState.tokenCount > 0 || events.tokens.quarantine.count > 0 else { return }
        let name: DeviceName = plan.ledger.device(at: place)
        let owner: TokenOwner = TokenOwner(
            keyState: plan.keyState, instance: plan.instance, user: name.user, device: name.device)
        for held in events.tokens.quarantine.count > 0 ? events.tokens.quarantine.destinations(of: owner) : []
        where held.provider.subscribesAtStart {
            events.tokens.removeQuarantined(held)
        }
        guard let token = events.tokens.active[owner], token.destination.provider.subscribesAtStart else { return }
        context.buffer.recall(from: token, of: plan.keyState)
        events.settler.removeToken(token.destination)
    }

    /// Gives the subscriber what its start did not carry.
    private func welcome(_ token: TokenEntry, after attempt: StartPlan.Attempt, sentAt: Int64) {
        let keyState: KeyState = token.keyState
        guard let newest = keyState.newest, !newest.isStart else { return }
        guard newest.born != attempt.state || !newest.isReleased else {
            return keyState.catchUp(token, hasSettled: true)
        }
        // No earlier message can have brought the alert of an event that came after the first start.
        if attempt.purpose == .first, newest.record.acceptedAtMilliseconds >= sentAt { token.allowAlerts() }
        events.settler.welcome(token)
    }
}
