import Codes
import CoreTypes
import Delivery
import LiveActivity
import Wire

/// Registers and removes the update tokens that follow activities.
extension OwnerCore {
    func register(_ input: RegisterInput) {
        let key = input.key.base
        let destination = input.destination
        guard key.kind == .activity, destination.kind == .token, Int(destination.app) < settings.apps.count,
            (1...TokenRow.addressBytesMax).contains(destination.address.count),
            input.deviceName.isShort
        else { return refuse(input.origin, .badField, "not a valid update token of an activity") }
        guard !storeIsFailing else { return refuseNotStored(input.origin) }
        guard serves(shard(of: key)) else { return refuseMoved(input.origin) }
        guard let instance = instance(for: input, names[key]) else { return refuseInstance(input, names[key]) }
        if let detail = confusion(of: destination) { return refuse(input.origin, .badField, detail, at: "token") }
        if let known = tokens[destination], known.name == names[key], known.instance == instance {
            registerAgain(known)
            let reply = registered(false, known.name, instance)
            return answerAfterWrites(known.name.shard, input.origin, reply)
        }
        let mayBeLate = mayBeLate(input, names[key], instance)
        if names[key] == nil, let fault = refusalToBegin(input.producer, input.namesMax) {
            return refuse(input.origin, fault.code, fault.detail, at: fault.place)
        }
        guard
            !hasReached(input.tokensMax, tokenCount(of: input.producer))
                || !mayBeLate && replaces(input, names[key], instance)
        else {
            let detail = "this node holds the producer's maximum of update tokens (update_tokens = \(input.tokensMax))"
            return refuse(input.origin, .producerLimit, detail, at: "update_tokens")
        }
        guard !belongsToOtherProducer(destination, for: input.producer) else {
            let detail = "the token is registered for an activity of another producer"
            return refuse(input.origin, .notAllowed, detail, at: "token")
        }
        if let name = names[key] { evictOldestInstance(name, for: instance) }
        guard hasRoom(for: destination, names[key], instance) else {
            return refuseForLackOfRoom(input, instance)
        }
        guard let name = names[key] ?? makeName(key, app: destination.app) else {
            return refuseAtKeyLimit(input.origin)
        }
        leaveQuarantine(destination)
        noteCreator(name, input.producer)
        if let moved = tokens[destination] { recall(from: moved, of: moved.name) }
        removeToken(destination)
        let owner = TokenOwner(name: name, instance: instance, user: input.user, device: input.device)
        if !mayBeLate { replaceToken(of: owner) }
        name.noteToken(of: instance)
        var row = TokenRow(
            activity: name.rowKey, instance: instance, registeredAtMilliseconds: now.wallMilliseconds,
            user: input.user, device: input.device)
        row.producer = input.producer
        let token = addToken(destination, name, row)
        noteUse(name)
        joinStart(token, of: instance, input)
        write(name.shard, token.stored)
        welcome(token)
        settleWhatIsOver(name)
        answerAfterWrites(name.shard, input.origin, registered(true, name, instance))
    }

    /// Explains the mistake if the supposed update token is a known token of another kind. APNs accepts updates for a
    /// push-to-start token, and the phone drops them.
    private func confusion(of token: Destination) -> String? {
        func isKnown(as kind: Destination.Kind) -> Bool {
            deviceTable.owner(of: Destination(kind: kind, app: token.app, address: token.address)) != nil
        }
        guard deviceTable.count > 0 else { return nil }
        let kind = isKnown(as: .startToken) ? "push-to-start" : isKnown(as: .ordinaryToken) ? "notification" : nil
        return kind.map { "this is the device's \($0) token; register the token from activity.pushTokenUpdates" }
    }

    /// An app that registers a token after the end still shows the activity: APNs stores only one push for an offline
    /// phone, and may have dropped the end. So the token rejoins as a late subscriber and gets the end without alert.
    private func registerAgain(_ known: TokenEntry) {
        let name = known.name
        known.renew(now: now)
        noteUse(name)
        guard let end = known.instance == name.instance ? name.newest : name.beside, end.isEnd, known.has >= end.born,
            !end.isExpired(now: now)
        else { return write(name.shard, known.stored) }
        removeToken(known.destination, reviews: false)
        let token = addToken(known.destination, name, known.row)
        write(name.shard, token.stored)
        welcome(token)
    }

    private func refuseForLackOfRoom(_ input: RegisterInput, _ instance: UInt32) {
        if names[input.key]?.followers.tokenCount(of: instance) ?? 0 >= settings.tokensPerActivityMax {
            let limit = "\(settings.tokensPerActivityMax) tokens"
            refuseAtLimit(input.origin, "activity \(input.key.name)", limit, setting: "tokens_per_activity")
        } else if tokens.count + quarantine.count >= settings.tokensMax {
            refuseAtLimit(input.origin, "this node", "\(settings.tokensMax) update tokens", setting: "update_tokens")
        } else {
            refuse(input.origin, .overloaded, "the tokens of an earlier instance are still being removed")
        }
    }

    /// Whether the registration replaces an existing token, so that the number of tokens does not grow.
    private func replaces(_ input: RegisterInput, _ name: Name?, _ instance: UInt32) -> Bool {
        if tokens[input.destination] != nil || quarantine[input.destination] != nil { return true }
        guard let name, !input.device.isEmpty else { return false }
        return tokens[TokenOwner(name: name, instance: instance, user: input.user, device: input.device)] != nil
    }

    private func registered(_ isNew: Bool, _ name: Name, _ instance: UInt32) -> Reply {
        .registered(isNew: isNew, instance: instance, tokens: name.followers.tokenCount(of: instance))
    }

    /// The instance that a token belongs to; nil if it takes no tokens. A known token keeps its instance: each activity
    /// on a phone has its own token, and a late repeat must not replace the device's current one.
    private func instance(for input: RegisterInput, _ name: Name?) -> UInt32? {
        guard let name else { return input.instance ?? 1 }
        guard let asked = input.instance ?? knownInstance(input.destination, name) else { return name.instance }
        return name.takesTokens(of: asked) ? asked : nil
    }

    private func refuseInstance(_ input: RegisterInput, _ name: Name?) {
        // A future instance is not called `ended`, because the app would end the activity that it has just started.
        if let newest = name?.instance, input.instance ?? 0 > newest {
            let detail = "the current instance is \(newest); register again after the first event of the next one"
            return refuse(input.origin, .badField, detail, at: "instance")
        }
        let detail = "the token's instance has ended and gets no more pushes; the app must end that activity itself"
        refuse(input.origin, .ended, detail)
    }

    /// Whether the token could be a late first registration for the previous instance rather than the device's next
    /// token. If so it does not replace the current token: both are sent to, and APNs reports which is dead.
    private func mayBeLate(_ input: RegisterInput, _ name: Name?, _ instance: UInt32) -> Bool {
        guard let name, input.instance == nil, instance > 1, !input.device.isEmpty,
            knownInstance(input.destination, name) == nil
        else { return false }
        func hasToken(_ instance: UInt32) -> Bool {
            tokens[TokenOwner(name: name, instance: instance, user: input.user, device: input.device)] != nil
        }
        return hasToken(instance) && !hasToken(instance - 1)
    }

    private func knownInstance(_ destination: Destination, _ name: Name) -> UInt32? {
        if let known = tokens[destination] { return known.name == name ? known.instance : nil }
        guard let known = quarantine[destination], known.name == name else { return nil }
        return known.row.instance
    }

    /// If need be, makes room for a new instance by dropping the tokens of the oldest finished one.
    private func evictOldestInstance(_ name: Name, for instance: UInt32) {
        let (newest, ending) = (name.instance, name.beside?.record.instance)
        guard let oldest = name.followers.evictInstance(for: instance, newest: newest, ending: ending) else {
            return
        }
        var rest = Remains(of: name)
        rest.tokens = .instance(oldest)
        scheduleDeletion(rest)
    }

    private func hasRoom(for destination: Destination, _ name: Name?, _ instance: UInt32) -> Bool {
        let others = tokens.count + quarantine.count - (quarantine[destination] == nil ? 0 : 1)
        guard others < settings.tokensMax else { return false }
        guard let name else { return true }
        return name.followers.hasRoom(in: instance, tokensMax: settings.tokensPerActivityMax)
    }

    /// Adds a token with a new row, which the caller writes.
    func addToken(_ destination: Destination, _ name: Name, _ row: TokenRow) -> TokenEntry {
        tokens.add(destination.moved(into: row.stored(key: tokenKey(destination))), row, to: name)
    }

    /// How many update tokens a producer has registered since this node adopted their names, in use or in quarantine.
    func tokenCount(of producer: [UInt8]) -> Int {
        tokens.counts.byProducer[producer] + quarantine.countsByProducer[producer]
    }

    /// A new token of a device makes the one before invalid (Docs/APNs.md 4.5), also one in quarantine.
    private func replaceToken(of owner: TokenOwner) {
        guard !owner.device.isEmpty else { return }
        if let old = tokens[owner] {
            counters.tokensReplaced += 1
            // The name is reviewed once the new token has joined, which may yet take what the old one was owed.
            removeToken(old.destination, reviews: false)
        }
        for old in quarantine.destinations(of: owner) { removeQuarantined(old) }
    }

    /// Notes, also on disk, that a token which has just joined lacks the state. It gets that at the name's next turn.
    func welcome(_ token: TokenEntry) {
        let name = token.name
        if let state = token.instance == name.instance ? name.newest : name.beside, token.follows(state),
            !state.isExpired(now: now)
        {
            name.followers.setBehind(token, true)
            write(name, .behind, token.stored.key, [1])
            if state === name.newest, token.doubt == nil { noteUnsent(name, since: now.bootMilliseconds) }
        }
        name.owe(token, now: now)
        requestTurn(name)
    }

    func unregister(_ input: RegisterInput, _ end: ActivityEnd?) {
        guard !storeIsFailing else { return refuseNotStored(input.origin) }
        let shard = shard(of: input.key)
        guard serves(shard) else { return refuseMoved(input.origin) }
        // Leave the token alone if it now follows another activity: the request is late, or the caller has no right to
        // that activity.
        let name = names[input.key]
        let known = tokens[input.destination].flatMap { $0.name == name ? $0 : nil }
        let isQuarantined = quarantine[input.destination].map { $0.name == name } ?? false
        let owner = known?.owner ?? (isQuarantined ? quarantine[input.destination]?.owner : nil)
        if let known {
            recall(from: known, of: known.name)
            removeToken(input.destination)
        }
        if isQuarantined { removeQuarantined(input.destination) }
        if let end { noteEnd(end, input, owner) }
        let reply = Reply.unregistered(
            wasKnown: known != nil || isQuarantined, instance: known?.instance ?? 0,
            tokens: known.map { $0.name.followers.tokenCount(of: $0.row.instance) } ?? 0)
        answerAfterWrites(shard, input.origin, reply)
    }

    /// Takes back what a follower's lane may still be retrying, which could otherwise ring minutes later.
    func recall(from follower: Follower, of name: Name) {
        if let offer = name.recall(from: follower) { afterWrites(name.shard, offer) }
    }

    /// Forgets a token and its rows; nothing when it is not known.
    func removeToken(_ destination: Destination, reviews: Bool = true) {
        guard let entry = tokens.remove(destination) else { return }
        if mutant != .tokenStaysStored { write(entry.name, .token, tokenKey(destination), nil) }
        if entry.isBehind { write(entry.name, .behind, tokenKey(destination), nil) }
        entry.name.dismiss(entry, now: now)
        entry.name.followers.remove(entry)
        entry.name.clearUnsentIfNobodyWaits()
        if reviews { review(entry.name) }
    }

    func tokenKey(_ destination: Destination) -> [UInt8] {
        let app = Int(destination.app) < settings.apps.count ? settings.apps[Int(destination.app)] : ""
        return TokenRow.key(destination, app: app)
    }
}

extension RegisterInput {
    /// The device that the token is on.
    var deviceName: DeviceName { DeviceName(app: destination.app, user: user, device: device) }
}
