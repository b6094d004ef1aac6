package import CarillonActivityTypes
package import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
import CarillonKeys
import CarillonPrimitives
package import CarillonRows
import Codes
package import Wire

/// Serves requests to register update tokens. `RegistrationPlanner` decides, and `TokenEditor` changes the tokens.
package final class Registrar {
    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let signOuts: SignOutEnforcer
    private let phones: PhoneRules
    private let splits: SplitActivities
    private let planner: RegistrationPlanner
    private let editor: TokenEditor

    package init(
        context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer, retention: Retention,
        signOuts: SignOutEnforcer, phones: PhoneRules, splits: SplitActivities
    ) {
        self.context = context
        self.events = events
        self.cards = cards
        self.retention = retention
        self.signOuts = signOuts
        self.phones = phones
        self.splits = splits
        planner = RegistrationPlanner(
            context: context, registry: registry, events: events, cards: cards, phones: phones)
        editor = TokenEditor(
            context: context, registry: registry, events: events, cards: cards, retention: retention,
            signOuts: signOuts)
    }

    private var now: Moment { context.now }

    package func register(_ input: RegisterInput) {
        guard let shard = context.writableShard(of: input.key, input.origin) else { return }
        do throws(RegistrationRefusal) {
            context.buffer.respondAfterWrites(shard, input.origin, try serve(input))
        } catch {
            guard !error.isLimit else { return context.outbox.refuseWithoutRetry(input.origin, error.fault) }
            context.outbox.refuse(input.origin, error.fault.code, error.fault.detail, at: error.fault.place)
        }
    }

    package func register(_ batch: [RegisterInput], for key: Key, origin: UInt64) {
        guard batch.count <= DeviceInput.updatesMax, batch.allSatisfy({ $0.key == key }) else {
            return context.outbox.refuse(
                origin, .badField, "send at most \(DeviceInput.updatesMax) tokens of one activity")
        }
        guard let shard = context.writableShard(of: key, origin) else { return }
        var refused: [DeviceRefusal] = []
        var created = 0
        var hasEnded: Bool = false
        for (index, input) in batch.enumerated() {
            do throws(RegistrationRefusal) {
                guard case .registered(let isNew, _, _, let isOver, _, _) = try serve(input) else { continue }
                if isNew { created += 1 }
                hasEnded = hasEnded || isOver
            } catch {
                refused.append(DeviceRefusal(index: index, fault: error.fault))
            }
        }
        let response: DeviceResponse = .updated(
            accepted: batch.count - refused.count, created: created, refused: refused, hasEnded: hasEnded)
        context.buffer.respondAfterWrites(shard, origin, .devices(response))
    }

    /// Lets a waiting token join its run's instance, if that is open and has room. Returns where it belongs.
    func place(waiting token: TokenEntry) -> TokenPlacement? {
        let placer = TokenPlacer(waiting: token, tokens: events.tokens, cards: cards, now: now)
        if case .join(let instance)? = placer.placement,
            let joining = planner.plan(forWaiting: token, by: placer, joining: instance)
        {
            editor.add(joining, to: token.keyState)
            splits.noteToken(of: token.keyState)
        }
        return placer.placement
    }

    /// Serves one registration. The order of the checks decides which refusal a caller sees.
    ///
    /// Two steps come before the plan, and take effect even if the request is then refused: a pending sign-out is
    /// applied, and a former start learns its token.
    private func serve(_ request: RegisterInput) throws(RegistrationRefusal) -> Reply {
        try planner.checkFields(of: request)
        // Nil for a new activity. The steps below may remove its tokens, but never the activity itself.
        let keyState: KeyState? = events.keys.states[request.key.base]
        var placer = TokenPlacer(request, keyState, tokens: events.tokens, cards: cards, now: now)
        let input: RegisterInput = placer.input
        guard let placement = try planner.checkedPlacement(by: placer) else {
            placer.noteTokenOfFormerStart()
            if let keyState { endRefusedCard(placer, in: keyState) }
            throw planner.refusal(ofInstanceIn: input, of: keyState)
        }
        applyPendingSignOut(to: input.destination)
        placer.findHeldAgain()
        if input.producer.isOfPhones { try planner.checkPhone(input, placement: placement, in: keyState) }
        placer.noteTokenOfFormerStart()
        let plan: RegistrationPlanner.Plan = try planner.plan(by: placer, placement: placement, in: keyState)
        return try apply(plan, for: input, placement: placement, in: keyState)
    }

    /// Removes the token if a sign-out covers it, so that it is not renewed as a known one.
    private func applyPendingSignOut(to destination: Destination) {
        if signOuts.hasWork, let known = events.tokens.active[destination] { signOuts.stopIfSignedOut(known) }
    }

    /// It assumes that nothing has changed since the plan was made. Only a lack of room can still refuse the request.
    private func apply(
        _ plan: RegistrationPlanner.Plan, for input: RegisterInput, placement: TokenPlacement, in existing: KeyState?
    ) throws(RegistrationRefusal) -> Reply {
        switch plan {
        case .ignore(let keyState): return reply(for: placement, in: keyState, isNew: false)
        case .renew(let known, let isOwn):
            assert(known.keyState == existing, "a token of another activity is renewed")
            let former: Destination = known.destination
            editor.renew(known, by: input, isOwn: isOwn)
            let decision: KnownTokenRules.Decision = planner.decide(
                aboutRenewed: known, former: former, by: input, isOwn: isOwn)
            editor.apply(decision, to: known, for: input)
            return reply(for: placement, in: known.keyState, isNew: false)
        case .add(let token):
            try makeRoom(for: token, in: existing)
            assert(events.keys.states[input.key.base] == existing, "a check has created or removed the activity")
            // This comes after all checks, so that a refusal leaves no empty activity behind.
            let keyState: KeyState = if let existing { existing } else { try createActivity(for: input) }
            add(token, to: keyState)
            let needsDevice: Bool = cards.mayDouble(cardOf: input.deviceName, in: keyState)
            return reply(for: placement, in: keyState, isNew: true, needsDevice: needsDevice)
        }
    }

    /// Evicts the tokens of old instances, and refuses if the activity or the node is still full. The plan cannot
    /// decide that, because only the eviction shows how much room there is.
    private func makeRoom(for token: NewToken, in keyState: KeyState?) throws(RegistrationRefusal) {
        if let keyState { retention.evictOldInstances(keyState, for: token.instance) }
        if events.tokens.hasRoom(for: token.input.destination, keyState, token.instance, by: token.input.producer) {
            return
        }
        if planner.takesPredecessorsPlace(token, in: keyState) { return }
        throw planner.refusal(withoutRoomFor: token, in: keyState)
    }

    private func createActivity(for input: RegisterInput) throws(RegistrationRefusal) -> KeyState {
        guard let keyState = events.keys.makeKeyState(input.key.base, app: input.destination.app, by: input.producer)
        else { throw RegistrationRefusal(limit: context.outbox.keyLimit) }
        phones.noteCreation(by: input)
        return keyState
    }

    /// Adds a token that a caller has just registered, and tells its activity's timers and partitions.
    private func add(_ token: NewToken, to keyState: KeyState) {
        if token.role == .ordinary, !cards.hasPushedCard(of: token.input, in: keyState) {
            events.noteAppCard(of: token.instance, in: keyState, context: context)
        }
        editor.add(token, to: keyState)
        splits.noteToken(of: keyState)
        if case .join(let instance) = token.placement { keyState.recordIfLate(tokenOf: instance, now: now) }
        let awaitsFirstEvent: Bool = token.instance > keyState.instance
        if awaitsFirstEvent {
            events.timers.watch(keyState)
            events.keys.splits.noteChange(of: keyState)
        }
    }

    /// Sends an end to a refused token's card, if that is of an earlier instance and there is room for the token.
    private func endRefusedCard(_ placer: TokenPlacer, in keyState: KeyState) {
        guard let late = planner.plan(forRefused: placer, in: keyState) else { return }
        retention.evictOldInstances(keyState, for: late.instance)
        guard events.tokens.hasRoom(for: late.input.destination, keyState, late.instance) else { return }
        editor.add(late, to: keyState)
    }

    private func reply(for placement: TokenPlacement, in keyState: KeyState, isNew: Bool, needsDevice: Bool = false)
        -> Reply
    {
        let instance: UInt32 = placement.instance
        let hasEnded: Bool =
            switch placement {
            case .join: keyState.isOver(instance, now: now)
            case .end: true
            case .wait: false
            }
        return .registered(
            isNew: isNew, instance: instance, tokens: placement == .end ? 0 : keyState.wholeTokenCount(of: instance),
            hasEnded: hasEnded, needsDevice: needsDevice, wait: placement.wait)
    }
}
