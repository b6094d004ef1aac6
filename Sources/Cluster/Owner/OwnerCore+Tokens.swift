import Codes
import Delivery
import LiveActivity
import Wire

/// Registers and removes the update tokens that follow activities.
extension OwnerCore {
    mutating func register(_ input: RegisterInput, now: Moment, into effects: inout [CoreEffect]) {
        let key = input.key.base
        let destination = input.destination
        guard key.kind == .activity, destination.kind == .token, Int(destination.app) < settings.apps.count,
            (1...TokenRow.addressBytesMax).contains(destination.address.count),
            input.name.isShort
        else { return refuse(input.origin, .badField, "not a token of an activity", into: &effects) }
        guard !storeIsFailing else { return refuseNotStored(input.origin, into: &effects) }
        guard owns(shard(of: key)) else { return refuseMoved(input.origin, into: &effects) }
        guard let instance = instance(for: input, index[key]) else {
            return refuse(input.origin, .ended, "the token is of another instance than the present one", into: &effects)
        }
        if let known = tokens[destination], known.slot == index[key], known.instance == instance {
            renew(destination, known, now: now)
            let reply = registered(false, known.slot, instance)
            return answerAfterWrites(slots[known.slot].shard, input.origin, reply, into: &effects)
        }
        let mayBeLate = mayBeLate(input, index[key], instance)
        if index[key] == nil, let fault = refusalToBegin(input.producer, input.namesMax) {
            return refuse(input.origin, fault.code, fault.detail, at: fault.place, into: &effects)
        }
        guard
            !hasReached(input.tokensMax, tokensByProducer[input.producer])
                || !mayBeLate && replaces(input, index[key], instance)
        else {
            let detail = "it has registered \(input.tokensMax) update tokens that are kept here"
            return refuse(input.origin, .producerLimit, detail, at: "update_tokens", into: &effects)
        }
        guard !belongsToOtherProducer(destination, for: input.producer) else {
            let detail = "the token follows a name of another producer"
            return refuse(input.origin, .notAllowed, detail, at: "token", into: &effects)
        }
        if let slot = index[key] { evictOldestInstance(slot, for: instance, into: &effects) }
        guard hasRoom(for: destination, index[key], instance),
            let slot = index[key] ?? makeSlot(key, app: destination.app)
        else {
            return refuse(input.origin, .overloaded, "as many tokens as may be", into: &effects)
        }
        leaveQuarantine(destination)
        noteCreator(slot, input.producer)
        removeToken(destination, into: &effects)
        let owner = TokenOwner(slot: slot, instance: instance, user: input.user, device: input.device)
        if !mayBeLate { replaceToken(of: owner, &effects) }
        slots[slot].noteToken(of: instance)
        var row = TokenRow(
            activity: Array(key.nameBytes), instance: instance, registeredAtMilliseconds: now.wallMilliseconds,
            user: input.user, device: input.device)
        row.producer = input.producer
        addToken(destination, slot, row)
        noteUse(slot, now: now)
        joinStart(slot, instance, input.name, now: now)
        write(slot, .token, tokenKey(destination), row.bytes)
        sendState(to: destination, slot, now: now)
        // The new token raises the cost of the pending release.
        if !slots[slot].isHanded { requestRelease(slot, now: now) }
        answerAfterWrites(slots[slot].shard, input.origin, registered(true, slot, instance), into: &effects)
    }

    /// Whether the registration replaces an existing token, so that the number of tokens does not grow.
    private func replaces(_ input: RegisterInput, _ slot: Int?, _ instance: UInt32) -> Bool {
        if tokens[input.destination] != nil || quarantined[input.destination] != nil { return true }
        guard let slot, !input.device.isEmpty else { return false }
        return owners[TokenOwner(slot: slot, instance: instance, user: input.user, device: input.device)] != nil
    }

    private func registered(_ isNew: Bool, _ slot: Int, _ instance: UInt32) -> Reply {
        .registered(isNew: isNew, instance: instance, tokens: slots[slot].followers.tokenCount(of: instance))
    }

    /// Renews a token's registration, which overrides APNs reports that the token was dead at an earlier time.
    private mutating func renew(_ destination: Destination, _ known: TokenEntry, now: Moment) {
        var entry = known
        entry.registeredAtMilliseconds = max(known.registeredAtMilliseconds, now.wallMilliseconds)
        entry.disputedSequence = 0
        noteUse(entry.slot, now: now)
        tokens[destination] = entry
        write(entry.slot, .token, tokenKey(destination), row(of: entry).bytes)
    }

    func row(of entry: TokenEntry) -> TokenRow {
        var row = TokenRow(
            activity: Array(slots[entry.slot].key.nameBytes), instance: entry.instance,
            registeredAtMilliseconds: entry.registeredAtMilliseconds, user: entry.user, device: entry.device)
        row.producer = entry.producer
        return row
    }

    /// The instance that a token belongs to; nil if it takes no tokens. A known token keeps its instance: each activity
    /// on a phone has its own token, and a late repeat must not replace the device's current one.
    private func instance(for input: RegisterInput, _ slot: Int?) -> UInt32? {
        guard let slot else { return input.instance ?? 1 }
        guard let asked = input.instance ?? knownInstance(input.destination, slot) else { return slots[slot].instance }
        return slots[slot].takesTokens(of: asked) ? asked : nil
    }

    /// Whether the token could be a late first registration for the previous instance rather than the device's next
    /// token. If so it does not replace the current token: both are sent to, and APNs reports which is dead.
    private func mayBeLate(_ input: RegisterInput, _ slot: Int?, _ instance: UInt32) -> Bool {
        guard let slot, input.instance == nil, instance > 1, !input.device.isEmpty,
            knownInstance(input.destination, slot) == nil
        else { return false }
        func hasToken(_ instance: UInt32) -> Bool {
            owners[TokenOwner(slot: slot, instance: instance, user: input.user, device: input.device)] != nil
        }
        return hasToken(instance) && !hasToken(instance - 1)
    }

    private func knownInstance(_ destination: Destination, _ slot: Int) -> UInt32? {
        if let known = tokens[destination] { return known.slot == slot ? known.instance : nil }
        guard let known = quarantined[destination], known.slot == slot else { return nil }
        return known.row.instance
    }

    /// If need be, makes room for a new instance by dropping the tokens of the oldest finished one.
    private mutating func evictOldestInstance(_ slot: Int, for instance: UInt32, into effects: inout [CoreEffect]) {
        let (newest, ending) = (slots[slot].instance, importants[slot]?.record.instance)
        guard let oldest = slots[slot].followers.evictInstance(for: instance, newest: newest, ending: ending) else {
            return
        }
        var rest = Remains(name: Array(slots[slot].key.nameBytes), shard: slots[slot].shard, slot: slot)
        rest.instance = (oldest, slots[slot].tickets.first)
        scheduleDeletion(rest, into: &effects)
    }

    private func hasRoom(for destination: Destination, _ slot: Int?, _ instance: UInt32) -> Bool {
        let others = tokens.count + quarantined.count - (quarantined[destination] == nil ? 0 : 1)
        guard others < settings.tokensMax else { return false }
        guard let slot else { return true }
        return slots[slot].followers.hasRoom(in: instance, tokensMax: settings.tokensPerActivityMax)
    }

    mutating func addToken(_ destination: Destination, _ slot: Int, _ row: TokenRow) {
        let instance = row.instance
        let position = slots[slot].followers.add(destination, to: instance)
        tokens[destination] = TokenEntry(
            slot: slot, instance: instance, position: position, registeredAtMilliseconds: row.registeredAtMilliseconds,
            followsSinceMilliseconds: row.registeredAtMilliseconds, user: row.user, device: row.device,
            producer: row.producer, isBehind: false)
        tokensByProducer.add(row.producer)
        guard !row.device.isEmpty else { return }
        owners[TokenOwner(slot: slot, instance: instance, user: row.user, device: row.device)] = destination
    }

    /// A new token of a device makes the one before invalid (Docs/APNs.md 4.5), also one in quarantine.
    private mutating func replaceToken(of owner: TokenOwner, _ effects: inout [CoreEffect]) {
        guard !owner.device.isEmpty else { return }
        if let old = owners[owner] {
            counters.tokensReplaced += 1
            removeToken(old, into: &effects)
        }
        for old in quarantinedOwners[owner] ?? [] { removeQuarantined(old) }
    }

    /// Queues the current state, or the end, for a token that has just registered. The alert is left out as old news.
    mutating func sendState(to destination: Destination, _ slot: Int, now: Moment) {
        guard let record = slots[slot].record, destination.kind == .token, record.event != .start,
            record.instance == tokens[destination]!.instance,
            !record.isExpired(atMilliseconds: now.wallMilliseconds)
        else { return }
        tokens[destination]!.isBehind = true
        write(slot, .behind, tokenKey(destination), [1])
        // A record that is not yet released will go to this token along with all others.
        guard slots[slot].isHanded else { return offerStanding(to: destination, slot, now: now) }
        let stale = slots[slot].followers.mayHaveLeft(destination) ? record.version.sequence : nil
        catchUps[slot, default: CatchUp()].newest.add(.stateOnly(destination), stale: stale)
        requestRelease(slot, now: now)
    }

    mutating func unregister(
        _ input: RegisterInput, _ end: ActivityEnd?, now: Moment, into effects: inout [CoreEffect]
    ) {
        guard !storeIsFailing else { return refuseNotStored(input.origin, into: &effects) }
        let shard = shard(of: input.key)
        guard owns(shard) else { return refuseMoved(input.origin, into: &effects) }
        // Leave the token alone if it now follows another activity: the request is late, or the caller has no right to
        // that activity.
        let slot = index[input.key.base]
        let known = tokens[input.destination].flatMap { $0.slot == slot ? $0 : nil }
        let isQuarantined = quarantined[input.destination].map { $0.slot == slot } ?? false
        if known != nil { removeToken(input.destination, into: &effects) }
        if isQuarantined { removeQuarantined(input.destination) }
        if let end { noteEnd(end, input, known, hadToken: known != nil || isQuarantined, now: now) }
        let reply = Reply.unregistered(
            wasKnown: known != nil || isQuarantined, instance: known?.instance ?? 0,
            tokens: known.map { slots[$0.slot].followers.tokenCount(of: $0.instance) } ?? 0)
        answerAfterWrites(shard, input.origin, reply, into: &effects)
    }

    /// Forgets a token and its rows; nothing when it is not known.
    mutating func removeToken(_ destination: Destination, into effects: inout [CoreEffect]) {
        guard let entry = letGo(of: destination) else { return }
        if settings.mutant != .tokenStaysStored { write(entry.slot, .token, tokenKey(destination), nil) }
        if entry.isBehind { write(entry.slot, .behind, tokenKey(destination), nil) }
        dropTargets(destination, entry.slot, into: &effects)
        if entry.isBehind {
            clearServedEnd(entry.slot)
            settleUnofferedEnd(entry.slot, into: &effects)
        }
        slots[entry.slot].followers.noteDeparture(of: destination, eventsAreInFlight: !slots[entry.slot].active.isEmpty)
        if let moved = slots[entry.slot].followers.remove(destination, at: entry.position, of: entry.instance) {
            tokens[moved]?.position = entry.position
        }
    }

    /// Removes a token from the catch-up lists. Events that awaited its outcome count it as gone.
    private mutating func dropTargets(
        _ destination: Destination, _ slot: Int, into effects: inout [CoreEffect]
    ) {
        guard var catchUp = catchUps[slot] else { return }
        let ofNewest = catchUp.newest.remove(destination)
        let ofImportant = catchUp.important.remove(destination)
        catchUps[slot] = catchUp.isEmpty ? nil : catchUp
        skip(ofNewest, as: .gone, slot, sequence: slots[slot].record?.version.sequence, into: &effects)
        skip(ofImportant, as: .gone, slot, sequence: importants[slot]?.record.version.sequence, into: &effects)
    }

    func tokenKey(_ destination: Destination) -> [UInt8] {
        let app = Int(destination.app) < settings.apps.count ? settings.apps[Int(destination.app)] : ""
        return TokenRow.key(destination, app: app)
    }
}

extension RegisterInput {
    /// The device that the token is on.
    var name: DeviceName { DeviceName(app: destination.app, user: user, device: device) }
}
