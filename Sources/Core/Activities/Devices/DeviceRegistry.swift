import Codes
import CoreTypes
import Delivery
import Wire

/// This node's copy of the push-to-start and notification tokens, with their rows and what APNs has said of them.
final class DeviceRegistry {
    /// The pause before a refused device token is tried again, by number of refusals, in milliseconds.
    private static let deviceTrialPauses: [Int64] = [60_000, 300_000, 3_600_000]
    private static let freedPerTurn = 2_000

    private(set) var table = DeviceTable()
    /// What has been read of the registry ahead of its adoption.
    private var nextRegistry: DeviceTable?
    /// Tables that are not used any more. Freeing a million tokens in one turn would take a second.
    private var formerRegistries: [DeviceTable] = []
    private var unusedDeviceTokens: UnusedDeviceTokens
    /// Limits how many refused device tokens the next starts may try, by app.
    private var startTrials: [UInt16: StartTrials] = [:]

    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let shards: OwnedShards
    private let buffer: WriteBuffer
    private let unread: UnreadRows

    init(context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards, buffer: WriteBuffer, unread: UnreadRows) {
        self.context = context
        self.outbox = outbox
        self.shards = shards
        self.buffer = buffer
        self.unread = unread
        unusedDeviceTokens = UnusedDeviceTokens(keepMilliseconds: context.settings.deviceTokenKeepMilliseconds)
    }

    private var now: Moment { context.now }

    /// Push-to-start and ordinary tokens of devices.
    var deviceTokenCount: Int { table.count }

    /// How old a token's stored time of last use may get before it is rewritten, so that most starts cause no write.
    private var useMilliseconds: Int64 { context.settings.deviceTokenKeepMilliseconds / 6 }

    var hasMoreToFree: Bool { !formerRegistries.isEmpty }

    /// The token that this node would use for a device.
    func deviceToken(of name: DeviceName, _ kind: Destination.Kind, attributesType: [UInt8]) -> Destination? {
        table.token(of: name, kind, attributesType)?.destination
    }

    /// Forgets a device's token and its row; nothing when it is not known.
    func removeDeviceToken(_ destination: Destination) {
        guard let name = table.owner(of: destination), let token = table.token(destination) else { return }
        table.remove(destination)
        startTrials[destination.app]?.trust(destination)
        guard shards.owns(Shard.registry), context.mutant != .startTokenStaysStored else { return }
        buffer.write(Shard.registry, .deviceToken, rowKey(token, of: name), nil)
    }

    private func store(_ token: DeviceToken, of name: DeviceName) {
        guard shards.owns(Shard.registry) else { return }
        buffer.write(Shard.registry, .deviceToken, rowKey(token, of: name), DeviceRows.tokenValue(token))
    }

    private func rowKey(_ token: DeviceToken, of name: DeviceName) -> [UInt8] {
        DeviceRows.tokenKey(
            name, app: context.settings.apps[Int(name.app)], token.destination.kind, token.attributesType)
    }

    /// Quarantines a device token, or removes it if `fault` is nil. If another node owns the registry it is notified,
    /// and the local copy changes at once to avoid useless sends.
    private func mark(_ destination: Destination, _ fault: TokenFault?) {
        guard let name = table.owner(of: destination) else { return }
        if !shards.owns(Shard.registry) { outbox.emit(.deviceTokenRefused(destination, fault)) }
        guard let fault else { return removeDeviceToken(destination) }
        table.mark(destination, fault)
        if let token = table.token(destination) { store(token, of: name) }
    }

    /// Follows another node's verdict on a token. A removal comes a minute after its fault was reported, so a token
    /// without a fault has been registered or served since, and stays.
    func hearRefusal(of destination: Destination, _ fault: TokenFault?) {
        guard fault != nil || table.token(destination)?.fault != nil else { return }
        mark(destination, fault)
    }

    /// Records that APNs accepted a push for a device token. This renews the token like a registration and clears any
    /// fault.
    func noteUse(of destination: Destination) {
        guard let token = table.token(destination),
            token.fault != nil || now.age(ofStored: token.registeredAtMilliseconds) >= useMilliseconds
        else { return }
        if token.fault != nil { startTrials[destination.app]?.answered(isTaken: true, now: now.bootMilliseconds) }
        startTrials[destination.app]?.trust(destination)
        table.clearFault(destination)
        guard shards.owns(Shard.registry) else { return outbox.emit(.deviceTokenUsed(destination)) }
        guard let name = table.owner(of: destination),
            let renewed = table.renew(destination, atMilliseconds: now.wallMilliseconds)
        else { return }
        store(renewed, of: name)
    }

    /// Forgets tokens of devices that are long gone.
    func forgetUnusedDeviceTokens(atMost count: Int) {
        guard shards.owns(Shard.registry), unusedDeviceTokens.hasWork(now: now) else { return }
        unusedDeviceTokens.search(table, atMost: count, now: now)
        for destination in unusedDeviceTokens.takeDue(of: table, atMost: count, now: now) {
            removeDeviceToken(destination)
        }
    }

    /// Whether to try a refused device token with the next real push, if `StartTrials` allows. It is tried once after
    /// its row was loaded, since settings may have changed; at once if most other tokens were refused too; and
    /// otherwise after growing pauses.
    private func isWorthATrial(_ token: DeviceToken) -> Bool {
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
        return table.devices(of: audience, app: app).contains { name in
            guard let token = table.startToken(of: name, for: audience.attributesType) else { return false }
            return token.fault != nil && isWorthATrial(token)
        }
    }

    /// Whether none of the devices that a start is for has a token that is in use or worth a trial.
    func findsNoToken(_ record: Record, _ app: UInt16) -> Bool {
        guard let audience = StartAudience(packed: record.audience) else { return false }
        return !table.devices(of: audience, app: app).contains { name in
            guard let token = table.startToken(of: name, for: audience.attributesType) else { return false }
            return token.fault == nil || isWorthATrial(token)
        }
    }

    /// Whether a token may be sent to. For a refused token this records a trial, so the caller must then send.
    func mayUse(_ token: DeviceToken, ifRefused mayTry: Bool) -> Bool {
        guard token.fault != nil else { return true }
        guard mayTry, isWorthATrial(token) else { return false }
        startTrials[token.destination.app, default: StartTrials()].leave(now: now.bootMilliseconds)
        table.noteTrial(token.destination, now: now.bootMilliseconds)
        return true
    }

    /// Keeps a device token from a mass refusal for the next start, unless it has been refused for so long that APNs
    /// must be right.
    func doubt(ofDevice destination: Destination) {
        guard let token = table.token(destination), token.fault != nil, let refusal = token.refusal else {
            return
        }
        guard now.bootMilliseconds - refusal.since < TokenTrials.deadMilliseconds else {
            if token.fault == .dead { mark(destination, nil) }
            return
        }
        table.doubt(destination)
        startTrials[destination.app, default: StartTrials()].doubt(destination)
    }

    /// Removes a device token a minute after APNs reported it dead, unless the report is in doubt. A token whose row
    /// was loaded again meanwhile stays, because the doubt is not stored.
    func removeIfStillDead(deviceToken destination: Destination) {
        guard let token = table.token(destination), token.fault == .dead, let refusal = token.refusal,
            !refusal.isDoubted, now.bootMilliseconds - refusal.triedAt >= TokenTrials.lookMilliseconds
        else { return }
        mark(destination, nil)
    }

    /// Adds a token that the table lacks, and writes its row.
    func add(_ input: DeviceTokenInput, attributesType type: [UInt8]) {
        let token = DeviceToken(
            destination: input.destination, attributesType: type,
            registeredAtMilliseconds: now.wallMilliseconds, producer: input.producer,
            registrant: StartTime.number(of: input.producer))
        table.add(token, of: input.name)
        store(token, of: input.name)
    }

    /// Dates a known token's registration to now.
    func renew(_ destination: Destination, of name: DeviceName) {
        if let token = table.renew(destination, atMilliseconds: now.wallMilliseconds) { store(token, of: name) }
    }

    /// Records that APNs rejected a push from this node, and quarantines the token.
    func noteRefusal(of token: DeviceToken, _ fault: TokenFault) {
        let destination = token.destination
        let boot = now.bootMilliseconds
        if token.fault != nil { startTrials[destination.app]?.answered(isTaken: false, now: boot) }
        table.noteRefusal(destination, now: boot)
        mark(destination, fault)
    }

    /// Empties this node's copy. No row is deleted.
    func removeAll() {
        table = DeviceTable()
        unread.dropDevices()
    }

    func dispute(_ destination: Destination) { table.dispute(destination) }

    func beginSearchForUnused() { unusedDeviceTokens.beginSearch(of: table, now: now) }

    func noteServed(app: UInt16) { startTrials[app]?.noteServed(now: now.bootMilliseconds) }

    func forgetDoubts(app: UInt16) { startTrials[app]?.forgetDoubts() }

    func doubtedCount(app: UInt16) -> Int { startTrials[app]?.doubted.count ?? 0 }

    // MARK: Loading and following the registry

    /// A device's token, and what it starts.
    typealias Registration = (device: DeviceName, type: [UInt8], token: Destination)

    func registration(ofRow key: [UInt8]) -> Registration? {
        guard let (name, kind, type) = DeviceRows.decodeTokenKey(key, apps: context.appIndex) else { return nil }
        return table.token(of: name, kind, type).map { (name, type, $0.destination) }
    }

    /// Whether a token is no longer its user's. One that was only replaced by the device's next one keeps its starts.
    func hasLost(_ former: Registration, written keys: some Sequence<[UInt8]>) -> Bool {
        if let owner = table.owner(of: former.token) { return owner.user != former.device.user }
        guard table.token(of: former.device, former.token.kind, former.type) == nil else { return false }
        guard former.token.kind == .startToken,
            table.token(of: former.device, .startToken, DeviceToken.anyType) != nil
        else { return true }
        // A token for all types has replaced this one only if the same change has written its row.
        let app = context.settings.apps[Int(former.device.app)]
        return !keys.contains(DeviceRows.tokenKey(former.device, app: app, .startToken, DeviceToken.anyType))
    }

    /// Applies one registry row. Its key names the device, kind and attributes type; its value is the token.
    func observe(_ key: [UInt8], _ value: [UInt8]?) -> Fault? {
        guard let (name, kind, type) = DeviceRows.decodeTokenKey(key, apps: context.appIndex) else {
            unread.keepDevice(key, value)
            return Fault.unreadable(.deviceToken, value ?? [])
        }
        var token: DeviceToken?
        let former = table.token(of: name, kind, type)
        if let value {
            guard let decoded = DeviceRows.decodeToken(key: key, value: value, apps: context.appIndex)?.token else {
                return Fault.unreadable(.deviceToken, value)
            }
            token = decoded
        }
        if let former {
            table.remove(former.destination)
            if former.destination != token?.destination {
                startTrials[former.destination.app]?.trust(former.destination)
            }
        }
        guard var token else { return nil }
        if token.fault == nil {
            startTrials[token.destination.app]?.trust(token.destination)
        } else if former?.destination == token.destination {
            // The change usually echoes a refusal that this node reported, so keep the local history.
            token.refusal = former?.refusal
        }
        // The token may have belonged to another device, whose row is deleted in the same change.
        table.remove(token.destination)
        table.add(token, of: name)
        return nil
    }

    /// Begins to read so many rows ahead, and drops what was read before.
    func beginReadingAhead(rowCount: Int) {
        if let table = nextRegistry.take() { discard(table) }
        guard rowCount > 0 else { return }
        nextRegistry = DeviceTable()
    }

    /// Reads rows into the table that the next adoption of the registry begins with. Returns those that are unusable.
    func readAhead(registry rows: ArraySlice<RowContent>) -> [RowContent] {
        guard context.mutant != .registryForgotten else { return [] }
        var other = nextRegistry.take() ?? DeviceTable()
        swap(&table, &other)
        let refused = rows.filter { $0.kind != StoredKind.deviceToken.rawValue || observe($0.key, $0.value) != nil }
        swap(&table, &other)
        nextRegistry = other
        return refused
    }

    /// The owner's table is the registry, so at its adoption what was heard of it before is replaced.
    func useRegistryReadAhead() {
        discard(table)
        table = nextRegistry.take() ?? DeviceTable()
        unread.dropDevices()
    }

    private func discard(_ table: DeviceTable) {
        if table.count > Self.freedPerTurn { formerRegistries.append(table) }
    }

    func freeFormerRegistries() {
        guard let last = formerRegistries.indices.last else { return }
        formerRegistries[last].shrink(by: Self.freedPerTurn)
        if formerRegistries[last].count == 0 { formerRegistries.removeLast() }
    }
}
