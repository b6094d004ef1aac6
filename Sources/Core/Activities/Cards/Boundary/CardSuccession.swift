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
    package typealias Role = TokenRole

    let tokens: UpdateTokens
    let records: StartRecords
    let collector: FactCollector
    let editor: CardEditor

    package func role(of input: RegisterInput, in keyState: KeyState?, instance: UInt32) -> Role {
        guard let plan = keyState.flatMap({ records[$0] }), plan.instance == instance else { return .ordinary }
        let hasCards: Bool = input.deviceName.isNamed && (plan.ledger.hasCards || input.generation != nil)
        let known: Int? = hasCards ? holder(ofCardOn: input.deviceName, in: plan) : nil
        let sent: CardRecord = known.map(plan.ledger.record) ?? CardRecord()
        // A record is not kept up after the end, and a guest's token can match that of the phone's former user.
        if let known, input.user.isEmpty || plan.keyState.hasEnded, input.namesPushedCard,
            case let name = plan.ledger.device(at: known),
            !name.user.isEmpty, collector.facts(of: name, in: plan).wanted.audience == .signedOut
        {
            return .outdated
        }
        let isForeign: Bool =
            sent.card == nil && input.producer.isOfPhones && collector.isForeign(to: input.deviceName, plan)
        return CardRules.decideRole(ofToken: input.generation, sent, isForeign: isForeign)
    }

    /// Whether the newest instance has sent the device more than one start, so that it may have several cards.
    package func hasStartedAgain(on device: DeviceName, in keyState: KeyState) -> Bool {
        guard let plan = records[keyState], let ordinal = ordinal(of: device, in: plan) else { return false }
        return plan.ledger.card(at: ordinal)?.generation ?? 0 > 1
    }

    /// Records that the update token of a card which replaces another has arrived. Call it in the batch that stores the
    /// token. Returns the old card's token, which is to be ended; nil if there is none.
    package func confirm(_ input: RegisterInput, in keyState: KeyState) -> TokenEntry? {
        guard let plan = records[keyState], plan.instance == keyState.instance,
            let ordinal = holder(ofCardOn: input.deviceName, in: plan)
        else { return nil }
        editor.apply(.successorRegistered(generation: input.generation), at: ordinal, in: plan)
        return tokens.tokenToEnd(of: plan.ledger.device(at: ordinal), instance: plan.instance, keyState)
    }

    /// Whether an app's removal of an update token concerns only a replaced card, or the card of a forgotten activity
    /// with the same name, and so must not close the current card.
    package func isOfOldCard(_ input: RegisterInput, _ end: ActivityEnd?, in keyState: KeyState?) -> Bool {
        guard let keyState, let plan = records[keyState], plan.ledger.hasCards || input.generation != nil else {
            return false
        }
        let row: TokenRow? = tokens.active[input.destination]?.row ?? tokens.quarantine[input.destination]?.row
        let device: DeviceName = row?.deviceName(app: input.destination.app) ?? input.deviceName
        guard plan.instance == row?.instance ?? input.instance ?? keyState.instance else { return false }
        // A phone that has just signed in may report cards whose record is still under its device ID without a user.
        let guest: Int? = plan.holders.guest(on: device)
        if let generation = input.generation, generation > 0, row == nil, device.isNamed, plan.hasAllRecords {
            let own: [CardRecord] = [plan.holders.record(namedBy: device), guest].compactMap {
                $0.map(plan.ledger.record)
            }
            guard own.contains(where: { $0.mayHaveSent(generation) }) else { return true }
        }
        guard let ordinal = ordinal(of: device, in: plan),
            !CardRules.isSwipe(end, ofGuest: guest.map(plan.ledger.record), user: plan.ledger.record(at: ordinal))
        else {
            return guest.flatMap(plan.ledger.card)?.hasRetired(input.generation ?? 0) == true
        }
        var removal = TokenRemoval(token: .unknown, end: end, generation: input.generation)
        if let row {
            removal.token = row.isReplaced ? .replaced : .current
        } else if !input.destination.addressRange.isEmpty,
            tokens.reportedToken(of: plan.ledger[ordinal], keyState) != nil
        {
            removal.token = .other
        }
        return collector.facts(of: plan.ledger.device(at: ordinal), in: plan).rules.isOfOldCard(removal)
    }

    /// Whether a removal names the device's latest card, which is already retired, as when Live Activities were turned
    /// off. No successor has been sent, so the device's update token is still that card's.
    package func namesRetiredCard(_ input: RegisterInput, in keyState: KeyState?) -> Bool {
        guard let plan = keyState.flatMap({ records[$0] }), plan.instance == input.instance,
            let card = ordinal(of: input.deviceName, in: plan).flatMap(plan.ledger.card)
        else { return false }
        return card.isRetired && card.generation > 0 && card.generation == input.generation
    }

    /// The position of the record that has the phone's card. Around a guest's sign-in, a token can come under the
    /// user's name before the record has moved, or under the guest's afterwards.
    private func holder(ofCardOn name: DeviceName, in plan: StartPlan) -> Int? {
        switch plan.holders.holder(ofCardOn: name) {
        case .own(let ordinal), .namesake(let ordinal), .heir(let ordinal), .guest(let ordinal): ordinal
        // The user's token may be of a card that the app has started since.
        case .withdrawnGuest, .nobody: nil
        }
    }

    /// The position of the device's `CardRecord` in `plan.ledger`; nil unless it has one with a `Card`.
    private func ordinal(of device: DeviceName, in plan: StartPlan) -> Int? {
        guard plan.ledger.hasCards, device.isNamed, let ordinal = plan.holders.record(namedBy: device) else {
            return nil
        }
        return plan.ledger.card(at: ordinal) == nil ? nil : ordinal
    }
}
