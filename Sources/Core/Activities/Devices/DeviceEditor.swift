package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonRows
import Codes
import Wire

/// Checks and applies changes to single devices, on the owner of the registry. A refused change has no effect.
final class DeviceEditor {
    struct Caller {
        var producer: [UInt8]
        var tokensMax: Int
        var topicScope: [[UInt8]] = []
        /// How old the time of a registration must be before an unchanged one rewrites it.
        var renewsAfterMilliseconds: Int64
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

    /// The tokens that their users have lost since the last call.
    func takeLostTokens() -> [Destination] {
        defer { lost = [] }
        return lost
    }

    /// Returns whether the device is new, and whether its tokens have changed.
    func apply(_ update: DeviceUpdate, by caller: Caller) throws(Fault) -> (isNew: Bool, changesTokens: Bool) {
        try update.validate(appCount: context.settings.apps.count)
        let (name, slot) = (update.name, table.slot(of: update.name))
        let held = slot.map { table.tokens(at: $0) } ?? []
        let wanted = update.tokens(replacing: held).map { withEnvironment($0, after: update) }
        let stored = slot.flatMap { table.profile(at: $0) }
        var profile = stored ?? DeviceProfile()
        profile.apply(update, topicScope: caller.topicScope)
        if let cards = update.cards { (profile.cards, profile.cardsReportedAt) = (cards, context.now.wallMilliseconds) }
        let moving: [(token: Destination, holder: DeviceName)] = wanted.compactMap { token in
            table.owner(of: token.destination).flatMap { $0 == name ? nil : (token.destination, $0) }
        }
        for move in moving { try checkMove(from: move.holder, to: name, by: caller) }
        try checkSize(of: name, isNew: slot == nil, tokens: wanted.count, topics: profile.topics.count)
        // A device that keeps its profile still counts after its token has left.
        let freed = moving.count { isSwitch(from: $0.holder, to: name) || !table.hasProfile($0.holder) }
        try checkRoom(for: max(1, wanted.count) - (slot == nil ? 0 : max(1, held.count)), freed: freed, by: caller)
        // A token that moves must be followed, or a former user would go on getting pushes. A phone's later requests
        // would wait behind a refused topic, so it may have a few.
        let mayAddTopics: Bool =
            (caller.producer.isOfPhones || !moving.isEmpty) && profile.topics.count <= Self.fewTopics
        let addsTopics: Bool = profile.topics.count > stored?.topics.count ?? 0 && !mayAddTopics
        let grows: Bool = addsTopics || moving.isEmpty && (slot == nil || wanted.count > held.count)
        if grows, let fault = context.memoryRoom.refusal { throw fault }

        for (token, holder) in moving where table.token(token) != nil {
            if isSwitch(from: holder, to: name) {
                registry.noteSignOut(of: holder, ends: true)
                remove(holder)
            } else {
                registry.removeDeviceToken(token)
                if holder.user != name.user { lost.append(token) }
            }
        }
        let changesTokens = replace(held, with: wanted, for: update, by: caller)
        let isDue = stored.map { isOld($0.updatedAtMilliseconds, caller) } ?? wanted.isEmpty
        if isDue || profile != stored ?? DeviceProfile() {
            profile.updatedAtMilliseconds = context.now.wallMilliseconds
            registry.setProfile(profile, of: name, producer: caller.producer)
        }
        return (slot == nil, changesTokens)
    }

    /// Why an import must skip the update: its file may be older than what the cluster knows.
    func reasonToSkip(_ update: DeviceUpdate) -> Fault? {
        for token in update.tokens {
            guard let holder = table.owner(of: token.destination), holder != update.name else { continue }
            let other: String = holder.user.isEmpty ? "a device without a user" : "another user"
            let owner: String = holder.user == update.name.user ? "another device" : other
            let detail = "the row's token is registered for \(owner); to move it, use carillon device add"
            return Fault(.badField, detail, at: "token")
        }
        guard table.slot(of: update.name) == nil, registry.hasSignedOut(update.name, since: 0) else { return nil }
        let detail = "the row's device was recently signed out or erased; to register it, use carillon device add"
        return Fault(.badField, detail, at: "device")
    }

    /// The sign-out is recorded even if no such device is registered, because update tokens need no registered device.
    func signOut(_ pattern: DeviceName, ends: Bool) throws(Fault) -> DeviceResponse {
        let known = try devices(matching: pattern)
        try checkRoomForSignOut(of: pattern)
        registry.noteSignOut(of: pattern, ends: ends)
        return .removed(devices: known.count, tokens: known.reduce(0) { $0 + remove($1) })
    }

    func erase(_ user: DeviceName) throws(Fault) -> DeviceResponse {
        let known = try devices(matching: user)
        guard registry.erasures.count < context.settings.deviceTokensMax else { throw limitFault("recent erasures") }
        registry.noteErasure(of: user)
        return .removed(devices: known.count, tokens: known.reduce(0) { $0 + remove($1) })
    }

    func removeTokens(of pattern: DeviceName, kind: Destination.Kind, type: [UInt8]) throws(Fault) -> DeviceResponse {
        let counts = try devices(matching: pattern).map { name in
            removeTokens(of: name) { $0.destination.kind == kind && (type.isEmpty || $0.attributesType == type) }
        }
        return .removed(devices: counts.count { $0 > 0 }, tokens: counts.reduce(0, +))
    }

    /// Returns the number of removed tokens.
    @discardableResult func removeTokens(of name: DeviceName, where holds: (DeviceToken) -> Bool) -> Int {
        let removed = table.tokens(of: name).filter(holds)
        for token in removed {
            registry.removeDeviceToken(token.destination)
            lost.append(token.destination)
        }
        return removed.count
    }

    @discardableResult private func remove(_ name: DeviceName) -> Int {
        registry.removeProfile(of: name)
        return removeTokens(of: name) { _ in true }
    }

    private func devices(matching pattern: DeviceName) throws(Fault) -> [DeviceName] {
        guard Int(pattern.app) < context.settings.apps.count, pattern.isShort, pattern.isNamed || !pattern.user.isEmpty
        else { throw Fault(.badField, "name a user or a device of 1 to \(DeviceName.bytesMax) bytes", at: "device") }
        return table.devices(matching: pattern).filter { table.slot(of: $0) != nil }
    }

    /// Returns whether a token was added or removed. A quarantined token that is registered again counts as added.
    private func replace(
        _ held: [DeviceToken], with wanted: [DeviceUpdate.Token], for update: DeviceUpdate, by caller: Caller
    ) -> Bool {
        var missing = wanted
        var hasRemoved = false
        for token in held {
            let isNamed = update.tokens.contains { $0.destination == token.destination }
            let place = missing.firstIndex(of: .init(token.destination, attributesType: token.attributesType))
            guard let place, token.fault == nil || !isNamed,
                missing[place].destination.environment == token.destination.environment
            else {
                if !isNamed, place == nil { context.outbox.counters.tokensReplaced += 1 }
                registry.removeDeviceToken(token.destination)
                hasRemoved = true
                continue
            }
            missing.remove(at: place)
            guard isNamed, token.isDisputed || isOld(token.registeredAtMilliseconds, caller) else { continue }
            registry.renew(token.destination)
        }
        for token in missing { registry.add(token, to: update.name, producer: caller.producer) }
        return hasRemoved || !missing.isEmpty
    }

    /// A known token keeps its environment unless the update gives one, also when it moves to another device.
    private func withEnvironment(_ token: DeviceUpdate.Token, after update: DeviceUpdate) -> DeviceUpdate.Token {
        guard update.tokens.isEmpty || update.tokens.contains(where: { $0.destination == token.destination }) else {
            return token
        }
        let environment = update.environment ?? table.token(token.destination)?.destination.environment
        return DeviceUpdate.Token(token.destination.with(environment), attributesType: token.attributesType)
    }

    private func isOld(_ milliseconds: Int64, _ caller: Caller) -> Bool {
        context.now.age(ofStored: milliseconds) >= caller.renewsAfterMilliseconds
    }

    /// Whether a token's move is an account switch. Only a token identifies a phone: many users may give theirs the
    /// same device name.
    private func isSwitch(from holder: DeviceName, to name: DeviceName) -> Bool {
        context.featureLevel.supports(.deviceProfiles) && !holder.user.isEmpty && !name.user.isEmpty
            && holder.user != name.user
    }

    // MARK: Permissions and limits

    private func checkMove(from holder: DeviceName, to name: DeviceName, by caller: Caller) throws(Fault) {
        guard holder.user == name.user || context.mayManage(holder, producer: caller.producer) else {
            throw Fault(.notAllowed, "the token belongs to a user of another producer", at: "token")
        }
        if isSwitch(from: holder, to: name) { try checkRoomForSignOut(of: holder) }
    }

    private func checkSize(of name: DeviceName, isNew: Bool, tokens: Int, topics: Int) throws(Fault) {
        let (tokensMax, devicesMax) = (DeviceTable.tokensPerDeviceMax, DeviceTable.devicesPerUserMax)
        guard tokens <= tokensMax else {
            throw Fault(.badField, "the device has the maximum of \(tokensMax) tokens; unregister one", at: "device")
        }
        guard topics <= DeviceUpdate.topicsMax else {
            let detail = "the device would follow \(topics) topics; the maximum is \(DeviceUpdate.topicsMax)"
            throw Fault(.badField, detail, at: "topics")
        }
        guard !isNew || table.slots(ofUser: name.user, app: name.app).count < devicesMax else {
            throw Fault(.badField, "the user has the maximum of \(devicesMax) devices; unregister one", at: "device")
        }
    }

    private func checkRoom(for growth: Int, freed: Int, by caller: Caller) throws(Fault) {
        guard growth <= freed || table.load + growth - freed <= context.settings.deviceTokensMax else {
            throw limitFault("device tokens")
        }
        guard growth <= 0 || table.holdings[caller.producer] + growth <= caller.tokensMax else {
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

extension OwnerContext {
    /// Whether the producer may see the device and remove its tokens, and so move them to another user.
    package func mayManage(_ device: DeviceName, producer: [UInt8]) -> Bool {
        guard let rights, !producer.isEmpty else { return true }
        return rights.allowsForwarded(
            user: String(decoding: producer, as: UTF8.self), app: settings.apps[Int(device.app)],
            devicesOf: device.user)
    }
}
