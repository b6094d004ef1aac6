package import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Tells an app's reports about a renewed card from those about the card that it replaces.
package struct CardSuccession {
    /// What a newly registered update token means for the device's current one.
    package enum Role {
        /// A first token, or another one of the same card.
        case ordinary
        /// The token of a renewed card, whose predecessor is to be ended.
        case successor
        /// A late token of a card that has been replaced or taken away, or that is another user's.
        case outdated
    }

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let records: StartRecords
    private let judge: CardJudge

    init(context: OwnerContext, registry: DeviceRegistry, tokens: UpdateTokens, records: StartRecords, judge: CardJudge)
    {
        self.judge = judge
        (self.context, self.registry, self.tokens, self.records) = (context, registry, tokens, records)
    }

    /// A token without a generation is taken for the newest card's.
    package func role(of input: RegisterInput, in keyState: KeyState?, instance: UInt32) -> Role {
        guard let (_, _, card) = find(input.deviceName, keyState, instance) else {
            guard input.producer.isOfPhones, input.generation ?? 0 > 0, let plan = keyState.flatMap({ records[$0] }),
                plan.instance == instance
            else { return .ordinary }
            return judge.isForeign(to: input.deviceName, plan) ? .outdated : .ordinary
        }
        let generation: UInt16 = input.generation ?? card.generation
        if card.fate.isRevoked || generation > 0 && generation < max(card.confirmed, card.floor) { return .outdated }
        return card.isReplacing && generation > card.confirmed ? .successor : .ordinary
    }

    /// Records a successor, in the same batch as its token. Returns the token that it replaces.
    package func confirm(_ input: RegisterInput, in keyState: KeyState) -> TokenEntry? {
        guard let (plan, place, known) = find(input.deviceName, keyState, keyState.instance) else { return nil }
        var (card, status) = (known, plan.ledger.status(at: place))
        card.confirm(input.generation ?? card.generation)
        records.setCard(card, at: place, in: plan)
        if status.state == .channel {
            (status.state, status.marks) = (.joined, status.marks.subtracting(.onChannel).union(.tokenReported))
            records.set(status, at: place, in: plan)
        }
        records.flushSoon()
        return tokens.tokenToEnd(of: plan.ledger.device(at: place), instance: plan.instance, keyState)
    }

    /// Whether a removal is only that of a card with a successor. Until the successor is confirmed, a dismissal of the
    /// old card is the user's and counts.
    package func isOfOldCard(_ input: RegisterInput, _ end: ActivityEnd?, in keyState: KeyState?) -> Bool {
        guard let keyState, records[keyState]?.ledger.hasCards == true else { return false }
        let row: TokenRow? = tokens.active[input.destination]?.row ?? tokens.quarantine[input.destination]?.row
        let device: DeviceName = row?.deviceName(app: input.destination.app) ?? input.deviceName
        let instance: UInt32 = row?.instance ?? input.instance ?? keyState.instance
        guard let (plan, place, card) = find(device, keyState, instance) else {
            // A guest who has just signed in reports cards whose record has not moved yet.
            let guest: DeviceName = DeviceName(app: device.app, user: [], device: device.device)
            guard records[keyState]?.ledger.place(of: guest) != nil else { return false }
            return find(guest, keyState, instance).map { (1..<max(1, $2.floor)).contains(input.generation ?? 0) }
                ?? false
        }
        if card.fate != .unchanged || (1..<max(1, card.floor)).contains(input.generation ?? 0) { return true }
        if end == .ended, card.isReplacing, input.generation ?? (row == nil ? .max : 0) < card.generation {
            return true
        }
        // iOS ends a card whose renewal is late.
        let renewal: Int64 = records.policy(of: plan)?.renewalTime(of: card) ?? .max
        if end == .ended, !card.isRenewing, renewal <= context.now.wallMilliseconds { return true }
        if let row { return row.isReplaced }
        if end == .dismissed, card.isOnChannel, isNewestListed(input.generation, at: place, in: plan) { return false }
        if let generation = input.generation { return generation < card.confirmed }
        return card.confirmed > 0 && !input.destination.place.isEmpty
            && tokens.reportedToken(of: plan.ledger[place], keyState) != nil
    }

    /// APNs may have accepted a channel's renewal that never arrived, and only the phone's list of cards shows that.
    private func isNewestListed(_ generation: UInt16?, at place: Int, in plan: StartPlan) -> Bool {
        guard let generation else { return false }
        let seen: Seen = judge.facts(of: plan.ledger.device(at: place), in: plan).seen
        return seen.listsCards && !seen.cards.contains { $0.generation > generation }
    }

    private func find(_ device: DeviceName, _ keyState: KeyState?, _ instance: UInt32) -> (StartPlan, Int, Card)? {
        guard let keyState, let plan = records[keyState], plan.ledger.hasCards, plan.instance == instance,
            device.isNamed,
            let place = plan.place(meantBy: device), let card = plan.ledger.card(at: place)
        else { return nil }
        return (plan, place, card)
    }
}
