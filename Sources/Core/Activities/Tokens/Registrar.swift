import Codes
import CoreTypes
import Delivery
import Primitives
import Wire

/// Checks and answers requests to register and unregister update tokens and device tokens.
final class Registrar {
    private struct Refusal: Error {
        let fault: Fault
        /// Whether waiting does not help.
        let isLimit: Bool

        init(_ code: Code, _ detail: String, at place: String = "") {
            (fault, isLimit) = (Fault(code, detail, at: place), false)
        }

        init(_ fault: Fault) { (self.fault, isLimit) = (fault, false) }

        init(limit: Fault) { (fault, isLimit) = (limit, true) }
    }

    let devices: DeviceRequests
    let signOuts: SignOutEnforcer

    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let shards: OwnedShards
    private let buffer: WriteBuffer
    private let keys: KeyStore
    private let access: RightsCheck
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let starts: PushToStart
    private let settler: Settler
    private let retention: Retention
    private let phones: PhoneRules

    init(
        context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards, buffer: WriteBuffer, keys: KeyStore,
        access: RightsCheck, registry: DeviceRegistry, tokens: UpdateTokens, starts: PushToStart, settler: Settler,
        retention: Retention
    ) {
        self.context = context
        self.outbox = outbox
        self.shards = shards
        self.buffer = buffer
        self.keys = keys
        self.access = access
        self.registry = registry
        self.tokens = tokens
        self.starts = starts
        self.settler = settler
        self.retention = retention
        phones = PhoneRules(keys: keys, registry: registry, tokens: tokens, records: starts.records)
        signOuts = SignOutEnforcer(
            context: context, shards: shards, buffer: buffer, registry: registry, tokens: tokens, settler: settler,
            reports: starts.reports)
        devices = DeviceRequests(
            context: context, outbox: outbox, shards: shards, buffer: buffer, access: access, registry: registry
        ) { starts.recallStarts(from: $0) }
    }

    private var now: Moment { context.now }

    /// Whether the token follows a name that another producer may use and the caller may not. Each activity on a phone
    /// has its own token, so a token never needs to change producers. Without this check, any caller that learned a
    /// token could take the phone over.
    private func belongsToOtherProducer(_ destination: Destination, for producer: [UInt8]) -> Bool {
        let held = tokens.quarantine[destination]
        guard let name = tokens.active[destination]?.name ?? held?.name else { return false }
        return access.isOfOtherProducer(
            name, registrant: tokens.active[destination]?.producer ?? held?.row.producer, for: producer)
    }

    private func checkPhone(_ input: RegisterInput, instance: UInt32, _ name: Name?) throws(Refusal) {
        if let fault = phones.refusal(ofOthers: input) { throw Refusal(fault) }
        // Before the first event a token sets the activity's instance, which would cut off the other subscribers.
        guard name?.newest == nil, instance != name?.instance ?? 1 else { return }
        throw Refusal(.overloaded, "instance \(instance) has no event yet; register again later", at: "instance")
    }

    /// Applies registry changes on a node that does not own the registry. With `isWhole` the rows replace the whole
    /// table. Unusable rows are reported as notices.
    func observe(registry rows: [RowContent], isWhole: Bool = false) {
        guard !shards.owns(Shard.registry), context.mutant != .registryNotHeard else { return }
        if isWhole { registry.removeAll() }
        let hasUnderWay = starts.isSending
        let deleted =
            !hasUnderWay ? [] : rows.filter { !$0.hasValue }.compactMap { registry.registration(ofRow: $0.key) }
        let written = deleted.isEmpty ? [] : rows.filter(\.hasValue)
        defer {
            for former in deleted where registry.hasLost(former, written: written.lazy.map(\.key)) {
                starts.recallStarts(from: former.token)
            }
        }
        for row in rows {
            if let fault = registry.observe(row) { outbox.emit(.notice(.rowLeftOut(shard: Shard.registry, fault))) }
        }
        registry.finishLoading()
    }

    // MARK: Update tokens

    func register(_ input: RegisterInput) {
        guard let shard = writableShard(of: input.key, input.origin) else { return }
        do throws(Refusal) {
            buffer.answerAfterWrites(shard, input.origin, try admit(input))
        } catch {
            guard !error.isLimit else { return outbox.refuseWithoutRetry(input.origin, error.fault) }
            outbox.refuse(input.origin, error.fault.code, error.fault.detail, at: error.fault.place)
        }
    }

    func register(_ batch: [RegisterInput], for key: Key, origin: UInt64) {
        guard batch.count <= DeviceInput.updatesMax, batch.allSatisfy({ $0.key == key }) else {
            return outbox.refuse(origin, .badField, "send at most \(DeviceInput.updatesMax) tokens of one activity")
        }
        guard let shard = writableShard(of: key, origin) else { return }
        var refused: [DeviceRefusal] = []
        var created = 0
        for (index, input) in batch.enumerated() {
            do throws(Refusal) {
                if case .registered(true, _, _) = try admit(input) { created += 1 }
            } catch {
                refused.append(DeviceRefusal(index: index, fault: error.fault))
            }
        }
        let answer = DeviceAnswer.updated(accepted: batch.count - refused.count, created: created, refused: refused)
        buffer.answerAfterWrites(shard, origin, .devices(answer))
    }

    /// Refuses the request and returns nil if this node cannot change the activity now.
    private func writableShard(of key: Key, _ origin: UInt64) -> UInt16? {
        let shard = shards.shard(of: key)
        guard buffer.storeIsFailing || !shards.serves(shard) else { return shard }
        if buffer.storeIsFailing { outbox.refuseNotStored(origin) } else { outbox.refuseMoved(origin) }
        return nil
    }

    private func admit(_ input: RegisterInput) throws(Refusal) -> Reply {
        let input: RegisterInput = try withStorableEnvironment(input)
        let key = input.key.base
        let destination = input.destination
        guard key.kind == .activity, destination.kind == .token, Int(destination.app) < context.settings.apps.count,
            (1...TokenRow.addressBytesMax).contains(destination.address.count),
            input.deviceName.isShort
        else { throw Refusal(.badField, "not a valid update token of an activity") }
        guard let instance = instance(for: input, keys.names[key]) else {
            throw instanceRefusal(input, keys.names[key])
        }
        if let detail = confusion(in: input) { throw Refusal(.badField, detail, at: "token") }
        if signOuts.hasWork, let known = tokens.active[destination] { signOuts.stopIfSignedOut(known) }
        if input.producer.isOfPhones { try checkPhone(input, instance: instance, keys.names[key]) }
        let isUnowned: Bool = phones.namesUnownedToken(input)
        if let known = tokens.active[destination], known.name == keys.names[key], known.instance == instance {
            registerAgain(known, as: input, isOwn: !isUnowned)
            return registered(false, known.name, instance)
        }
        if isUnowned || signOuts.ends.isReplacing(destination), let name = keys.names[key] {
            return registered(false, name, instance)
        }
        let role = starts.succession.role(of: input, in: keys.names[key], instance: instance)
        let mayBeLate = tokens.mayBeLate(input, keys.names[key], instance)
        try checkLimits(input, instance: instance, keys.names[key], mayBeLate: mayBeLate)
        guard !belongsToOtherProducer(destination, for: input.producer) else {
            throw Refusal(.notAllowed, "the token is registered for an activity of another producer", at: "token")
        }
        if let name = keys.names[key] { retention.evictOldestInstance(name, for: instance) }
        guard
            tokens.hasRoom(for: destination, keys.names[key], instance)
                || role == .successor && tokens.replaces(input, keys.names[key], instance)
        else { throw roomRefusal(input, instance) }
        let known: Name? = keys.names[key]
        guard let name = known ?? keys.makeName(key, app: destination.app) else {
            throw Refusal(limit: outbox.keyLimit)
        }
        if known == nil { phones.noteCreation(by: input) }
        add(input, to: name, instance: instance, mayBeLate: mayBeLate, role: role)
        return registered(true, name, instance)
    }

    /// The limits of the caller and of memory.
    private func checkLimits(_ input: RegisterInput, instance: UInt32, _ name: Name?, mayBeLate: Bool) throws(Refusal) {
        if let fault = phones.refusal(toAdd: input, to: name) { throw Refusal(fault) }
        if name == nil, let fault = keys.refusalToBegin(input.producer, input.namesMax) {
            guard input.producer.isOfPhones else { throw Refusal(fault) }
            let detail: String = "phones have created \(input.namesMax) activities on a node, half of `limits.keys`"
            throw Refusal(.producerLimit, detail, at: fault.place)
        }
        if let fault = context.memoryRoom.refusal, name == nil || !tokens.replaces(input, name, instance) {
            throw Refusal(fault)
        }
        guard
            !shards.hasReached(input.tokensMax, tokens.tokenCount(of: input.producer))
                || !mayBeLate && tokens.replaces(input, name, instance)
        else {
            let detail = "this node holds the producer's maximum of update tokens (update_tokens = \(input.tokensMax))"
            throw Refusal(.producerLimit, detail, at: "update_tokens")
        }
    }

    private func withStorableEnvironment(_ input: RegisterInput) throws(Refusal) -> RegisterInput {
        guard !context.featureLevel.supports(.tokenEnvironments) else { return input }
        var input: RegisterInput = input
        let environments: AppEnvironments = context.settings.environments(ofApp: input.destination.app)
        if let fault = environments.upgradeRefusal(for: input.destination.environment.take()) {
            throw Refusal(fault.code, fault.detail, at: fault.place)
        }
        return input
    }

    private func add(
        _ input: RegisterInput, to name: Name, instance: UInt32, mayBeLate: Bool, role: CardSuccession.Role
    ) {
        let destination = input.destination
        let environment: Destination.Environment? = destination.environment ?? tokens.environment(of: destination)
        signOuts.ends.cancel(for: destination)
        tokens.leaveQuarantine(destination)
        starts.noteCreator(name, input.producer)
        if let moved = tokens.active[destination] { buffer.recall(from: moved, of: moved.name) }
        settler.removeToken(destination)
        let owner = TokenOwner(name: name, instance: instance, user: input.user, device: input.device)
        if role == .successor, let old = starts.succession.confirm(input, in: name) {
            old.markReplaced()
            buffer.recall(from: old, of: name)
            tokens.remove(old.destination)
            signOuts.ends.begin(for: old)
        }
        if !mayBeLate, role != .outdated { replaceToken(of: owner) }
        name.noteToken(of: instance)
        var row = TokenRow(
            activity: name.rowKey, instance: instance,
            registeredAtMilliseconds: registry.timeAfterSignOut(of: input.deviceName),
            user: input.user, device: input.device)
        row.producer = input.producer
        row.environment = environment
        row.isReplaced = role == .outdated
        let token = tokens.addToken(destination, name, row)
        guard !row.isReplaced else { return signOuts.stop(token, ends: true) }
        retention.noteUse(name)
        starts.joinStart(token, of: instance, input)
        buffer.write(name.shard, token.stored)
        settler.welcome(token)
        settler.settleWhatIsOver(name)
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
            return holder.device == input.device || input.device.isEmpty && tokens.active[token] == nil
        }
        guard registry.table.count > 0 else { return nil }
        let kind = isKnown(as: .startToken) ? "push-to-start" : isKnown(as: .ordinaryToken) ? "notification" : nil
        return kind.map { "this is the device's \($0) token; register the token from activity.pushTokenUpdates" }
    }

    /// An app that registers a token after the end still shows the activity: APNs stores only one push for an offline
    /// phone, and may have dropped the end. So the token rejoins as a late subscriber and gets the end without alert.
    private func registerAgain(_ known: TokenEntry, as input: RegisterInput, isOwn: Bool) {
        let name = known.name
        let former: Destination = known.destination
        known.renew(now: now, environment: isOwn ? input.destination.environment : nil)
        let changesHost: Bool =
            context.settings.isInOtherEnvironment(former) != context.settings.isInOtherEnvironment(known.destination)
        retention.noteUse(name)
        let last = known.instance == name.instance ? name.newest : name.beside
        let lacksEnd = last.map { $0.isEnd && known.has >= $0.born && !$0.isExpired(now: now) } ?? false
        var row = known.row
        // A token from before the sign-in gets its user, so that a sign-out finds it.
        let gainsUser = isOwn && row.user.isEmpty && !input.user.isEmpty
        guard lacksEnd || gainsUser || changesHost else { return buffer.write(name.shard, known.stored) }
        if gainsUser { (row.user, row.device) = (input.user, input.device.isEmpty ? row.device : input.device) }
        tokens.remove(known.destination)
        let token = tokens.addToken(known.destination, name, row)
        starts.joinStart(token, of: row.instance, input)
        buffer.write(name.shard, token.stored)
        settler.welcome(token)
    }

    private func roomRefusal(_ input: RegisterInput, _ instance: UInt32) -> Refusal {
        if keys.names[input.key]?.followers.tokenCount(of: instance) ?? 0 >= context.settings.tokensPerActivityMax {
            let limit = "\(context.settings.tokensPerActivityMax) tokens"
            return Refusal(limit: .limit(of: "activity \(input.key.name)", limit, setting: "tokens_per_activity"))
        }
        guard tokens.active.count + tokens.quarantine.count < context.settings.tokensMax else {
            let limit = "\(context.settings.tokensMax) update tokens"
            return Refusal(limit: .limit(of: "this node", limit, setting: "update_tokens"))
        }
        return Refusal(.overloaded, "the tokens of an earlier instance are still being removed")
    }

    private func registered(_ isNew: Bool, _ name: Name, _ instance: UInt32) -> Reply {
        .registered(isNew: isNew, instance: instance, tokens: name.followers.tokenCount(of: instance))
    }

    /// The instance that a token belongs to; nil if it takes no tokens. A known token keeps its instance: each activity
    /// on a phone has its own token, and a late repeat must not replace the device's current one.
    private func instance(for input: RegisterInput, _ name: Name?) -> UInt32? {
        guard let name else { return input.instance ?? 1 }
        guard let asked = input.instance ?? tokens.knownInstance(input.destination, name) else { return name.instance }
        return name.takesTokens(of: asked) ? asked : nil
    }

    private func instanceRefusal(_ input: RegisterInput, _ name: Name?) -> Refusal {
        // A future instance is not called `ended`, because the app would end the activity that it has just started.
        if let newest = name?.instance, input.instance ?? 0 > newest {
            let detail = "the current instance is \(newest); register again after the first event of the next one"
            return Refusal(.badField, detail, at: "instance")
        }
        let detail = "the token's instance has ended and gets no more pushes; the app must end that activity itself"
        return Refusal(.ended, detail)
    }

    /// A new token of a device makes the one before invalid (Docs/APNs.md 4.5), also one in quarantine.
    private func replaceToken(of owner: TokenOwner) {
        guard !owner.device.isEmpty else { return }
        if let old = tokens.active[owner] {
            outbox.counters.tokensReplaced += 1
            // The name is reviewed once the new token has joined, which may yet take what the old one was owed.
            tokens.remove(old.destination)
        }
        for old in tokens.quarantine.destinations(of: owner) { tokens.removeQuarantined(old) }
    }

    func unregister(_ input: RegisterInput, _ end: ActivityEnd?) {
        guard let shard = writableShard(of: input.key, input.origin) else { return }
        if let fault = phones.refusal(ofOthers: input) { return outbox.refuseWithoutRetry(input.origin, fault) }
        guard !phones.namesUnownedToken(input) else {
            // APNs reports the token as dead if the card is really gone.
            return buffer.answerAfterWrites(shard, input.origin, .unregistered(wasKnown: false, instance: 0, tokens: 0))
        }
        let hasToken = !input.destination.place.isEmpty
        guard hasToken || !input.user.isEmpty || !input.device.isEmpty else {
            return outbox.refuse(input.origin, .badField, "name a token, a user or a device", at: "token")
        }
        guard !starts.succession.isOfOldCard(input, end, in: keys.names[input.key]) else {
            return buffer.answerAfterWrites(shard, input.origin, removeToken(input, nil))
        }
        buffer.answerAfterWrites(shard, input.origin, hasToken ? removeToken(input, end) : removeDevices(input, end))
    }

    /// Removes the tokens that a device, or each device of a user, has for one instance.
    private func removeDevices(_ input: RegisterInput, _ end: ActivityEnd?) -> Reply {
        guard let name = keys.names[input.key] else { return .unregistered(wasKnown: false, instance: 0, tokens: 0) }
        let instance = input.instance ?? name.instance
        var found: [Destination] = tokens.active.tokens(matching: input.deviceName)
            .filter { $0.name == name && $0.instance == instance }.map(\.destination)
        // An app may register its token without naming the user.
        let withoutUser = TokenOwner(name: name, instance: instance, user: [], device: input.device)
        if found.isEmpty, let token = tokens.active[withoutUser] { found = [token.destination] }
        let devices = registry.table.devices(matching: input.deviceName)
        for device in devices {
            let owner = TokenOwner(name: name, instance: instance, user: device.user, device: device.device)
            found += tokens.quarantine.destinations(of: owner)
        }
        var single = input
        single.instance = instance
        for destination in found {
            single.destination = destination
            _ = removeToken(single, end)
        }
        // A card on a channel has no token.
        for device in devices where found.isEmpty || input.device.isEmpty {
            // The activity's report shows its records, so they must not reveal devices that the caller may not list.
            guard
                !input.device.isEmpty || starts.records[name]?.ledger.place(of: device) != nil
                    || access.mayManage(device, producer: input.producer)
            else { continue }
            single.device = device.device
            if let end { starts.noteEnd(end, single, nil) }
        }
        let count = name.followers.tokenCount(of: instance)
        return .unregistered(wasKnown: !found.isEmpty, instance: instance, tokens: count)
    }

    private func removeToken(_ input: RegisterInput, _ end: ActivityEnd?) -> Reply {
        // Leave the token alone if it now follows another activity: the request is late, or the caller has no right to
        // that activity.
        let name = keys.names[input.key]
        let known = tokens.active[input.destination].flatMap { $0.name == name ? $0 : nil }
        let isQuarantined = tokens.quarantine[input.destination].map { $0.name == name } ?? false
        let owner = known?.owner ?? (isQuarantined ? tokens.quarantine[input.destination]?.owner : nil)
        if let known {
            buffer.recall(from: known, of: known.name)
            settler.removeToken(input.destination)
        }
        if isQuarantined { tokens.removeQuarantined(input.destination) }
        if let end { starts.noteEnd(end, input, owner) }
        return .unregistered(
            wasKnown: known != nil || isQuarantined, instance: known?.instance ?? 0,
            tokens: known.map { $0.name.followers.tokenCount(of: $0.row.instance) } ?? 0)
    }
}
