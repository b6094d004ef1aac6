import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import Wire

/// Why a registration is refused.
struct RegistrationRefusal: Error {
    let fault: Fault
    /// Whether a fixed limit was reached, so that a retry would not help.
    let isLimit: Bool

    init(_ code: Code, _ detail: String, at place: String = "") { self.init(Fault(code, detail, at: place)) }

    init(_ fault: Fault) {
        self.fault = fault
        isLimit = false
    }

    init(limit: Fault) {
        fault = limit
        isLimit = true
    }
}

/// A token that its activity's instance does not have yet.
struct NewToken {
    let input: RegisterInput
    let placement: TokenPlacement
    let displacement: Displacement
    /// Its row until now, if it was registered before it joined the instance.
    var waitingRow: TokenRow?

    var instance: UInt32 { placement.instance }
    var role: TokenRole { displacement.role }
}

/// Checks a registration, and decides it by `RegistrationRules` and `TokenRules`. It only reads: it changes no token,
/// activity or card, and writes no row.
final class RegistrationPlanner {
    /// A `RegistrationRules.Decision`, with what it is applied to.
    enum Plan {
        /// `isOwn` is false if the caller may change nothing about the token but its time.
        case renew(TokenEntry, isOwn: Bool)
        case ignore(in: KeyState)
        case add(NewToken)
    }

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer
    private let phones: PhoneRules

    init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer, phones: PhoneRules) {
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
        self.phones = phones
    }

    // MARK: Before the token is looked up

    func checkFields(of input: RegisterInput) throws(RegistrationRefusal) {
        let token: Destination = input.destination
        let isUpdateToken: Bool = token.kind == .token && (1...TokenRow.addressBytesMax).contains(token.address.count)
        let isOfKnownApp: Bool = Int(token.app) < context.settings.apps.count
        guard input.key.kind == .activity, isUpdateToken, isOfKnownApp, input.deviceName.isShort else {
            throw RegistrationRefusal(.badField, "not a valid update token of an activity")
        }
    }

    /// Where the token goes; nil if its instance takes no tokens.
    func checkedPlacement(by placer: TokenPlacer) throws(RegistrationRefusal) -> TokenPlacement? {
        // This comes first, so that no other refusal tells the phone about the activity.
        guard !phones.lacksRight(placer.input) else { throw RegistrationRefusal(.outsideClaim) }
        guard let placement = placer.placement else { return nil }
        if let detail = confusion(in: placer.input) { throw RegistrationRefusal(.badField, detail, at: "token") }
        return placement
    }

    func checkPhone(_ input: RegisterInput, placement: TokenPlacement, in keyState: KeyState?)
        throws(RegistrationRefusal)
    {
        if let fault = phones.refusal(ofOthers: input) { throw RegistrationRefusal(fault) }
        guard case .join(let instance) = placement else { return }
        // Before the first event a token sets the activity's instance, which would cut off the other subscribers.
        let currentInstance: UInt32 = keyState?.instance ?? 1
        guard input.run == nil, keyState?.newest == nil, instance != currentInstance else { return }
        let detail: String = "instance \(instance) has no event yet; register again later"
        throw RegistrationRefusal(.overloaded, detail, at: "instance")
    }

    /// Explains the mistake if the supposed update token is a known token of another kind. APNs accepts updates for a
    /// push-to-start token, and the phone drops them.
    private func confusion(in input: RegisterInput) -> String? {
        let token: Destination = input.destination
        // What another user has registered says nothing about this one's token, and must not lock it out.
        func isKnown(as kind: Destination.Kind) -> Bool {
            guard let holder = registry.table.owner(of: Destination(kind: kind, app: token.app, address: token.address))
            else { return false }
            let isSameDevice: Bool = holder.device == input.device
            guard input.user.isEmpty else { return holder.user.isEmpty ? isSameDevice : holder.user == input.user }
            return isSameDevice || input.device.isEmpty && events.tokens.active[token] == nil
        }
        func advice(_ kind: String) -> String {
            "this is the device's \(kind) token; register the token from activity.pushTokenUpdates"
        }
        guard registry.table.count > 0 else { return nil }
        if isKnown(as: .startToken) { return advice("push-to-start") }
        return isKnown(as: .ordinaryToken) ? advice("notification") : nil
    }

    // MARK: Decisions

    /// Only a token that is added meets a limit. `keyState` is nil for a new activity.
    func plan(by placer: TokenPlacer, placement: TokenPlacement, in keyState: KeyState?) throws(RegistrationRefusal)
        -> Plan
    {
        if let keyState, let plan = planIfKnown(placer.input, placement: placement, in: keyState) { return plan }
        let displacement: Displacement = placer.rules.displace(by: placer.input.card, at: placement)
        let token = NewToken(input: placer.input, placement: placement, displacement: displacement)
        try checkLimits(for: token, in: keyState)
        guard !belongsToOtherProducer(token.input.destination, for: token.input.producer) else {
            let detail: String = "the token is registered for an activity of another producer"
            throw RegistrationRefusal(.notAllowed, detail, at: "token")
        }
        return .add(token)
    }

    /// Nil if the token is to be added.
    private func planIfKnown(_ input: RegisterInput, placement: TokenPlacement, in keyState: KeyState) -> Plan? {
        let isUnowned: Bool = phones.namesUnownedToken(input)
        let held: TokenEntry? = events.tokens.active[input.destination].flatMap { $0.keyState == keyState ? $0 : nil }
        switch RegistrationRules.decide(
            placement: placement, heldInstance: held?.instance, isUnowned: isUnowned,
            isBeingEnded: events.cardRemovals.isReplacing(input.destination))
        {
        case .renew: return held.map { .renew($0, isOwn: !isUnowned) }
        case .ignore: return .ignore(in: keyState)
        case .add: return nil
        }
    }

    /// Decides about a token that is registered again, once `TokenEntry.renew` has given it the request's time and
    /// environment. `former` is its destination before that.
    func decide(aboutRenewed known: TokenEntry, former: Destination, by input: RegisterInput, isOwn: Bool)
        -> KnownTokenRules.Decision
    {
        let keyState: KeyState = known.keyState
        let row: TokenRow = known.row
        let storedName: DeviceName = row.deviceName(app: input.destination.app)
        let name: DeviceName = isOwn ? storedName.updated(by: input.deviceName) : storedName
        let wasInOtherEnvironment: Bool = context.settings.isInOtherEnvironment(former)
        let rules = KnownTokenRules(
            storedName: storedName, name: name, hasFormerID: phones.hasFormerID(row, of: input),
            lacksEnd: wasSentEnd(known),
            changesHost: wasInOtherEnvironment != context.settings.isInOtherEnvironment(known.destination),
            awaitsOtherRun: keyState.protected.map {
                known.settledThrough < $0.originalSequence && keyState.isForOtherRun($0, than: known)
            } ?? false)
        let owner = TokenOwner(keyState: keyState, instance: row.instance, user: name.user, device: name.device)
        return rules.decide(
            isOutdated: cards.succession.role(of: input, in: keyState, instance: row.instance) == .outdated,
            nameHasToken: events.tokens.active[owner] != nil)
    }

    /// Whether the token is done with its instance's end, and that end can still be sent.
    private func wasSentEnd(_ token: TokenEntry) -> Bool {
        let keyState: KeyState = token.keyState
        guard let last = token.instance == keyState.instance ? keyState.newest : keyState.protected else {
            return false
        }
        return last.isEnd && token.settledThrough >= last.originalSequence && !last.isExpired(now: context.now)
    }

    /// A token that has waited for its run, as it joins that run's instance; nil if the instance has no room.
    func plan(forWaiting token: TokenEntry, by placer: TokenPlacer, joining instance: UInt32) -> NewToken? {
        let keyState: KeyState = token.keyState
        let displacement: Displacement = placer.rules.displace(byWaiting: placer.input.card, in: instance)
        var input: RegisterInput = placer.input
        input.instance = instance
        // It keeps its time, so that a sign-out which this node has yet to hear of still covers it.
        let new = NewToken(input: input, placement: .join(instance), displacement: displacement, waitingRow: token.row)
        let hasRoom: Bool = keyState.wholeTokenCount(of: instance) < context.settings.tokensPerActivityMax
        return hasRoom || takesPredecessorsPlace(new, in: keyState) ? new : nil
    }

    /// A token that has arrived only after a later instance began, and whose card is to be ended; nil for any other.
    /// Its instance may be a client's default, so a generation or the device's start must show that it is the card's.
    func plan(forRefused placer: TokenPlacer, in keyState: KeyState) -> NewToken? {
        let input: RegisterInput = placer.input
        let token: Destination = input.destination
        guard let instance = input.instance, instance < keyState.instance else { return nil }
        let isLabeled: Bool = input.namesPushedCard || input.generation != nil && keyState.hasReplacedEarlierRuns
        // With the default instance, it may be of a card that the app has started for the open run.
        let mayBeCurrent: Bool = placer.awaitsToken || instance == 1 && placer.isOpen && !placer.isOutsideAudience
        guard isLabeled || placer.earlierStart?.instance == instance && !mayBeCurrent else { return nil }
        let isKnown: Bool = events.tokens.active[token] != nil || events.tokens.quarantine[token] != nil
        guard !isKnown, !events.cardRemovals.isReplacing(token) else { return nil }
        guard confusion(in: input) == nil, phones.refusal(ofOthers: input) == nil else { return nil }
        let late = NewToken(input: input, placement: .join(instance), displacement: .outdated)
        guard (try? checkLimits(for: late, in: keyState)) != nil else { return nil }
        return late
    }

    // MARK: Limits

    /// Whether the token is a renewed card's, which needs no room of its own.
    func takesPredecessorsPlace(_ token: NewToken, in keyState: KeyState?) -> Bool {
        token.role == .successor && events.tokens.replaces(token.input, keyState, token.instance)
    }

    /// Checks the caller's limits and the node's memory limit.
    private func checkLimits(for token: NewToken, in keyState: KeyState?) throws(RegistrationRefusal) {
        let input: RegisterInput = token.input
        var replacesToken: Bool { events.tokens.replaces(input, keyState, token.instance) }
        if let fault = phones.refusal(toAdd: input, to: keyState) { throw RegistrationRefusal(fault) }
        if keyState == nil { try checkActivityLimit(for: input) }
        if let fault = context.memoryRoom.refusal, keyState == nil || !replacesToken {
            throw RegistrationRefusal(fault)
        }
        guard events.tokens.isFull(for: input.producer, app: input.destination.app, most: input.tokensMax) else {
            return
        }
        // A producer at its limit may still exchange one token for another.
        if !token.displacement.mayBeLate, replacesToken { return }
        let detail = "this node holds the producer's maximum of update tokens (update_tokens = \(input.tokensMax))"
        let fault = Fault(.producerLimit, detail, at: "update_tokens")
        throw RegistrationRefusal(context.settings.refusal(at: .producerTokens, of: input.producer, fixed: fault))
    }

    /// Checks that the caller may create another activity.
    private func checkActivityLimit(for input: RegisterInput) throws(RegistrationRefusal) {
        guard let fault = events.keys.refusalToBegin(input.producer, input.keysMax, app: input.destination.app) else {
            return
        }
        guard input.producer.isOfPhones, !context.settings.followsMemory(.keys) else {
            throw RegistrationRefusal(fault)
        }
        let detail: String = "phones have created \(input.keysMax) activities on a node, half of `limits.keys`"
        throw RegistrationRefusal(.producerLimit, detail, at: fault.place)
    }

    /// Whether the token subscribes to a key that another producer may use and the caller may not. Each activity on a
    /// phone has its own token, so a token never needs to change producers. Without this check, any caller that learned
    /// a token could take the phone over.
    private func belongsToOtherProducer(_ destination: Destination, for producer: [UInt8]) -> Bool {
        let active: TokenEntry? = events.tokens.active[destination]
        let held = events.tokens.quarantine[destination]
        guard let keyState = active?.keyState ?? held?.keyState else { return false }
        return context.isOfOtherProducer(keyState, registrant: active?.producer ?? held?.row.producer, for: producer)
    }

    // MARK: Refusals

    /// Says which limit leaves no room for the token.
    func refusal(withoutRoomFor token: NewToken, in keyState: KeyState?) -> RegistrationRefusal {
        let input: RegisterInput = token.input
        let count: Int = keyState?.wholeTokenCount(of: token.instance) ?? 0
        if count >= context.settings.tokensPerActivityMax {
            let limit: String = "\(context.settings.tokensPerActivityMax) tokens"
            return RegistrationRefusal(
                limit: .limit(of: "activity \(input.key.name)", limit, setting: "tokens_per_activity"))
        }
        if events.tokens.isFull(app: input.destination.app, by: input.producer) {
            return RegistrationRefusal(limit: events.tokens.nodeLimit)
        }
        return RegistrationRefusal(.overloaded, "the tokens of an earlier instance are still being removed")
    }

    /// Says why the registration's instance takes no tokens.
    func refusal(ofInstanceIn input: RegisterInput, of keyState: KeyState?) -> RegistrationRefusal {
        // A future instance is not called `ended`, because the app would end the activity that it has just started.
        if let newest = keyState?.instance, let asked = input.instance, asked > newest {
            let detail = "the current instance is \(newest); register again after the first event of the next one"
            return RegistrationRefusal(.badField, detail, at: "instance")
        }
        let detail = "the token's instance has ended and gets no more pushes; the app must end that activity itself"
        guard let keyState, !keyState.hasEnded else { return RegistrationRefusal(.ended, detail) }
        let remedy: String = "For a card of the running one, set `instance` to \(keyState.instance)"
        return RegistrationRefusal(.ended, "\(detail). \(remedy)")
    }
}
