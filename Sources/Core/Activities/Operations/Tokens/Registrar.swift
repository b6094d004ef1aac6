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

/// Checks and serves requests to register update tokens.
package final class Registrar {
    private struct Refusal: Error {
        let fault: Fault
        /// Whether a fixed limit was reached, so that a retry would not help.
        let isLimit: Bool

        init(_ code: Code, _ detail: String, at place: String = "") {
            fault = Fault(code, detail, at: place)
            isLimit = false
        }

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
    private struct NewToken {
        let input: RegisterInput
        let placement: TokenPlacement
        /// Which of the device's cards it is for.
        let role: CardSuccession.Role
        /// Whether it may be older than the device's current token, and so must not replace that.
        let mayBeLate: Bool
        /// Its row until now, if it was registered before it joined the instance.
        var waitingRow: TokenRow?

        var instance: UInt32 { placement.instance }
    }

    /// The most tokens with a `run` that a device keeps side by side, in one instance or waiting.
    private static let tokensPerDeviceMax: Int = 8

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let signOuts: SignOutEnforcer
    private let phones: PhoneRules
    private let splits: SplitActivities

    package init(
        context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer, retention: Retention,
        signOuts: SignOutEnforcer, phones: PhoneRules, splits: SplitActivities
    ) {
        self.splits = splits
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
        self.retention = retention
        self.signOuts = signOuts
        self.phones = phones
    }

    private var now: Moment { context.now }

    /// Whether the token subscribes to a key that another producer may use and the caller may not. Each activity on a
    /// phone has its own token, so a token never needs to change producers. Without this check, any caller that learned
    /// a token could take the phone over.
    private func belongsToOtherProducer(_ destination: Destination, for producer: [UInt8]) -> Bool {
        let held = events.tokens.quarantine[destination]
        guard let keyState = events.tokens.active[destination]?.keyState ?? held?.keyState else { return false }
        return context.isOfOtherProducer(
            keyState, registrant: events.tokens.active[destination]?.producer ?? held?.row.producer, for: producer)
    }

    private func checkPhone(_ input: RegisterInput, _ placement: TokenPlacement, in keyState: KeyState?) throws(Refusal)
    {
        if let fault = phones.refusal(ofOthers: input) { throw Refusal(fault) }
        guard case .join(let instance) = placement else { return }
        // Before the first event a token sets the activity's instance, which would cut off the other subscribers.
        guard input.run == nil, keyState?.newest == nil, instance != keyState?.instance ?? 1 else { return }
        throw Refusal(.overloaded, "instance \(instance) has no event yet; register again later", at: "instance")
    }

    package func register(_ input: RegisterInput) {
        guard let shard = context.writableShard(of: input.key, input.origin) else { return }
        do throws(Refusal) {
            context.buffer.respondAfterWrites(shard, input.origin, try admit(input))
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
            do throws(Refusal) {
                guard case .registered(let isNew, _, _, let isOver, _, _) = try admit(input) else { continue }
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

    /// Lets a token join the instance of the run that it has waited for. It stays as it is if that has no room.
    func move(waiting token: TokenEntry, to instance: UInt32) {
        let row: TokenRow = token.row
        let keyState: KeyState = token.keyState
        var input = RegisterInput(
            origin: 0, key: keyState.key, instance: instance, destination: token.destination, user: row.user,
            device: row.device)
        input.run = row.run
        input.generation = row.label?.generation
        input.producer = row.producer
        // Without a label, it may be older than any of the device's cards.
        let role: CardSuccession.Role =
            row.label == nil ? .ordinary : cards.succession.role(of: input, in: keyState, instance: instance)
        let hasRoom: Bool = keyState.wholeTokenCount(of: instance) < context.settings.tokensPerActivityMax
        guard hasRoom || role == .successor && events.tokens.replaces(input, keyState, instance) else { return }
        // It keeps its time, so that a sign-out which this node has yet to hear of still covers it.
        let joining = NewToken(input: input, placement: .join(instance), role: role, mayBeLate: true, waitingRow: row)
        add(joining, to: keyState)
        splits.noteToken(of: keyState)
    }

    /// Serves one registration. The order of the checks decides which refusal a caller sees.
    private func admit(_ request: RegisterInput) throws(Refusal) -> Reply {
        try checkFields(of: request)
        // Nil for a new activity. The steps below may remove its tokens, but never the activity itself.
        let keyState: KeyState? = events.keys.states[request.key.base]
        let placer = TokenPlacer(request, keyState, tokens: events.tokens, cards: cards, now: now)
        let input: RegisterInput = placer.input
        // This comes first, so that no other refusal tells the phone about the activity.
        guard !phones.lacksRight(input) else { throw Refusal(.outsideClaim) }
        guard let placement = placer.placement else {
            placer.noteTokenOfFormerStart()
            if let keyState { endIfReplaced(input, keyState) }
            throw instanceRefusal(input, keyState)
        }
        if let detail = confusion(in: input) { throw Refusal(.badField, detail, at: "token") }
        // Apply a pending sign-out first, so that a token which it covers is not renewed as a known one.
        if signOuts.hasWork, let known = events.tokens.active[input.destination] { signOuts.stopIfSignedOut(known) }
        if input.producer.isOfPhones { try checkPhone(input, placement, in: keyState) }
        placer.noteTokenOfFormerStart()
        if let keyState, let reply = admitIfKnown(input, placement, keyState) { return reply }
        return try admitNew(newToken(placer, placement, keyState), keyState)
    }

    private func checkFields(of input: RegisterInput) throws(Refusal) {
        let token: Destination = input.destination
        let isUpdateToken: Bool = token.kind == .token && (1...TokenRow.addressBytesMax).contains(token.address.count)
        let isOfKnownApp: Bool = Int(token.app) < context.settings.apps.count
        guard input.key.kind == .activity, isUpdateToken, isOfKnownApp, input.deviceName.isShort else {
            throw Refusal(.badField, "not a valid update token of an activity")
        }
    }

    /// Serves a registration that adds no token, and so meets no limit. Returns nil if the token is to be added.
    private func admitIfKnown(_ input: RegisterInput, _ placement: TokenPlacement, _ keyState: KeyState) -> Reply? {
        let isUnowned: Bool = phones.namesUnownedToken(input)
        if let known = events.tokens.active[input.destination], known.keyState == keyState,
            known.instance == placement.instance, placement != .end
        {
            registerAgain(known, as: input, isOwn: !isUnowned)
            return registered(false, keyState, placement)
        }
        // A phone may not move a token that is not its own, and a replaced card that is being ended must not return.
        let isIgnored: Bool = isUnowned || events.cardRemovals.isReplacing(input.destination)
        return isIgnored ? registered(false, keyState, placement) : nil
    }

    /// Adds a token, and creates its activity if `existing` is nil. That comes after all checks, so that a refusal
    /// leaves no empty activity behind.
    private func admitNew(_ token: NewToken, _ existing: KeyState?) throws(Refusal) -> Reply {
        try checkLimits(token, existing)
        guard !belongsToOtherProducer(token.input.destination, for: token.input.producer) else {
            throw Refusal(.notAllowed, "the token is registered for an activity of another producer", at: "token")
        }
        try makeRoom(for: token, existing)
        assert(events.keys.states[token.input.key.base] == existing, "a check has created or removed the activity")
        let keyState: KeyState = if let existing { existing } else { try createActivity(for: token.input) }
        if token.role == .ordinary, !cards.hasPushedCard(of: token.input, in: keyState) {
            events.noteAppCard(of: token.instance, in: keyState, context: context)
        }
        add(token, to: keyState)
        splits.noteToken(of: keyState)
        if case .join(let instance) = token.placement { keyState.recordIfLate(tokenOf: instance, now: now) }
        let awaitsFirstEvent: Bool = token.instance > keyState.instance
        if awaitsFirstEvent {
            events.timers.watch(keyState)
            events.keys.splits.noteChange(of: keyState)
        }
        return registered(
            true, keyState, token.placement, needsDevice: cards.mayDouble(cardOf: token.input.deviceName, in: keyState))
    }

    /// Evicts the tokens of old instances, and refuses if the activity or the node is still full.
    private func makeRoom(for token: NewToken, _ keyState: KeyState?) throws(Refusal) {
        let input: RegisterInput = token.input
        let instance: UInt32 = token.instance
        if let keyState { retention.evictOldInstances(keyState, for: instance) }
        if events.tokens.hasRoom(for: input.destination, keyState, instance, by: input.producer) { return }
        // A renewed card's token takes the place of its predecessor's.
        if token.role == .successor, events.tokens.replaces(input, keyState, instance) { return }
        throw roomRefusal(input, instance, keyState)
    }

    private func createActivity(for input: RegisterInput) throws(Refusal) -> KeyState {
        guard let keyState = events.keys.makeKeyState(input.key.base, app: input.destination.app, by: input.producer)
        else { throw Refusal(limit: context.outbox.keyLimit) }
        phones.noteCreation(by: input)
        return keyState
    }

    /// Finds out how a new token relates to the device's current one. It changes nothing.
    private func newToken(_ placer: TokenPlacer, _ placement: TokenPlacement, _ keyState: KeyState?) -> NewToken {
        let input: RegisterInput = placer.input
        guard let keyState, case .join(let instance) = placement else {
            let role: CardSuccession.Role = placement == .end ? .outdated : .ordinary
            return NewToken(input: input, placement: placement, role: role, mayBeLate: keyState != nil)
        }
        let role: CardSuccession.Role = cards.succession.role(of: input, in: keyState, instance: instance)
        let owner = TokenOwner(keyState: keyState, instance: instance, user: input.user, device: input.device)
        // A `generation` proves that a token is the successor's. Without one, that is only assumed.
        let isProvenSuccessor: Bool = role == .successor && input.generation != nil
        if !isProvenSuccessor, events.tokens.isGivenUp(input.destination, by: owner) {
            return NewToken(
                input: input, placement: placement, role: role == .outdated ? role : .givenUp, mayBeLate: true)
        }
        return NewToken(input: input, placement: placement, role: role, mayBeLate: placer.mayBeLate(in: placement))
    }

    /// Checks the caller's limits and the node's memory limit. It changes nothing.
    private func checkLimits(_ token: NewToken, _ keyState: KeyState?) throws(Refusal) {
        let input: RegisterInput = token.input
        var replacesToken: Bool { events.tokens.replaces(input, keyState, token.instance) }
        if let fault = phones.refusal(toAdd: input, to: keyState) { throw Refusal(fault) }
        if keyState == nil { try checkActivityLimit(input) }
        if let fault = context.memoryRoom.refusal, keyState == nil || !replacesToken { throw Refusal(fault) }
        guard events.tokens.isFull(for: input.producer, app: input.destination.app, most: input.tokensMax) else {
            return
        }
        // A producer at its limit may still exchange one token for another.
        if !token.mayBeLate, replacesToken { return }
        let detail = "this node holds the producer's maximum of update tokens (update_tokens = \(input.tokensMax))"
        let fault = Fault(.producerLimit, detail, at: "update_tokens")
        throw Refusal(context.settings.refusal(at: .producerTokens, of: input.producer, fixed: fault))
    }

    /// Checks that the caller may create another activity.
    private func checkActivityLimit(_ input: RegisterInput) throws(Refusal) {
        guard let fault = events.keys.refusalToBegin(input.producer, input.keysMax, app: input.destination.app) else {
            return
        }
        guard input.producer.isOfPhones, !context.settings.followsMemory(.keys) else { throw Refusal(fault) }
        let detail: String = "phones have created \(input.keysMax) activities on a node, half of `limits.keys`"
        throw Refusal(.producerLimit, detail, at: fault.place)
    }

    private func add(_ new: NewToken, to keyState: KeyState) {
        let input: RegisterInput = new.input
        let instance: UInt32 = new.instance
        let role: CardSuccession.Role = new.role
        let destination = input.destination
        let environment: Destination.Environment? =
            destination.environment ?? events.tokens.environment(of: destination)
        let former: TokenOwner? =
            events.tokens.active[destination]?.owner ?? events.tokens.quarantine[destination]?.owner
        events.cardRemovals.cancel(for: destination)
        events.tokens.removeQuarantined(destination)
        cards.noteCreator(keyState, input.producer)
        if let moved = events.tokens.active[destination] { context.buffer.recall(from: moved, of: moved.keyState) }
        events.settler.removeToken(destination)
        // If the token passes to another user of the same activity, treat its former user as signed out. It may come
        // from quarantine, or from another part of a split activity on this node.
        if let former, former.keyState.key.whole == keyState.key.whole, former.loses(to: input.user) {
            cards.reports.noteSignOutEnd(of: former)
        }
        let owner = TokenOwner(keyState: keyState, instance: instance, user: input.user, device: input.device)
        if let old = renewedToken(by: new, of: owner) { endRenewedCard(old) }
        if !new.mayBeLate, role != .outdated { replaceToken(of: owner) }
        if input.run != nil, role != .outdated { limitTokens(of: owner) }
        keyState.noteToken(of: instance)
        var row = TokenRow(
            activity: keyState.rowKey, instance: instance,
            registeredAtMilliseconds: new.waitingRow?.registeredAtMilliseconds
                ?? registry.timeAfterSignOut(of: input.deviceName),
            user: input.user, device: input.device)
        row.producer = input.producer
        row.run = input.run
        if let waitingRow = new.waitingRow {
            row.source = waitingRow.source
            row.firstRegisteredAt = waitingRow.firstRegisteredAt
        } else if context.featureLevel.supports(.tokenSources) {
            row.source = input.producer.isOfPhones ? .phone : .backend
        }
        if new.placement.wait != nil { row.label = TokenRow.Label(of: input) }
        row.environment = environment
        row.isReplaced = role == .outdated
        if role != .givenUp { row.formerTokens = events.tokens.predecessors(of: destination, on: owner) }
        let token = events.tokens.addToken(destination, keyState, row)
        guard !row.isReplaced else { return signOuts.stop(token, ends: true) }
        retention.noteUse(keyState)
        if role != .givenUp { cards.reports.noteToken(token, of: instance, input) }
        context.buffer.write(keyState.shard, token.stored)
        events.settler.welcome(token)
        events.settler.settleWhatIsOver(keyState)
    }

    /// The token of the card that the new token's card replaces. An earlier instance keeps no record of its cards, so
    /// there any token with a generation may be a renewal's. Dropping the old one would leave its card running.
    private func renewedToken(by new: NewToken, of owner: TokenOwner) -> TokenEntry? {
        guard new.role != .successor else { return cards.succession.confirm(new.input, in: owner.keyState) }
        let isLateRenewal: Bool = new.instance < owner.keyState.instance && new.input.generation ?? 0 > 0
        return isLateRenewal && new.role == .ordinary && !owner.device.isEmpty ? events.tokens.active[owner] : nil
    }

    /// Ends the card that a renewal has replaced, by each token that its device has for that run.
    private func endRenewedCard(_ old: TokenEntry) {
        let row: TokenRow = old.row
        let keyState: KeyState = old.keyState
        // A token with a `run` may stand beside one without.
        let named: TokenEntry? = events.tokens.active.tokens(of: old.owner, app: old.destination.app)
            .last { $0.row.run != nil && $0 !== old }
        old.markReplaced()
        context.buffer.recall(from: old, of: keyState)
        events.tokens.remove(old.destination)
        events.cardRemovals.begin(for: old)
        let device: DeviceName = row.deviceName(app: old.destination.app)
        let latest: TokenEntry? =
            row.run == nil ? nil : events.tokens.tokenToEnd(of: device, instance: row.instance, keyState)
        if let next = latest ?? named { endRenewedCard(next) }
    }

    /// Explains the mistake if the supposed update token is a known token of another kind. APNs accepts updates for a
    /// push-to-start token, and the phone drops them.
    private func confusion(in input: RegisterInput) -> String? {
        let token: Destination = input.destination
        // What another user has registered says nothing about this one's token, and must not lock it out.
        func isKnown(as kind: Destination.Kind) -> Bool {
            guard let holder = registry.table.owner(of: Destination(kind: kind, app: token.app, address: token.address))
            else { return false }
            guard input.user.isEmpty else {
                return holder.user == input.user || holder.user.isEmpty && holder.device == input.device
            }
            return holder.device == input.device || input.device.isEmpty && events.tokens.active[token] == nil
        }
        guard registry.table.count > 0 else { return nil }
        let kind = isKnown(as: .startToken) ? "push-to-start" : isKnown(as: .ordinaryToken) ? "notification" : nil
        return kind.map { "this is the device's \($0) token; register the token from activity.pushTokenUpdates" }
    }

    /// Handles a repeated registration of a known update token, which may change its user, device or environment. After
    /// the activity's end, it shows that the phone still has the card, as APNs stores only one push for an offline
    /// phone. The token then gets the end again, without its alert.
    private func registerAgain(_ known: TokenEntry, as input: RegisterInput, isOwn: Bool) {
        let keyState = known.keyState
        let former: Destination = known.destination
        known.renew(
            now: context.arrival, environment: isOwn ? input.destination.environment : nil,
            run: isOwn ? input.run : nil, label: isOwn ? TokenRow.Label(of: input) : nil)
        let changesHost: Bool =
            context.settings.isInOtherEnvironment(former) != context.settings.isInOtherEnvironment(known.destination)
        retention.noteUse(keyState)
        let last = known.instance == keyState.instance ? keyState.newest : keyState.protected
        let lacksEnd =
            last.map { $0.isEnd && known.settledThrough >= $0.originalSequence && !$0.isExpired(now: now) } ?? false
        var row = known.row
        // A token is stored under its latest user and device, so that a sign-out finds it.
        let old: DeviceName = row.deviceName(app: input.destination.app)
        let name: DeviceName = isOwn ? old.updated(by: input.deviceName) : old
        let changesHands: Bool = !old.user.isEmpty && old.user != name.user
        let hasFormerID: Bool = phones.hasFormerID(row, of: input)
        if hasFormerID || changesHands,
            cards.succession.role(of: input, in: keyState, instance: row.instance) == .outdated
        {
            known.markReplaced()
            return signOuts.stop(known, ends: true)
        }
        let owner = TokenOwner(keyState: keyState, instance: row.instance, user: name.user, device: name.device)
        // If the new name already has a token, as for a card started under a new device ID, that token is not replaced.
        let yields: Bool = (hasFormerID || old.user == name.user) && events.tokens.active[owner] != nil
        let isRenamed: Bool = name != old && !yields
        guard lacksEnd || isRenamed || changesHost else { return context.buffer.write(keyState.shard, known.stored) }
        events.tokens.remove(known.destination)
        if isRenamed {
            if changesHands {
                // The card now belongs to another user, so record a sign-out for the former one, who must get no
                // fallback.
                cards.reports.noteSignOutEnd(of: known.owner)
                replaceToken(of: owner)
            }
            row.user = name.user
            row.device = name.device
            row.registeredAtMilliseconds = max(row.registeredAtMilliseconds, registry.timeAfterSignOut(of: name))
        }
        let token = events.tokens.addToken(known.destination, keyState, row)
        cards.reports.noteToken(token, of: row.instance, input)
        context.buffer.write(keyState.shard, token.stored)
        events.settler.welcome(token)
    }

    private func roomRefusal(_ input: RegisterInput, _ instance: UInt32, _ keyState: KeyState?) -> Refusal {
        if keyState?.wholeTokenCount(of: instance) ?? 0 >= context.settings.tokensPerActivityMax {
            let limit = "\(context.settings.tokensPerActivityMax) tokens"
            return Refusal(limit: .limit(of: "activity \(input.key.name)", limit, setting: "tokens_per_activity"))
        }
        if events.tokens.isFull(app: input.destination.app, by: input.producer) {
            return Refusal(limit: events.tokens.nodeLimit)
        }
        return Refusal(.overloaded, "the tokens of an earlier instance are still being removed")
    }

    private func registered(
        _ isNew: Bool, _ keyState: KeyState, _ placement: TokenPlacement, needsDevice: Bool = false
    ) -> Reply {
        let instance: UInt32 = placement.instance
        return .registered(
            isNew: isNew, instance: instance, tokens: placement == .end ? 0 : keyState.wholeTokenCount(of: instance),
            hasEnded: placement == .end || placement.wait == nil && keyState.isOver(instance, now: now),
            needsDevice: needsDevice, wait: placement.wait)
    }

    /// Sends an end to a card whose update token has arrived only after `replace` began a later instance. The
    /// registration must name a generation, which shows that the card has a `CardLabel`: otherwise its instance may
    /// just be a client's default.
    private func endIfReplaced(_ input: RegisterInput, _ keyState: KeyState) {
        let token: Destination = input.destination
        guard keyState.hasReplacedEarlierRuns, input.generation != nil, let instance = input.instance,
            instance < keyState.instance, events.tokens.active[token] == nil, events.tokens.quarantine[token] == nil,
            !events.cardRemovals.isReplacing(token), confusion(in: input) == nil, phones.refusal(ofOthers: input) == nil
        else { return }
        let late = NewToken(input: input, placement: .join(instance), role: .outdated, mayBeLate: true)
        guard (try? checkLimits(late, keyState)) != nil else { return }
        retention.evictOldInstances(keyState, for: instance)
        guard events.tokens.hasRoom(for: token, keyState, instance) else { return }
        add(late, to: keyState)
    }

    private func instanceRefusal(_ input: RegisterInput, _ keyState: KeyState?) -> Refusal {
        // A future instance is not called `ended`, because the app would end the activity that it has just started.
        if let newest = keyState?.instance, input.instance ?? 0 > newest {
            let detail = "the current instance is \(newest); register again after the first event of the next one"
            return Refusal(.badField, detail, at: "instance")
        }
        let detail = "the token's instance has ended and gets no more pushes; the app must end that activity itself"
        guard let keyState, !keyState.hasEnded else { return Refusal(.ended, detail) }
        return Refusal(.ended, "\(detail). For a card of the running one, set `instance` to \(keyState.instance)")
    }

    /// Makes room for one more token that replaces none, so that a device cannot fill its activity.
    private func limitTokens(of owner: TokenOwner) {
        guard !owner.device.isEmpty, events.tokens.active[owner] != nil else { return }
        let own: [TokenEntry] = events.tokens.active.tokens(of: owner, app: owner.keyState.account.app)
            .filter { $0.row.run != nil }
        for old in own.dropLast(Self.tokensPerDeviceMax - 1) { events.tokens.remove(old.destination) }
    }

    /// Removes the device's previous update tokens for the instance, including quarantined ones, because a new token
    /// makes them invalid (Docs/APNs.md 4.5).
    private func replaceToken(of owner: TokenOwner) {
        guard !owner.device.isEmpty else { return }
        if let old = events.tokens.active[owner] {
            context.outbox.counters.tokensReplaced += 1
            // The key is reviewed only after the new token has joined, which may still get the events that the old one
            // lacked.
            events.tokens.remove(old.destination)
        }
        for old in events.tokens.quarantine.destinations(of: owner) { events.tokens.removeQuarantined(old) }
    }
}
