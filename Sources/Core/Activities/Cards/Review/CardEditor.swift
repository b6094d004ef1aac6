import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Changes the record of a card that has appeared, gone, or moved to another name of its phone.
final class CardEditor {
    let records: StartRecords
    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let sender: StartSender
    private let overdue: OverdueStarts

    init(
        context: OwnerContext, registry: DeviceRegistry, events: EventLayer, records: StartRecords, sender: StartSender,
        overdue: OverdueStarts
    ) {
        (self.context, self.registry, self.events) = (context, registry, events)
        (self.records, self.sender, self.overdue) = (records, sender, overdue)
    }

    var subscriptions: StartSubscriptions { sender.subscriptions }

    func confirm(_ facts: CardFacts, at place: Int, in plan: StartPlan) {
        guard var card = facts.sent.card else { return }
        (card.hasPredecessor, card.attempts, card.repeats) = (card.isReplacing, 0, 0)
        if card.isOnChannel || !card.isReplacing { card.confirm(card.generation) }
        records.setCard(card, at: place, in: plan)
        guard card.isOnChannel || !facts.sent.state.mayHaveCard else { return }
        records.set(
            card.isOnChannel ? .channel : facts.seen.hasToken ? .joined : .pending, adding: .accepted, at: place,
            in: plan)
        overdue.watch(place, in: plan, attributesType: [])
    }

    func end(as state: StartState, _ fate: Card.Fate, sendsEnd: Bool, at place: Int, in plan: StartPlan) {
        let (device, former): (DeviceName, StartState) = (
            plan.ledger.device(at: place), plan.ledger.status(at: place).state
        )
        for token in plan.attempts.isEmpty ? [] : registry.table.tokens(of: device) {
            sender.recall(from: token.destination, in: plan)
        }
        if sendsEnd { endToken(at: place, in: plan) }
        // A sign-out ends the subscriber itself.
        if state != .signedOut { subscriptions.cancel(at: place, in: plan) }
        records.set(state, at: place, in: plan)
        if fate != .unchanged { retire(as: fate, at: place, in: plan) }
        guard state == .dismissed, former != .dismissed, context.settings.emitsFeedback else { return }
        let key: Key = plan.keyState.key.with(instance: plan.instance)
        context.outbox.emit(.notice(.feedback(.dismissed(key, device, registry.table.provider(of: device)))))
    }

    func retire(as fate: Card.Fate, at place: Int, in plan: StartPlan) {
        var card: Card = plan.ledger.card(at: place) ?? Card(sentAt: context.now.wallMilliseconds)
        card.retire(as: fate)
        records.setCard(card, at: place, in: plan)
    }

    /// Takes the card off the screen, if it has a token.
    func endToken(at place: Int, in plan: StartPlan) {
        guard
            let token = events.tokens.tokenToEnd(
                of: plan.ledger.device(at: place), instance: plan.instance, plan.keyState)
        else { return }
        token.markReplaced()
        context.buffer.recall(from: token, of: plan.keyState)
        events.tokens.remove(token.destination)
        events.signOutEnds.begin(for: token)
        events.settler.review(plan.keyState)
    }

    /// A card that the app started itself is renewed with the attributes of the start that it made unnecessary.
    func adopt(_ facts: CardFacts, at place: Int, for request: StartRequest) {
        guard records.policy(of: request.plan) != nil, let since = facts.seen.tokenSince else { return }
        let generation: UInt16 = facts.sent.card?.generation ?? 0
        records.setCard(
            Card(request: request.storedEvent.record.eventMark, sentAt: since, generation: generation), at: place,
            in: request.plan)
    }

    /// Moves the record of the phone's former name to its present one, and returns its place. A guest who signs in
    /// keeps the card. A new device ID may be a new installation, so it gets another, quietly, if the app can
    /// remove a duplicate.
    func inherit(_ facts: CardFacts, at known: Int?, in plan: StartPlan) -> Int? {
        guard plan.ledger.hasAnonymous || facts.device?.hasCardFields == true, facts.sent.isVacant,
            let place = formerPlace(of: facts.name, in: plan)
        else { return nil }
        var former: Sent = plan.ledger.sent(at: place)
        let own: UInt16 = facts.sent.card?.generation ?? 0
        guard !former.isVacant || known == nil || own < former.card?.generation ?? 0 else { return nil }
        // The former name may come back, as a guest does after a sign-out.
        let vacated: Card? = former.card.map { Self.withdrawn($0, above: 0) }
        let keepsCard: Bool =
            former.card == nil
            || plan.ledger.device(at: place).device == facts.name.device && own < former.card?.generation ?? .max
        // A producer's end for the user also covers the user's new installations.
        if !keepsCard, facts.wanted.isRevoked, facts.sent.card == nil { return nil }
        if former.state == .sending || former.state.mayHaveCard {
            if former.state != .channel, former.card == nil { former.status.state = .joined }
            if former.state == .sending { former.status.state = .unknown }
            if !keepsCard {
                (former.status.state, former.card) = (.ended, former.card.map { Self.withdrawn($0, above: own) })
            }
        } else if former.isVacant {
            former.card = former.card.map { Self.withdrawn($0, above: own) }
        }
        subscriptions.cancel(at: place, in: plan)
        records.set(.ended, at: place, in: plan)
        records.setCard(vacated, at: place, in: plan)
        let status: StartLedger.Status = StartLedger.Status(
            state: former.state, marks: former.status.marks.intersection([.ofTopic, .onChannel]))
        let heir: Int = records.put(status, of: facts.name, at: known, in: plan)
        records.setCard(former.card, at: heir, in: plan)
        overdue.watch(heir, in: plan, attributesType: [])
        if former.card != nil { records.schedule.check(heir, in: plan, at: context.now.wallMilliseconds) }
        return heir
    }

    private static func withdrawn(_ card: Card, above generation: UInt16) -> Card {
        var card: Card = card
        card.generation = max(card.generation, generation)
        card.retire(as: .withdrawn)
        return card
    }

    private func formerPlace(of name: DeviceName, in plan: StartPlan) -> Int? {
        let stored: [StartTargets.Recipient] = registry.table.profileWithoutTopics(of: name)?.formerNames ?? []
        let names: [DeviceName] = StartTargets(recipients: stored.reversed() + [.init(user: [], device: name.device)])
            .names(app: name.app)
        for former in names where former != name {
            guard let place = plan.ledger.place(of: former),
                !registry.table.tokens(of: former).contains(where: { $0.destination.kind == .startToken })
            else { continue }
            let sent: Sent = plan.ledger.sent(at: place)
            if !sent.state.mayBeStarted, sent.card != nil || sent.state != .ended {
                return place
            }
        }
        return nil
    }
}
