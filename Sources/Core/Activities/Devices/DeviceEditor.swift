package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonRows
import Codes
import Wire

/// Checks and applies changes to single devices, on the owner of the device registry. A refused change has no effect.
final class DeviceEditor {
    struct Caller {
        var producer: [UInt8]
        var tokensMax: Int
        var topicScope: [[UInt8]] = []
        /// Registering a device again without changes refreshes its stored times only if they are at least this old.
        var renewsAfterMilliseconds: Int64
        var isImport: Bool = false

        var registrant: UInt32 { isImport ? DeviceToken.importRegistrant : StartTime.number(of: producer) }
    }

    private var lost: [Destination] = []

    private let context: OwnerContext
    private let registry: DeviceRegistry

    init(context: OwnerContext, registry: DeviceRegistry) {
        self.context = context
        self.registry = registry
    }

    /// How many topics a phone may follow while memory is full.
    private static let fewTopics: Int = 32

    private var table: DeviceTable { registry.table }

    /// Returns the tokens that their users have lost since the last call, because they were removed or another user now
    /// has the phone.
    func takeLostTokens() -> [Destination] {
        defer { lost = [] }
        return lost
    }

    /// Applies an update, and returns whether the device is new and whether its tokens have changed.
    func apply(_ update: DeviceUpdate, by caller: Caller) throws(Fault) -> (isNew: Bool, changesTokens: Bool) {
        try update.validate(appCount: context.settings.apps.count)
        if update.fcmToken != nil { try checkAndroid(update.name.app) }
        let own = DeviceRecord(of: update.name, in: table)
        let holders: [DeviceRecord] = try otherHolders(of: update, by: caller)
        var merged: DeviceRecord = own
        merged.leaveAndroid(for: update)
        for holder in holders where !hasLeft(holder, before: own.name) { merged.merge(holder) }
        let wanted = update.tokens(replacing: merged.tokens).map { withEnvironment($0, after: update) }
        var profile: DeviceProfile = merged.profile ?? DeviceProfile()
        // A user who returns is still the former guest, whose part of a split activity has the device's records.
        if own.isNew, profile.formerNames.isEmpty, let guest = registry.signOuts.formerGuest(of: own.name) {
            profile.formerNames = [StartTargets.Recipient(user: [], device: guest.device)]
        }
        profile.apply(update, topicScope: caller.topicScope, now: context.now.wall)
        if let cards = update.cards {
            profile.cards = cards
            profile.cardsReportedAt = context.now.wall
        }

        try checkSize(of: profile, tokens: wanted.count)
        let evicted: DeviceRecord? = own.isNew ? try deviceToEvict(for: own.name, leaving: holders, by: caller) : nil
        let carried: [DeviceToken] = holders.flatMap(\.tokens).filter { token in
            wanted.contains { $0.destination == token.destination } && !update.names(token.destination)
        }
        let freed: Int = holders.reduce(evicted?.load ?? 0) { $0 + $1.load } - carried.count
        try checkRoom(for: max(1, wanted.count) - carried.count - own.load, freed: freed, by: caller)
        try checkMemory(from: merged, to: profile, tokens: wanted.count, isMove: !holders.isEmpty, by: caller)

        if let evicted { evict(evicted) }
        for holder in holders { release(holder, to: update) }
        // Tokens that move here from the phone's previous name, without being named in the update, keep their times and
        // faults.
        let changesTokens = replace(
            own.tokens, with: wanted.filter { token in !carried.contains { $0.destination == token.destination } },
            for: update, by: caller)
        for token in carried { registry.add(token, to: own.name, producer: caller.producer) }
        if !holders.isEmpty { trimFormerNames(of: &profile, app: own.name.app) }
        let isDue = own.profile.map { isOld($0.updatedAtMilliseconds, caller: caller) } ?? wanted.isEmpty
        if isDue || profile != own.profile ?? DeviceProfile() {
            profile.updatedAtMilliseconds = context.now.wall
            registry.setProfile(profile, of: own.name, producer: caller.producer)
        }
        return (own.isNew, changesTokens)
    }

    /// The reason for an import to skip the update, or nil to apply it. The import's file may be outdated, so it must
    /// not take a token from another device or bring back a device that has signed out.
    func reasonToSkip(_ update: DeviceUpdate) -> Fault? {
        for token in update.tokens {
            guard let holder = table.owner(of: token.destination), holder != update.name else { continue }
            let other: String = holder.user.isEmpty ? "a device without a user" : "another user"
            let owner: String = holder.user == update.name.user ? "another device" : other
            let detail = "the row's token is registered for \(owner); to move it, use carillon device add"
            return Fault(.badField, detail, at: "token")
        }
        guard table.slot(of: update.name) == nil, registry.hasSignedOut(update.name, since: .zero) else { return nil }
        let detail = "the row's device was recently signed out or erased; to register it, use carillon device add"
        return Fault(.badField, detail, at: "device")
    }

    /// Signs out the matching devices.
    ///
    /// The sign-out is recorded even if no such device is registered, because update tokens need no registered device.
    func signOut(_ pattern: DeviceName, ends: Bool) throws(Fault) -> DeviceResponse {
        let known = try devices(matching: pattern)
        try checkRoomForSignOut(of: pattern)
        registry.noteSignOut(of: pattern, ends: ends)
        signOut(formerNames: formerNames(of: known, beyond: pattern), ends: ends)
        return .removed(devices: known.count, tokens: known.reduce(0) { $0 + remove($1) })
    }

    func erase(_ user: DeviceName) throws(Fault) -> DeviceResponse {
        let known = try devices(matching: user)
        guard registry.erasures.count < context.settings.deviceTokensMax else { throw limitFault("recent erasures") }
        registry.noteErasure(of: user)
        let guests: [DeviceName] = formerNames(of: known, beyond: user).filter { table.tokens(of: $0).isEmpty }
        for guest in guests { registry.noteErasure(of: guest) }
        return .removed(devices: known.count, tokens: known.reduce(0) { $0 + remove($1) })
    }

    func removeTokens(of pattern: DeviceName, kind: Destination.Kind, type: [UInt8]) throws(Fault) -> DeviceResponse {
        let counts = try devices(matching: pattern).map { name in
            removeTokens(of: name) { $0.destination.kind == kind && (type.isEmpty || $0.attributesType == type) }
        }
        return .removed(devices: counts.count { $0 > 0 }, tokens: counts.reduce(0, +))
    }

    /// Removes the device's tokens for which `holds` is true, and returns how many there were.
    @discardableResult func removeTokens(of name: DeviceName, where holds: (DeviceToken) -> Bool) -> Int {
        let removed = table.tokens(of: name).filter(holds)
        for token in removed {
            registry.removeDeviceToken(token.destination)
            lost.append(token.destination)
        }
        return removed.count
    }

    private func remove(_ name: DeviceName) -> Int {
        registry.removeProfile(of: name)
        return removeTokens(of: name) { _ in true }
    }

    private func devices(matching pattern: DeviceName) throws(Fault) -> [DeviceName] {
        guard Int(pattern.app) < context.settings.apps.count, pattern.isShort, pattern.isNamed || !pattern.user.isEmpty
        else { throw Fault(.badField, "name a user or a device of 1 to \(DeviceName.bytesMax) bytes", at: "device") }
        return table.devices(matching: pattern).filter { table.slot(of: $0) != nil }
    }

    /// Changes the device's tokens from `held` to `wanted`. Returns whether any was added or removed. A quarantined
    /// token that is registered again counts as added.
    private func replace(
        _ held: [DeviceToken], with wanted: [DeviceUpdate.Token], for update: DeviceUpdate, by caller: Caller
    ) -> Bool {
        var missing = wanted
        var hasRemoved = false
        for token in held {
            let isNamed = update.names(token.destination)
            let index = missing.firstIndex(of: .init(token.destination, attributesType: token.attributesType))
            guard let index, token.fault == nil || !isNamed,
                missing[index].destination.environment == token.destination.environment
            else {
                if !isNamed, index == nil { context.outbox.counters.tokensReplaced += 1 }
                registry.removeDeviceToken(token.destination)
                hasRemoved = true
                continue
            }
            missing.remove(at: index)
            guard isNamed else { continue }
            if token.isImported, !caller.isImport {
                // The phone has confirmed the token, so no later import may replace it.
                registry.renew(token.destination, registrant: caller.registrant)
            } else if token.isDisputed || isOld(token.registeredAtMilliseconds, caller: caller) {
                registry.renew(token.destination)
            }
        }
        for token in missing {
            registry.add(token, to: update.name, producer: caller.producer, registrant: caller.registrant)
        }
        return hasRemoved || !missing.isEmpty
    }

    /// Returns the token with its APNs environment after the update. The update's environment applies to the tokens
    /// that it lists, or to all of the device's if it lists none. Otherwise a known token keeps its own, even if it
    /// moves to another device.
    private func withEnvironment(_ token: DeviceUpdate.Token, after update: DeviceUpdate) -> DeviceUpdate.Token {
        guard update.tokens.isEmpty || update.names(token.destination) else {
            return token
        }
        let environment = update.environment ?? table.token(token.destination)?.destination.environment
        return DeviceUpdate.Token(token.destination.with(environment), attributesType: token.attributesType)
    }

    private func isOld(_ milliseconds: WallTime, caller: Caller) -> Bool {
        context.now.age(ofStored: milliseconds) >= caller.renewsAfterMilliseconds
    }

    // MARK: Phones that change their names

    /// The other devices that currently have one of the update's tokens, and so are the same phone. Only a token shows
    /// that, because many users may give their phones the same device name.
    private func otherHolders(of update: DeviceUpdate, by caller: Caller) throws(Fault) -> [DeviceRecord] {
        var found: [DeviceRecord] = []
        for token in update.tokens {
            guard let holder = table.owner(of: token.destination), holder != update.name,
                !found.contains(where: { $0.name == holder })
            else { continue }
            guard holder.user == update.name.user || context.mayManage(holder, producer: caller.producer) else {
                throw Fault(.notAllowed, "the token belongs to a user of another producer", at: "token")
            }
            let record = DeviceRecord(of: holder, in: table)
            if hasLeft(record, before: update.name) { try checkRoomForSignOut(of: holder) }
            found.append(record)
        }
        return found
    }

    /// Whether the session of `holder`, the phone's previous record, was over before the phone registered as `next`.
    /// That is so if another user now has the phone, or if it signed out as `next` after all of `holder`'s tokens were
    /// registered.
    private func hasLeft(_ holder: DeviceRecord, before next: DeviceName) -> Bool {
        if holder.name.isOtherPerson(than: next) { return true }
        guard holder.name.device != next.device, let signOut = registry.signOuts.all[next] else { return false }
        return holder.tokens.allSatisfy { $0.registeredAtMilliseconds < signOut.stopsUpTo }
    }

    /// Removes `holder`, the phone's record under its previous name. If that session is over (`hasLeft`), also signs it
    /// out, which ends its cards.
    private func release(_ holder: DeviceRecord, to update: DeviceUpdate) {
        let isSwitch: Bool = hasLeft(holder, before: update.name)
        if isSwitch {
            registry.noteSignOut(of: holder.name, ends: true)
            signOut(formerNames: table.formerNames(of: holder.name), ends: true)
        }
        registry.removeProfile(of: holder.name)
        for token in holder.tokens {
            registry.removeDeviceToken(token.destination)
            if isSwitch { lost.append(token.destination) }
        }
    }

    /// Drops the profile's oldest former names beyond `DeviceProfile.formerNamesMax`. They are signed out now, because
    /// no later sign-out would find their update tokens.
    private func trimFormerNames(of profile: inout DeviceProfile, app: UInt16) {
        let forgotten: [StartTargets.Recipient] = profile.formerNames.dropLast(DeviceProfile.formerNamesMax)
        profile.formerNames.removeFirst(forgotten.count)
        guard registry.signOuts.all.count < context.settings.deviceTokensMax else { return }
        signOut(formerNames: StartTargets(recipients: forgotten).names(app: app), ends: true)
    }

    /// Signs out former names, except those that have tokens again and so belong to another phone by now.
    private func signOut(formerNames: [DeviceName], ends: Bool) {
        for name in formerNames where table.tokens(of: name).isEmpty { registry.noteSignOut(of: name, ends: ends) }
    }

    /// The former names of `devices` that a sign-out of `pattern` would not cover by itself.
    private func formerNames(of devices: [DeviceName], beyond pattern: DeviceName) -> [DeviceName] {
        devices.flatMap(table.formerNames).filter { pattern.isNamed || $0.user != pattern.user }
    }

    // MARK: Limits

    /// The device to remove to make room for the new device `name`; nil if its user is below `devicesPerUserMax`.
    /// Each reinstall can leave a device behind, and APNs may accept its tokens for months.
    private func deviceToEvict(for name: DeviceName, leaving: [DeviceRecord], by caller: Caller) throws(Fault)
        -> DeviceRecord?
    {
        let slots: [Int] = table.slots(ofUser: name.user, app: name.app)
        let most: Int = DeviceTable.devicesPerUserMax
        guard slots.count >= most, !leaving.contains(where: { $0.name.user == name.user }) else {
            return nil
        }
        // A file says nothing about which devices are still in use.
        let names: [DeviceName] = caller.isImport ? [] : slots.compactMap { table.name(at: $0) }
        let idle: [DeviceRecord] = names.map { DeviceRecord(of: $0, in: table) }.filter {
            !$0.listsRunningCard(now: context.now.wall)
        }
        guard let evicted = idle.min(by: DeviceRecord.isLessUsed) else {
            throw Fault.tooManyDevices
        }
        return evicted
    }

    /// This is no sign-out, so a card that Carillon does not know of keeps getting its updates.
    private func evict(_ device: DeviceRecord) {
        registry.removeProfile(of: device.name)
        for token in device.tokens { registry.removeDeviceToken(token.destination) }
    }

    private func checkAndroid(_ app: UInt16) throws(Fault) {
        guard context.settings.androidApps.contains(app) else {
            let detail: String =
                "the app does not send to Android; set fcm_key_file in [app.\(context.settings.apps[Int(app)])]"
            throw Fault(.badField, detail, at: "fcm_token")
        }
    }

    private func checkSize(of profile: DeviceProfile, tokens: Int) throws(Fault) {
        let tokensMax = DeviceTable.tokensPerDeviceMax
        let topicsMax = DeviceUpdate.topicsMax
        guard tokens <= tokensMax else {
            throw Fault(.badField, "the device has the maximum of \(tokensMax) tokens; unregister one", at: "device")
        }
        guard profile.topics.count <= topicsMax else {
            let detail = "the device would follow \(profile.topics.count) topics; the maximum is \(topicsMax)"
            throw Fault(.badField, detail, at: "topics")
        }
        let bytesMax: Int = DeviceProfile.mutedBytesMax
        guard profile.mutedTopics.count <= topicsMax, profile.mutedTopics.reduce(0, { $0 + $1.count }) <= bytesMax
        else {
            let detail = "a device can mute \(topicsMax) topics with \(bytesMax) bytes in all; unmute some"
            throw Fault(.badField, detail, at: "mute_topics")
        }
    }

    private func checkMemory(
        from old: DeviceRecord, to new: DeviceProfile, tokens: Int, isMove: Bool, by caller: Caller
    ) throws(Fault) {
        guard let fault = context.memoryRoom.refusal else { return }
        // Even with full memory, a token must be able to move, or its former user would go on getting pushes. A phone
        // may add a few topics, because its later requests would wait behind a refused one.
        let mayAddTopics: Bool =
            (caller.producer.isOfPhones || isMove)
            && max(new.topics.count, new.mutedTopics.count, new.endedTopics.count) <= Self.fewTopics
        let addsTopics: Bool = new.listedTopicCount > (old.profile?.listedTopicCount ?? 0)
        if addsTopics, !mayAddTopics { throw fault }
        let addsDeviceOrToken: Bool = old.isNew || tokens > old.tokens.count
        if addsDeviceOrToken, !isMove { throw fault }
    }

    private func checkRoom(for growth: Int, freed: Int, by caller: Caller) throws(Fault) {
        guard growth <= freed || table.load + growth - freed <= context.settings.deviceTokensMax else {
            throw limitFault("device tokens")
        }
        guard growth <= 0 || table.producerUsage[caller.producer] + growth <= caller.tokensMax else {
            let detail = "the producer has its maximum of device tokens (device_tokens = \(caller.tokensMax))"
            throw Fault(.producerLimit, detail, at: "device_tokens")
        }
    }

    private func checkRoomForSignOut(of name: DeviceName) throws(Fault) {
        guard registry.signOuts.all.count >= context.settings.deviceTokensMax else { return }
        if !registry.signOuts.all.contains(name) { throw limitFault("recent sign-outs") }
    }

    private func limitFault(_ things: String) -> Fault {
        .limit(of: "the cluster", "\(context.settings.deviceTokensMax) \(things)", setting: "device_tokens")
    }
}

extension DeviceName {
    /// Whether a phone that is renamed from this name to `next` now belongs to another user. False for a guest (a name
    /// without a user) who signs in.
    func isOtherPerson(than next: DeviceName) -> Bool { !user.isEmpty && user != next.user }
}

extension OwnerContext {
    /// Whether the producer may see the device and remove its tokens, and so move them to another user.
    package func mayManage(_ device: DeviceName, producer: [UInt8]) -> Bool {
        guard let rights, !producer.isEmpty else { return true }
        return rights.allowsForwarded(
            user: String(decoding: producer, as: UTF8.self), app: settings.apps[Int(device.app)],
            devicesOf: device.user)
    }
}
