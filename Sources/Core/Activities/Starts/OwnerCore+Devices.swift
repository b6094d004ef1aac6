import Codes
import CoreTypes
package import Delivery
import Wire

/// Tokens that belong to devices: push-to-start tokens by attributes type, and ordinary ones.
extension OwnerCore {
    func registerDevice(_ input: DeviceTokenInput) {
        guard isWellFormed(input) else {
            return refuse(
                input.origin, .badField, "a device token needs a user or device, and a start token an attributes type",
                at: "device")
        }
        guard !storeIsFailing else { return refuseNotStored(input.origin) }
        guard owns(Shard.registry) else { return refuseMoved(input.origin) }
        guard !belongsToOtherUser(input) else {
            let detail = "the token belongs to a user of another producer"
            return refuse(input.origin, .notAllowed, detail, at: "token")
        }
        // iOS may give all types of an app the same token, so one that a device names for a second type serves all.
        let held = deviceTable.owner(of: input.destination) == input.name ? deviceTable.token(input.destination) : nil
        let isShared = held.map { $0.attributesType != input.attributesType } ?? false
        let type = isShared ? DeviceToken.anyType : input.attributesType
        let current = deviceTable.token(of: input.name, input.destination.kind, type)
        let isKnown = current?.destination == input.destination && current?.fault == nil
        if !isKnown {
            let isMoving = deviceTable.owner(of: input.destination) != nil || current != nil
            guard isMoving || deviceTable.count < settings.deviceTokensMax else {
                let limit = "\(settings.deviceTokensMax) device tokens"
                return refuseAtLimit(input.origin, "the cluster", limit, setting: "device_tokens")
            }
            let isAdded = current == nil && held == nil
            if isAdded, let obstacle = deviceTable.obstacle(to: input.name) {
                return refuse(input.origin, .badField, obstacle, at: "device")
            }
            guard !isAdded || deviceTable.holdings[input.producer] < input.tokensMax else {
                return refuse(
                    input.origin, .producerLimit,
                    "the producer has its maximum of device tokens (device_tokens = \(input.tokensMax))",
                    at: "device_tokens")
            }
            // The device's old token of this kind is invalid now, and the token may have been another device's.
            if let current {
                if current.destination != input.destination { counters.tokensReplaced += 1 }
                removeDeviceToken(current.destination)
            }
            let formerUser = deviceTable.owner(of: input.destination)?.user
            removeDeviceToken(input.destination)
            if let formerUser, formerUser != input.name.user { recallStarts(from: input.destination) }
            let token = DeviceToken(
                destination: input.destination, attributesType: type,
                registeredAtMilliseconds: now.wallMilliseconds, producer: input.producer,
                registrant: StartTime.number(of: input.producer))
            deviceTable.add(token, of: input.name)
            write(token, of: input.name)
        } else if let token = deviceTable.renew(input.destination, atMilliseconds: now.wallMilliseconds) {
            write(token, of: input.name)
        }
        // The type's own token would be preferred to the shared one, which has just replaced it.
        let replaced = isShared ? deviceTable.token(of: input.name, .startToken, input.attributesType) : nil
        if let replaced {
            counters.tokensReplaced += 1
            removeDeviceToken(replaced.destination)
        }
        let count = deviceTable.tokens(of: input.name).count
        answerAfterWrites(
            Shard.registry, input.origin, .registered(isNew: !isKnown || replaced != nil, instance: 0, tokens: count))
    }

    private func isWellFormed(_ input: DeviceTokenInput) -> Bool {
        let kind = input.destination.kind
        return Int(input.name.app) < settings.apps.count && input.destination.app == input.name.app
            && input.name.isNamed && input.name.isShort
            && (1...TokenRow.addressBytesMax).contains(input.destination.address.count)
            && (kind == .ordinaryToken && input.attributesType.isEmpty
                || kind == .startToken && (1...DeviceName.bytesMax).contains(input.attributesType.count))
    }

    func unregisterDevice(_ input: DeviceTokenInput) {
        guard !storeIsFailing else { return refuseNotStored(input.origin) }
        guard owns(Shard.registry) else { return refuseMoved(input.origin) }
        // Leave the token alone if it now belongs to another user's device.
        let name = deviceTable.owner(of: input.destination).flatMap {
            input.name.user.isEmpty || $0.user == input.name.user ? $0 : nil
        }
        if name != nil {
            removeDeviceToken(input.destination)
            recallStarts(from: input.destination)
        }
        let count = name.map { deviceTable.tokens(of: $0).count } ?? 0
        answerAfterWrites(
            Shard.registry, input.origin, .unregistered(wasKnown: name != nil, instance: 0, tokens: count))
    }

    /// Forgets a device's token and its row; nothing when it is not known.
    func removeDeviceToken(_ destination: Destination) {
        guard let name = deviceTable.owner(of: destination), let token = deviceTable.token(destination) else { return }
        deviceTable.remove(destination)
        startTrials[destination.app]?.trust(destination)
        guard owns(Shard.registry), mutant != .startTokenStaysStored else { return }
        write(Shard.registry, .deviceToken, rowKey(token, of: name), nil)
    }

    private func write(_ token: DeviceToken, of name: DeviceName) {
        guard owns(Shard.registry) else { return }
        write(Shard.registry, .deviceToken, rowKey(token, of: name), DeviceRows.tokenValue(token))
    }

    private func rowKey(_ token: DeviceToken, of name: DeviceName) -> [UInt8] {
        DeviceRows.tokenKey(
            name, app: settings.apps[Int(name.app)], token.destination.kind, token.attributesType)
    }

    /// Quarantines a device token, or removes it if `fault` is nil. If another node owns the registry it is notified,
    /// and the local copy changes at once to avoid useless sends.
    func mark(_ destination: Destination, _ fault: TokenFault?) {
        guard let name = deviceTable.owner(of: destination) else { return }
        if !owns(Shard.registry) { effects.append(.deviceTokenRefused(destination, fault)) }
        guard let fault else { return removeDeviceToken(destination) }
        deviceTable.mark(destination, fault)
        if let token = deviceTable.token(destination) { write(token, of: name) }
    }

    /// Follows another node's verdict on a token. A removal comes a minute after its fault was reported, so a token
    /// without a fault has been registered or served since, and stays.
    func hearRefusal(of destination: Destination, _ fault: TokenFault?) {
        guard fault != nil || deviceTable.token(destination)?.fault != nil else { return }
        mark(destination, fault)
    }

    // MARK: Age

    /// How old a token's stored time of last use may get before it is rewritten, so that most starts cause no write.
    private var useMilliseconds: Int64 { settings.deviceTokenKeepMilliseconds / 6 }

    /// Records that APNs accepted a push for a device token. This renews the token like a registration and clears any
    /// fault.
    func noteUse(of destination: Destination) {
        guard let token = deviceTable.token(destination),
            token.fault != nil || now.age(ofStored: token.registeredAtMilliseconds) >= useMilliseconds
        else { return }
        if token.fault != nil { startTrials[destination.app]?.answered(isTaken: true, now: now.bootMilliseconds) }
        startTrials[destination.app]?.trust(destination)
        deviceTable.clearFault(destination)
        guard owns(Shard.registry) else { return effects.append(.deviceTokenUsed(destination)) }
        guard let name = deviceTable.owner(of: destination),
            let renewed = deviceTable.renew(destination, atMilliseconds: now.wallMilliseconds)
        else { return }
        write(renewed, of: name)
    }

    /// Forgets tokens of devices that are long gone.
    func forgetUnusedDeviceTokens(atMost count: Int) {
        guard owns(Shard.registry), unusedDeviceTokens.hasWork(now: now) else { return }
        unusedDeviceTokens.search(deviceTable, atMost: count, now: now)
        for destination in unusedDeviceTokens.takeDue(of: deviceTable, atMost: count, now: now) {
            removeDeviceToken(destination)
        }
    }

    // MARK: Quarantine

    /// The pause before a refused device token is tried again, by number of refusals, in milliseconds.
    private static let deviceTrialPauses: [Int64] = [60_000, 300_000, 3_600_000]

    /// Whether to try a refused device token with the next real push, if `StartTrials` allows. It is tried once after
    /// its row was loaded, since settings may have changed; at once if most other tokens were refused too; and
    /// otherwise after growing pauses.
    func isWorthATrial(_ token: DeviceToken) -> Bool {
        guard let refusal = token.refusal, !refusal.isDoubted else { return true }
        // A trial that got no answer has not confirmed that the token is dead.
        guard token.fault != .dead || refusal.count == 0 else { return false }
        let pause = Self.deviceTrialPauses[max(0, min(refusal.count, Self.deviceTrialPauses.count) - 1)]
        return now.bootMilliseconds - refusal.triedAt >= pause
    }

    /// Whether refused tokens of an app may be tried with one more start.
    func mayTryDevices(_ app: UInt16) -> Bool {
        startTrials[app]?.isOpen(now: now.bootMilliseconds) ?? true
    }

    /// Whether scouts (trial sends to refused tokens) are in flight, whose answers decide if more may be tried.
    func awaitsScouts(_ app: UInt16) -> Bool {
        !startTrials.isEmpty && startTrials[app]?.isUndecided(now: now.bootMilliseconds) == true
    }

    /// Whether a start is for a device whose token APNs has refused and that is to be tried.
    func hasRefusedDevice(_ record: Record, _ app: UInt16) -> Bool {
        guard let audience = StartAudience(packed: record.audience) else { return false }
        return deviceTable.devices(of: audience, app: app).contains { name in
            guard let token = deviceTable.startToken(of: name, for: audience.attributesType) else { return false }
            return token.fault != nil && isWorthATrial(token)
        }
    }

    /// Whether none of the devices that a start is for has a token that is in use or worth a trial.
    func findsNoToken(_ record: Record, _ app: UInt16) -> Bool {
        guard let audience = StartAudience(packed: record.audience) else { return false }
        return !deviceTable.devices(of: audience, app: app).contains { name in
            guard let token = deviceTable.startToken(of: name, for: audience.attributesType) else { return false }
            return token.fault == nil || isWorthATrial(token)
        }
    }

    /// Whether a token may be sent to. For a refused token this records a trial, so the caller must then send.
    func mayUse(_ token: DeviceToken, ifRefused mayTry: Bool) -> Bool {
        guard token.fault != nil else { return true }
        guard mayTry, isWorthATrial(token) else { return false }
        startTrials[token.destination.app, default: StartTrials()].leave(now: now.bootMilliseconds)
        deviceTable.noteTrial(token.destination, now: now.bootMilliseconds)
        return true
    }

    /// Records that APNs refused a device token. `TokenTrials` decides shortly afterwards whether it was a mass
    /// refusal.
    func refused(_ destination: Destination, _ fault: TokenFault) {
        guard let token = deviceTable.token(destination) else { return }
        let boot = now.bootMilliseconds
        if token.fault != nil { startTrials[destination.app]?.answered(isTaken: false, now: boot) }
        deviceTable.noteRefusal(destination, now: boot)
        mark(destination, fault)
        trials[destination.app, default: TokenTrials()].died(destination, now: boot)
    }

    /// Keeps a device token from a mass refusal for the next start, unless it has been refused for so long that APNs
    /// must be right.
    func doubt(ofDevice destination: Destination) {
        guard let token = deviceTable.token(destination), token.fault != nil, let refusal = token.refusal else {
            return
        }
        guard now.bootMilliseconds - refusal.since < TokenTrials.deadMilliseconds else {
            if token.fault == .dead { mark(destination, nil) }
            return
        }
        deviceTable.doubt(destination)
        startTrials[destination.app, default: StartTrials()].doubt(destination)
    }

    /// Removes a device token a minute after APNs reported it dead, unless the report is in doubt. A token whose row
    /// was loaded again meanwhile stays, because the doubt is not stored.
    func removeIfStillDead(deviceToken destination: Destination) {
        guard let token = deviceTable.token(destination), token.fault == .dead, let refusal = token.refusal,
            !refusal.isDoubted, now.bootMilliseconds - refusal.triedAt >= TokenTrials.lookMilliseconds
        else { return }
        mark(destination, nil)
    }

    /// How many device tokens were part of a recent mass refusal and have not been accepted since.
    package func startTokensDoubted(app: UInt16, now: Moment) -> Int {
        guard trials[app]?.haveManyDied(now: now.bootMilliseconds) == true else { return 0 }
        return startTrials[app]?.doubted.count ?? 0
    }
}
