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

/// Imports update tokens, automatic channels and devices.
extension RecordImporter {
    func add(_ token: TransferRecord.Token) throws(Fault) -> Bool {
        let destination = Destination(kind: .token, app: try index(ofApp: token.key.app), address: token.digits)
        var row = TokenRow(
            activity: Array(token.key.nameBytes), instance: token.instance,
            registeredAtMilliseconds: WallTime(milliseconds: token.registeredAt), user: token.user, device: token.device
        )
        row.fault = try fault(named: token.quarantine)
        row.environment = Destination.Environment(token.environment)
        row.run = token.run
        if let label = token.label, row.awaitsRun || context.featureLevel.supports(.storedIdentities) {
            row.label = TokenRow.Label(instance: label.instance, generation: label.generation)
        }
        if context.featureLevel.supports(.tokenSources) {
            row.source = token.isFromPhone.map { $0 ? .phone : .backend }
        }
        let tokens = events.tokens
        let known = events.keys.states[token.key]
        guard tokens.active[destination] == nil, tokens.quarantine[destination] == nil,
            !registry.hasSignedOut(
                row.deviceName(app: destination.app), since: WallTime(milliseconds: token.registeredAt))
        else { return false }
        if let known, !row.awaitsRun, !known.takesTokens(of: token.instance) || isObsolete(row, of: known) {
            guard token.instance > known.instance, !known.takesTokens(of: token.instance) else { return false }
            throw conflict(known, token.instance)
        }
        guard !options.isDryRun else { return true }
        guard tokens.hasRoom(for: destination, known, token.instance) else {
            throw tokenLimit(of: token.key, app: destination.app)
        }
        let keyState: KeyState = try findOrCreate(token.key, usedAt: WallTime(milliseconds: token.registeredAt))
        keyState.noteToken(of: token.instance)
        guard row.fault == nil else {
            events.rejections.restoreQuarantined(destination, keyState, row, nil)
            context.buffer.write(keyState, .token, tokens.tokenKey(destination), row.bytes)
            return true
        }
        let entry: TokenEntry = tokens.addToken(destination, keyState, row)
        context.buffer.write(keyState.shard, entry.stored)
        guard !row.awaitsRun else { return true }
        entry.setServed(!token.isBehind)
        if !lacksState(of: keyState, isBehind: token.isBehind) {
            keyState.catchUp(entry, hasSettled: true)
        } else if keyState.newest != nil {
            events.settler.welcome(entry)
        } else {
            keyState.setBehind(entry, true)
            context.buffer.write(keyState, .behind, entry.stored.key, [1])
        }
        return true
    }

    /// Whether another run has the token's instance, or the device has replaced the token or closed the activity since
    /// the export.
    private func isObsolete(_ row: TokenRow, of keyState: KeyState) -> Bool {
        if row.instance == keyState.instance, let newest = keyState.newest, newest.record.isOfOtherRun(than: row.run) {
            return true
        }
        let owner = TokenOwner(keyState: keyState, instance: row.instance, user: row.user, device: row.device)
        if let other = events.tokens.active[owner],
            other.registeredAtMilliseconds > WallTime(milliseconds: options.exportedAt)
        {
            return true
        }
        guard let start = cards.queries.starts(of: keyState).start(on: row.deviceName(app: keyState.account.app)),
            start.instance == row.instance, start.state == .dismissed || start.state == .ended
        else { return false }
        return start.sinceMilliseconds > row.registeredAtMilliseconds
    }

    private func tokenLimit(of key: Key, app: UInt16) -> Fault {
        let settings: OwnerSettings = context.settings
        return events.tokens.isFull(app: app)
            ? events.tokens.nodeLimit
            : .limit(of: key.name, "\(settings.tokensPerActivityMax) tokens", setting: "tokens_per_activity")
    }

    private func fault(named word: String) throws(Fault) -> TokenFault? {
        word.isEmpty ? nil : try TokenFault.allCases.named(word, by: \.name, field: "quarantine")
    }

    // MARK: Automatic channels

    func add(_ link: TransferRecord.ActivityChannel) throws(Fault) -> Bool {
        // A linked channel is deleted with its activity, which must never happen to a producer's own.
        guard link.channel.hasPrefix("auto/"), let channel = Key(app: link.key.app, kind: .channel, name: link.channel)
        else { throw Fault(.badField, "`channel` must be a name that begins with auto/", at: "channel") }
        let keyState: KeyState? = try find(link.key)
        guard !cards.importer.isLinked(channel, to: link.instance) else { return false }
        if let keyState, keyState.newest != nil, link.instance > keyState.instance {
            throw conflict(keyState, link.instance)
        }
        guard keyState?.channel(of: link.instance, isMuted: channel.isOfMutedChannel) == nil else {
            let detail = "\(link.key.name) was started again here and has another channel"
            throw Fault(.badField, detail + "; phones on \(link.channel) get no updates", at: "channel")
        }
        guard !options.isDryRun else { return true }
        guard link.instance == 0 || keyState?.newest != nil else { throw missing("state", of: link.key) }
        let shard: UInt16 = context.shards.shard(of: link.key)
        let row = ActivityChannelRow(
            activity: Array(link.key.nameBytes), instance: link.instance,
            createdAt: WallTime(milliseconds: link.createdAt),
            deleteAt: link.deleteAt.map(WallTime.init(clamping:)))
        cards.importer.link(channel, row, in: shard, to: keyState)
        guard let keyState else { return true }
        for subscriber in keyState.channels(of: link.instance) where subscriber.key == channel {
            keyState.catchUp(subscriber, hasSettled: !lacksState(of: keyState, isBehind: link.isBehind))
            keyState.markPending(subscriber, now: now)
        }
        events.settler.review(keyState)
        return true
    }

    // MARK: Devices

    /// Imports a device, and returns whether that adds anything. A device that is already registered keeps its profile
    /// and platform, and gains a token only if it has none of that kind and attributes type.
    func add(_ device: TransferRecord.Device) throws(Fault) -> Bool {
        let name = DeviceName(app: try index(ofApp: device.app), user: device.user, device: device.device)
        let (profile, tokens) = try contents(of: device, name)
        let table: DeviceTable = registry.table
        let lastUse: WallTime = tokens.reduce(device.updatedAt.map(WallTime.init(milliseconds:)) ?? .zero) {
            max($0, $1.registeredAtMilliseconds)
        }
        guard !registry.hasSignedOut(name, since: lastUse),
            tokens.allSatisfy({ table.owner(of: $0.destination) ?? name == name })
        else { return false }
        let slot: Int? = table.slot(of: name)
        let held: [DeviceToken] = slot.map { table.tokens(at: $0) } ?? []
        guard Set((held + tokens).map(\.destination.provider)).count <= 1 else { return false }
        let added: [DeviceToken] = tokens.filter { new in
            !held.contains { $0.collides(with: new) || $0.destination.kind == new.destination.kind && $0.isForAnyType }
        }
        let addsProfile: Bool = profile != nil && !table.hasProfile(name)
        guard addsProfile || !added.isEmpty else { return false }
        guard !options.isDryRun else { return true }
        try checkRoom(for: name, isNew: slot == nil, held: held.count, added: added.count)
        if addsProfile, let profile { registry.setProfile(profile, of: name, producer: []) }
        for token in added { registry.add(token, to: name, producer: []) }
        return true
    }

    private func contents(
        of device: TransferRecord.Device, _ name: DeviceName
    ) throws(Fault) -> (DeviceProfile?, [DeviceToken]) {
        let tokens: [DeviceToken] = try device.tokens.map { entry throws(Fault) in
            DeviceToken(
                destination: Destination(
                    kind: entry.isStart ? .startToken : .ordinaryToken, app: name.app, address: entry.digits
                ).with(Destination.Environment(entry.environment)),
                attributesType: entry.attributesType,
                registeredAtMilliseconds: WallTime(milliseconds: entry.registeredAt),
                fault: try fault(named: entry.quarantine))
        }
        var update = DeviceUpdate(name: name)
        update.traits = device.traits
        update.addedTopics = device.topics
        update.mutedTopics = device.mutedTopics
        update.tokens = tokens.map { DeviceUpdate.Token($0.destination, attributesType: $0.attributesType) }
        try update.validate(appCount: context.settings.apps.count)
        for (index, token) in tokens.enumerated() where tokens[..<index].contains(where: token.collides) {
            throw Fault(.badField, "`tokens` repeats a token, or a kind and attributes type", at: "tokens")
        }
        guard device.topics.count <= DeviceUpdate.topicsMax else {
            throw Fault(.badField, "a device can follow at most \(DeviceUpdate.topicsMax) topics", at: "topics")
        }
        guard device.mutedTopics.joined().count <= DeviceProfile.mutedBytesMax else {
            throw Fault(.badField, "`muted_topics` exceeds \(DeviceProfile.mutedBytesMax) bytes", at: "muted_topics")
        }
        var profile = DeviceProfile()
        profile.apply(update, topicScope: [])
        profile.endedTopics = device.endedTopics.map {
            DeviceProfile.EndedTopic(name: $0.topic, atMilliseconds: WallTime(milliseconds: $0.endedAt))
        }
        profile.formerNames = try formerNames(of: device)
        guard device.updatedAt != nil || tokens.isEmpty || profile != DeviceProfile() else { return (nil, tokens) }
        profile.updatedAtMilliseconds = device.updatedAt.map(WallTime.init(milliseconds:)) ?? now.wall
        return (profile, tokens)
    }

    /// The device's former user and device IDs. Throws if one is of another user, because the device's sign-out would
    /// then affect that user.
    private func formerNames(of device: TransferRecord.Device) throws(Fault) -> [StartTargets.Recipient] {
        let most: Int = DeviceProfile.formerNamesMax
        guard device.formerNames.count <= most,
            device.formerNames.allSatisfy({ !$0.device.isEmpty && ($0.user.isEmpty || $0.user == device.user) })
        else {
            throw Fault(
                .badField, "`former_names` takes up to \(most) devices of the same user or of none", at: "former_names")
        }
        return device.formerNames.map { StartTargets.Recipient(user: $0.user, device: $0.device) }
    }

    private func checkRoom(for name: DeviceName, isNew: Bool, held: Int, added: Int) throws(Fault) {
        let table = registry.table
        let most = context.settings.deviceTokensMax
        guard table.load + max(1, held + added) - (isNew ? 0 : max(1, held)) <= most else {
            throw .limit(of: "the cluster", "\(most) device tokens", setting: "device_tokens")
        }
        let tokensMax = DeviceTable.tokensPerDeviceMax
        let devicesMax = DeviceTable.devicesPerUserMax
        guard held + added <= tokensMax, !isNew || table.slots(ofUser: name.user, app: name.app).count < devicesMax
        else { throw Fault(.badField, "a user can have \(devicesMax) devices, with \(tokensMax) tokens each") }
    }
}

extension DeviceToken {
    fileprivate var isForAnyType: Bool { attributesType == Self.anyType }

    /// Whether one device cannot hold both tokens, because they are equal or have the same kind and attributes type.
    fileprivate func collides(with other: DeviceToken) -> Bool {
        destination == other.destination
            || destination.kind == other.destination.kind && attributesType == other.attributesType
    }
}
