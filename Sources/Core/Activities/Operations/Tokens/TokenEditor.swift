import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Applies the decisions about a registered token to the tokens, the cards and their rows. It refuses nothing.
final class TokenEditor {
    /// The most tokens with a `run` that a device keeps side by side, in one instance or waiting.
    private static let tokensPerDeviceMax: Int = 8

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let signOuts: SignOutEnforcer

    init(
        context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer, retention: Retention,
        signOuts: SignOutEnforcer
    ) {
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
        self.retention = retention
        self.signOuts = signOuts
    }

    // MARK: New tokens

    /// Adds a token, or ends its card if that is outdated. It assumes that the token has passed the limits, and that
    /// its instance has room for it.
    func add(_ new: NewToken, to keyState: KeyState) {
        assert(keyState.isUsed, "a token joins an activity that is forgotten or has moved")
        assert(new.placement != .end || new.role == .outdated, "a token of an earlier run is kept")
        assert(new.role != .givenUp || new.displacement.mayBeLate, "a token that was given up replaces its successor")
        let input: RegisterInput = new.input
        let destination: Destination = input.destination
        let owner = TokenOwner(keyState: keyState, instance: new.instance, user: input.user, device: input.device)
        // Read before the token's former row goes.
        let environment: Destination.Environment? =
            destination.environment ?? events.tokens.environment(of: destination)
        let mayLackAlert: Bool = keyState.lateAlert != nil && isFirstToken(destination, of: owner)
        detach(input, joining: keyState)
        apply(new.displacement, to: owner, for: input)
        keyState.noteToken(of: new.instance)
        // The row lists the tokens that have just been displaced.
        let row: TokenRow = makeRow(for: new, of: owner, environment: environment)
        let token: TokenEntry = events.tokens.addToken(destination, keyState, row)
        guard !row.isReplaced else { return signOuts.stop(token, ends: true) }
        retention.noteUse(keyState)
        if mayLackAlert, new.role != .givenUp { cards.passLateAlert(to: token) }
        if new.role != .givenUp { cards.reports.noteToken(token, of: new.instance, input) }
        context.buffer.write(keyState.shard, token.stored)
        events.settler.welcome(token)
        events.settler.settleWhatIsOver(keyState)
    }

    private func isFirstToken(_ destination: Destination, of owner: TokenOwner) -> Bool {
        events.tokens.active[destination] == nil && events.tokens.active[owner] == nil
    }

    /// Takes the token from wherever it is now: an activity, quarantine, or the ends that are being sent.
    private func detach(_ input: RegisterInput, joining keyState: KeyState) {
        let destination: Destination = input.destination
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
    }

    /// It assumes that the new token is detached, so that no step can take it for one of the device's older ones.
    private func apply(_ decision: Displacement, to owner: TokenOwner, for input: RegisterInput) {
        assert(events.tokens.active[input.destination] == nil, "a token could displace itself")
        let renewed: TokenEntry? =
            switch decision.ends {
            case .nothing: nil
            case .recorded: cards.succession.confirm(input, in: owner.keyState)
            case .latest: events.tokens.active[owner]
            }
        if let renewed { endRenewedCard(renewed) }
        if decision.dropsPrevious { dropPreviousTokens(of: owner) }
        if decision.limitsTokens { limitTokens(of: owner) }
    }

    private func makeRow(for new: NewToken, of owner: TokenOwner, environment: Destination.Environment?) -> TokenRow {
        let input: RegisterInput = new.input
        let registeredAt: WallTime =
            new.waitingRow?.registeredAtMilliseconds ?? registry.timeAfterSignOut(of: input.deviceName)
        var row = TokenRow(
            activity: owner.keyState.rowKey, instance: new.instance, registeredAtMilliseconds: registeredAt,
            user: input.user, device: input.device)
        row.producer = input.producer
        row.run = input.run
        if let waitingRow = new.waitingRow {
            row.source = waitingRow.source
            row.firstRegisteredAt = waitingRow.firstRegisteredAt
        } else if context.featureLevel.supports(.tokenSources) {
            row.source = input.producer.isOfPhones ? .phone : .backend
        }
        row.label = new.waitingRow?.label ?? label(of: input, awaitsRun: new.placement.wait != nil)
        row.environment = environment
        row.isReplaced = new.role == .outdated
        if new.role != .givenUp { row.formerTokens = events.tokens.predecessors(of: input.destination, on: owner) }
        return row
    }

    private func label(of input: RegisterInput, awaitsRun: Bool) -> TokenRow.Label? {
        let isStorable: Bool = awaitsRun && input.run != nil || context.featureLevel.supports(.storedIdentities)
        return isStorable ? TokenRow.Label(of: input) : nil
    }

    // MARK: Known tokens

    /// Gives a token the time of its new registration and, if it `isOwn`, that one's environment, run and label.
    func renew(_ known: TokenEntry, by input: RegisterInput, isOwn: Bool) {
        known.renew(
            now: context.arrival, environment: isOwn ? input.destination.environment : nil,
            run: isOwn ? input.run : nil,
            label: isOwn ? label(of: input, awaitsRun: known.instance == TokenPlacement.noInstance) : nil)
        retention.noteUse(known.keyState)
    }

    /// It assumes that `renew` has changed the token's row, which each case therefore writes or deletes.
    func apply(_ decision: KnownTokenRules.Decision, to known: TokenEntry, for input: RegisterInput) {
        assert(events.tokens.active[input.destination] === known, "a token that is not in use is renewed")
        switch decision {
        case .store: context.buffer.write(known.keyState.shard, known.stored)
        case .end:
            known.markReplaced()
            signOuts.stop(known, ends: true)
        case .rejoin:
            events.tokens.remove(known.destination)
            rejoin(known, as: nil, for: input)
        case .rename(let name):
            events.tokens.remove(known.destination)
            rejoin(known, as: name, for: input)
        case .transfer(let name):
            events.tokens.remove(known.destination)
            // Record a sign-out for the card's former user, who must get no fallback.
            var owner: TokenOwner = known.owner
            cards.reports.noteSignOutEnd(of: owner)
            owner.user = name.user
            owner.device = name.device
            if name.isNamed { dropPreviousTokens(of: owner) }
            rejoin(known, as: name, for: input)
        }
    }

    /// Adds a removed token again as one that has been sent nothing. A nil `name` keeps its user and device.
    private func rejoin(_ removed: TokenEntry, as name: DeviceName?, for input: RegisterInput) {
        var row: TokenRow = removed.row
        if let name {
            row.user = name.user
            row.device = name.device
            row.registeredAtMilliseconds = max(row.registeredAtMilliseconds, registry.timeAfterSignOut(of: name))
        }
        let token: TokenEntry = events.tokens.addToken(removed.destination, removed.keyState, row)
        cards.reports.noteToken(token, of: row.instance, input)
        context.buffer.write(removed.keyState.shard, token.stored)
        events.settler.welcome(token)
    }

    // MARK: The device's other tokens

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

    /// Removes a named device's previous update tokens for the instance, including quarantined ones, because a new
    /// token makes them invalid (Docs/APNs.md 4.5).
    private func dropPreviousTokens(of owner: TokenOwner) {
        if let old = events.tokens.active[owner] {
            context.outbox.counters.tokensReplaced += 1
            // The key is reviewed only after the new token has joined, which may still get the events that the old one
            // lacked.
            events.tokens.remove(old.destination)
        }
        for old in events.tokens.quarantine.destinations(of: owner) { events.tokens.removeQuarantined(old) }
    }

    /// Makes room for one more token that replaces none, so that a named device cannot fill its activity.
    private func limitTokens(of owner: TokenOwner) {
        guard events.tokens.active[owner] != nil else { return }
        let own: [TokenEntry] = events.tokens.active.tokens(of: owner, app: owner.keyState.account.app)
            .filter { $0.row.run != nil }
        for old in own.dropLast(Self.tokensPerDeviceMax - 1) { events.tokens.remove(old.destination) }
    }
}
