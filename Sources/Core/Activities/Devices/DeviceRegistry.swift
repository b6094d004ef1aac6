package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
package import CarillonPrimitives
package import CarillonRows
package import Codes
package import Wire

/// This node's view of the devices' tokens, profiles and sign-outs, and of APNs' refusals of those tokens.
///
/// Every node has the whole registry in memory.
///
/// Invariants:
/// - Only the owner of `Shard.registry` writes rows. Other nodes follow it through `observe`.
/// - Another node may change a token locally, as after a refusal. It then lists the row in `unconfirmed`, so that the
///   row is read again when the owner changes.
/// - A token's `refusal` and `isDisputed` are never stored, so they are known only to the node that set them.
/// - `tableVersion` grows whenever the table is replaced, which invalidates all slots.
package final class DeviceRegistry {
    /// The pauses before a device token is tried again after its first, its second and any later refusal, in
    /// milliseconds.
    private static let deviceTrialPauses: [Int64] = [60_000, 300_000, 3_600_000]
    /// How far the clocks of two owners may differ.
    package static let skewMilliseconds: Int64 = 4_000
    private static let freedPerTurn = 2_000
    private static let erasureKeepMilliseconds: Int64 = 86_400_000

    package private(set) var table = DeviceTable()
    package private(set) var signOuts = SignOuts()
    package private(set) var erasures = Erasures()
    /// The `Adoption.epoch` with which this node last became the owner of the device registry.
    private(set) var adoptedEpoch: UInt64 = 0
    /// The size of the registry rows written in this turn, in bytes.
    package private(set) var bytesInTurn: Int = 0
    private lazy var turnWork = WorkMeter(in: table)
    private var unconfirmed = UnconfirmedRows()
    private var isReplaced: Bool = false
    /// Replaced tables, which `endTurn` frees a piece at a time. Freeing a million tokens in one turn would take a
    /// second.
    private var formerRegistries: [DeviceTable] = []
    private var unusedDeviceTokens: UnusedDeviceTokens
    /// Limits how many refused device tokens the next starts may try, by app.
    private var startTrials: [UInt16: StartTrials] = [:]

    private var renewals = TokenRenewals()

    /// The replica's row of the same kind and key, if that is known to be on a write quorum and so survives a failover.
    package var committedRow: (RowContent) -> RowContent? = { $0 }

    private let context: OwnerContext

    package init(context: OwnerContext) {
        self.context = context
        unusedDeviceTokens = UnusedDeviceTokens(keepMilliseconds: context.settings.deviceTokenKeepMilliseconds)
    }

    private var now: Moment { context.now }

    /// How many push-to-start and ordinary tokens are registered.
    package var deviceTokenCount: Int { table.count }

    /// How old a token's stored time of last use may get before it is rewritten, so that most starts cause no write.
    private var useMilliseconds: Int64 { context.settings.deviceTokenKeepMilliseconds / 6 }

    /// The work that this turn has spent on topics, in the units of `WorkMeter`.
    package var effortInTurn: Int { turnWork.spent }

    package var hasMoreToFree: Bool { !formerRegistries.isEmpty }

    /// The device's token of this kind and attributes type, according to this node's table.
    package func deviceToken(of name: DeviceName, _ kind: Destination.Kind, attributesType: [UInt8]) -> Destination? {
        table.token(of: name, kind, attributesType)?.destination
    }

    /// A counter that rises whenever the whole table is replaced. `takeChangedDevices` does not report the devices of
    /// such a replacement.
    package var tableVersion: Int { table.tableVersion }

    /// Returns the devices that may need a start because of a change since the last call: a usable push-to-start token,
    /// a new topic, or a profile change that affects their cards.
    package func takeChangedDevices() -> [DeviceName] { table.takeChanged().compactMap { table.name(at: $0) } }

    /// Returns the devices that have reported a non-empty list of their cards since the last call.
    package func takeReporters() -> [DeviceName] { table.takeReporters().compactMap { table.name(at: $0) } }

    /// The topics that devices have left since the last call.
    package func takeDepartures() -> [TopicDeparture] { table.takeDepartures() }

    /// Forgets a device's token and its row; nothing when it is not known.
    func removeDeviceToken(_ destination: Destination) {
        guard let row = table.remove(destination) else { return }
        startTrials[destination.app]?.trust(destination)
        store(row.tombstone)
    }

    /// Writes a row that has changed in memory. A node that does not own the device registry writes nothing, and notes
    /// the row in `unconfirmed`.
    private func store(_ row: RowContent) {
        guard context.shards.owns(Shard.registry) else { return unconfirmed.insert(row) }
        unconfirmed.noteWrite(row, batch: context.buffer.batchNumber)
        bytesInTurn += row.bytes.count + 16
        assert(context.shards.owns(Shard.registry), "only the registry's owner writes its rows")
        context.buffer.write(Shard.registry, row)
    }

    private func changeStored(_ destination: Destination, _ body: (inout DeviceToken) -> Void) {
        table.change(destination, body)
        if let row = table.row(of: destination) { store(row) }
    }

    private func app(of name: DeviceName) -> String { context.settings.apps[Int(name.app)] }

    package func setProfile(_ profile: DeviceProfile, of name: DeviceName, producer: [UInt8]) {
        let row = profile.row(of: name, app: app(of: name))
        table.put(profile: row, profile, app: name.app, producer: producer)
        store(row)
    }

    func removeProfile(of name: DeviceName) {
        guard table.hasProfile(name) else { return }
        let row = DeviceProfile().row(of: name, app: app(of: name)).tombstone
        table.put(profile: row, DeviceProfile(), app: name.app)
        store(row)
    }

    /// Records a sign-out, which makes every node stop sending to the update tokens that the device or user has
    /// registered so far. With `ends`, those tokens first get an end.
    func noteSignOut(of name: DeviceName, ends: Bool) {
        var signOut = signOuts.all[name] ?? SignOut()
        signOut.stopsUpTo = timeAfterSignOut(of: name)
        if ends { signOut.endsUpTo = signOut.stopsUpTo }
        signOuts.set(signOut, of: name)
        store(signOut.row(of: name, app: app(of: name)))
    }

    /// The date of a sign-out, erasure or update token, by which other nodes order them. It is the request's arrival,
    /// or just after the device's latest sign-out if that is later, as when another node's clock is ahead.
    package func timeAfterSignOut(of name: DeviceName) -> WallTime {
        max(context.arrival.wall, (signOuts.covering(name)?.stopsUpTo ?? .distantPast) + 1)
    }

    package func removeSignOut(of name: DeviceName) {
        guard context.shards.owns(Shard.registry) else { return }
        signOuts.set(nil, of: name)
        store(SignOut().row(of: name, app: app(of: name)).tombstone)
    }

    /// Records an erasure, which makes every node remove all data stored so far for a user, or for a device without a
    /// user.
    func noteErasure(of name: DeviceName) {
        let pseudonym = Erasures.pseudonym(of: name, seed: context.shards.shardSeed)
        let erasure = SignOut(stopsUpTo: timeAfterSignOut(of: name))
        erasures.set(erasure, of: pseudonym)
        store(erasure.row(of: pseudonym, app: app(of: name), kind: .erasure))
    }

    /// When the data of the device's user, or of the device itself if it has no user, was erased. Nil if there was no
    /// recent erasure.
    package func erasureTime(of name: DeviceName) -> WallTime? {
        erasures.time(of: Erasures.pseudonym(of: name, seed: context.shards.shardSeed))
    }

    /// Whether something stored at `time` predates the sign-out or erasure at `signOut`; false if that is nil.
    ///
    /// A time far ahead of both the sign-out and the clock counts too, because it was stored before the clock was set
    /// back.
    package func precedes(_ time: WallTime, signOutAt signOut: WallTime?) -> Bool {
        guard let signOut else { return false }
        let clock: Moment = context.arrival
        return time <= signOut || signOut <= clock.wall + Self.skewMilliseconds && clock.isFarBefore(stored: time)
    }

    package func hasSignedOut(_ device: DeviceName, since time: WallTime) -> Bool {
        precedes(time, signOutAt: signOuts.covering(device)?.stopsUpTo) || wasErased(device, since: time)
    }

    /// Whether a sign-out has ended the cards that the device had at `time`, allowing for clock skew between nodes.
    package func hasEndedCards(of device: DeviceName, since time: WallTime) -> Bool {
        signOuts.covering(device)?.endsUpTo ?? .zero > time + Self.skewMilliseconds
    }

    package func wasErased(_ device: DeviceName, since time: WallTime) -> Bool {
        erasures.count > 0 && precedes(time, signOutAt: erasureTime(of: device))
    }

    package func isErasureCommitted(of name: DeviceName) -> Bool {
        let pseudonym: DeviceName = Erasures.pseudonym(of: name, seed: context.shards.shardSeed)
        guard let time = erasures.time(of: pseudonym) else { return false }
        let row: RowContent = SignOut(stopsUpTo: time).row(of: pseudonym, app: app(of: name), kind: .erasure)
        return committedRow(row).flatMap { SignOut.decode($0) }?.stopsUpTo == time
    }

    /// Whether the device's links to its former names survive a failover.
    package func areFormerNamesCommitted(of name: DeviceName) -> Bool {
        let row: RowContent = DeviceProfile().row(of: name, app: app(of: name))
        guard let committed = committedRow(row).flatMap({ DeviceProfile.decode($0) }) else { return false }
        return StartTargets(recipients: committed.formerNames).names(app: name.app) == table.formerNames(of: name)
    }

    package func takeNewSignOut() -> DeviceName? { signOuts.takeNew() }

    /// Quarantines a device token, or removes it if `fault` is nil. If another node owns the device registry, that node
    /// is told, and the local table still changes at once to avoid useless sends.
    private func mark(_ destination: Destination, _ fault: TokenFault?) {
        guard table.token(destination) != nil else { return }
        if !context.shards.owns(Shard.registry) { context.outbox.emit(.deviceTokenRefused(destination, fault)) }
        guard let fault else { return removeDeviceToken(destination) }
        changeStored(destination) { $0.fault = fault }
    }

    /// Applies a refusal that another node has reported; a nil `fault` asks for the token's removal.
    ///
    /// A removal comes a minute after its fault was reported. If the token has no fault by then, it has been registered
    /// again or accepted by APNs, and stays.
    package func receiveRefusal(of destination: Destination, _ fault: TokenFault?) {
        guard fault != nil || table.token(destination)?.fault != nil else { return }
        mark(destination, fault)
    }

    /// Records that APNs accepted a push for a device token. This clears any fault, and refreshes the token's
    /// registration time if that is old. With `mayWait`, a mere refresh is queued.
    package func noteUse(of destination: Destination, mayWait: Bool = true) {
        guard let token = table.token(destination),
            needsRenewal(registeredAt: token.registeredAtMilliseconds, fault: token.fault)
        else { return }
        if mayWait, token.fault == nil { return renewals.add(destination) }
        noteResponse(for: token, isTaken: true)
        startTrials[destination.app]?.trust(destination)
        table.change(destination) {
            $0.fault = nil
            $0.refusal = nil
        }
        guard !context.shards.owns(Shard.registry) else { return renew(destination) }
        if token.fault != nil, let row = table.row(of: destination) { unconfirmed.insert(row) }
        context.outbox.emit(.deviceTokenUsed(destination))
    }

    private func noteResponse(for token: DeviceToken, isTaken: Bool) {
        guard token.fault != nil, !token.isOfOtherProject else { return }
        startTrials[token.destination.app]?.answered(isTaken: isTaken, now: now.boot)
    }

    package func needsRenewal(registeredAt time: WallTime, fault: TokenFault?) -> Bool {
        fault != nil || now.age(ofStored: time) >= useMilliseconds
    }

    package func renewUsedTokens() {
        while let token = renewals.takeDue(now: now.boot) {
            if table.token(token)?.fault == nil { noteUse(of: token, mayWait: false) }
        }
    }

    /// Removes device tokens and profiles that have been unused for `deviceTokenKeepMilliseconds`, and expired
    /// sign-outs and erasures. Each call checks at most `count` of each. It does nothing unless this node owns the
    /// registry.
    package func forgetUnusedDeviceTokens(atMost count: Int) {
        guard context.shards.owns(Shard.registry) else { return }
        for name in signOuts.findExpired(after: context.settings.activityKeepMilliseconds, atMost: count, now: now) {
            removeSignOut(of: name)
        }
        for name in erasures.findExpired(after: Self.erasureKeepMilliseconds, atMost: count, now: now) {
            erasures.set(nil, of: name)
            store(SignOut().row(of: name, app: app(of: name), kind: .erasure).tombstone)
        }
        guard unusedDeviceTokens.hasWork(now: now) else { return }
        unusedDeviceTokens.search(table, atMost: count, now: now)
        for unused in unusedDeviceTokens.takeDue(of: table, atMost: count, now: now) {
            for destination in unused.tokens { removeDeviceToken(destination) }
            if let name = unused.profile { removeProfile(of: name) }
        }
    }

    /// Whether a refused device token is due to be tried with the next real push, provided that `StartTrials` allows
    /// it. It is due once after its row was loaded, since settings may have changed; at once if most other tokens were
    /// refused too; and otherwise after growing pauses, unless it is dead.
    package func isWorthATrial(_ token: DeviceToken) -> Bool {
        guard let refusal = token.refusal, !refusal.isMassRefused else { return true }
        if token.isOfOtherProject, let change = context.projectChangedAt[token.destination.app],
            refusal.triedAt < change.boot
        {
            return true
        }
        // A dead token is not tried again, unless its trial got no response (`count` is 0).
        guard token.fault != .dead || refusal.count == 0 else { return false }
        let pause = Self.deviceTrialPauses[max(0, min(refusal.count, Self.deviceTrialPauses.count) - 1)]
        return now.boot - refusal.triedAt >= pause
    }

    /// Whether refused tokens of an app may be tried with one more start.
    package func mayTryDevices(_ app: UInt16) -> Bool {
        startTrials[app]?.isOpen(now: now.boot) ?? true
    }

    /// Whether probes (trial starts to refused tokens) are in flight, whose responses decide if more may be tried.
    package func awaitsScouts(_ app: UInt16) -> Bool {
        !startTrials.isEmpty && startTrials[app]?.isUndecided(now: now.boot) == true
    }

    /// Whether a push may be sent to the token. A refused token qualifies only if `mayTry` is true and a trial is due.
    /// That trial is then recorded, so the caller must send.
    package func mayUse(_ token: DeviceToken, ifRefused mayTry: Bool) -> Bool {
        guard token.fault != nil else { return true }
        guard mayTry, isWorthATrial(token) else { return false }
        startTrials[token.destination.app, default: StartTrials()].leave(now: now.boot)
        table.change(token.destination) { $0.noteTrial(now: now.boot) }
        return true
    }

    /// Notes that APNs refused a device token together with many others, so that it is kept and tried with its next
    /// start. If it was first refused `TokenTrials.deadMilliseconds` ago or more, APNs is believed instead, and a dead
    /// token is removed.
    package func markMassRefused(ofDevice destination: Destination) {
        guard let token = table.token(destination), token.fault != nil, let refusal = token.refusal else {
            return
        }
        guard now.boot - refusal.since < TokenTrials.deadMilliseconds else {
            if token.fault == .dead { mark(destination, nil) }
            return
        }
        table.change(destination) { $0.refusal?.isMassRefused = true }
        startTrials[destination.app, default: StartTrials()].markMassRefused(destination)
    }

    /// Removes a device token that APNs reported dead at least a minute ago, unless many tokens were refused with it. A
    /// token whose row was reloaded meanwhile stays, because the row does not say whether they were.
    package func removeIfStillDead(deviceToken destination: Destination) {
        guard let token = table.token(destination), token.fault == .dead, let refusal = token.refusal,
            !refusal.isMassRefused, now.boot - refusal.triedAt >= TokenTrials.pollMilliseconds
        else { return }
        mark(destination, nil)
    }

    /// Adds a token that the table lacks, and writes its row.
    func add(_ new: DeviceUpdate.Token, to name: DeviceName, producer: [UInt8], registrant: UInt32? = nil) {
        let token = DeviceToken(
            destination: new.destination, attributesType: new.attributesType,
            registeredAtMilliseconds: now.wall, registrant: registrant ?? StartTime.number(of: producer))
        add(token, to: name, producer: producer)
    }

    package func add(_ token: DeviceToken, to name: DeviceName, producer: [UInt8]) {
        let row = DeviceRows.tokenRow(token, of: name, app: app(of: name))
        table.add(token: row, app: name.app, producer: producer)
        store(row)
    }

    /// Sets a known token's registration time to now, clears `isDisputed`, and writes its row.
    func renew(_ destination: Destination, registrant: UInt32? = nil) {
        changeStored(destination) { token in
            token.registrant = registrant ?? token.registrant
            token.registeredAtMilliseconds = max(token.registeredAtMilliseconds, now.wall)
            token.isDisputed = false
        }
    }

    /// Records that APNs rejected a push from this node, and quarantines the token.
    package func noteRefusal(of token: DeviceToken, _ fault: TokenFault) {
        let destination = token.destination
        let boot = now.boot
        noteResponse(for: token, isTaken: false)
        table.change(destination) { $0.noteRefusal(now: boot) }
        mark(destination, fault)
    }

    /// Empties this node's device registry in memory. No row is deleted.
    func removeAll() {
        if table.slotCount > Self.freedPerTurn { formerRegistries.append(table) }
        table = DeviceTable(tableVersion: tableVersion + 1)
        signOuts = SignOuts()
        unconfirmed = UnconfirmedRows()
        isReplaced = true
        erasures.removeAll()
        context.unread.dropDevices()
    }

    package func dispute(_ destination: Destination) { table.change(destination) { $0.isDisputed = true } }

    package func beginSearchForUnused() { unusedDeviceTokens.beginSearch(of: table, now: now) }

    package func noteServed(app: UInt16) { startTrials[app]?.noteServed(now: now.boot) }

    package func forgetMassRefusals(app: UInt16) { startTrials[app]?.forgetMassRefusals() }

    package func massRefusedCount(app: UInt16) -> Int { startTrials[app]?.massRefused.count ?? 0 }

    // MARK: Loading and following the registry

    /// A device's token, and the attributes type that it starts.
    private typealias Registration = (device: DeviceName, type: [UInt8], token: Destination)

    private func registration(ofRow key: [UInt8]) -> Registration? {
        guard let (name, kind, type) = DeviceRows.decodeTokenKey(key, apps: context.appIndex) else { return nil }
        return table.token(of: name, kind, type).map { (name, type, $0.destination) }
    }

    /// Whether the user of `former`, a registration whose row was deleted, has lost the token: it was removed, or
    /// another user has it. False if the device merely got a newer token, so that starts to the old one still go out.
    private func hasLost(_ former: Registration, written keys: some Sequence<[UInt8]>) -> Bool {
        if let owner = table.owner(of: former.token) { return former.device.isOtherPerson(than: owner) }
        guard table.token(of: former.device, former.token.kind, former.type) == nil else { return false }
        guard former.token.kind == .startToken,
            table.token(of: former.device, .startToken, DeviceToken.anyType) != nil
        else { return true }
        // A token for all types has replaced this one only if the same change has written its row.
        let app = context.settings.apps[Int(former.device.app)]
        return !keys.contains(DeviceRows.tokenKey(former.device, app: app, .startToken, DeviceToken.anyType))
    }

    /// Applies changed rows on a node that does not own the device registry. With `isWhole` they replace the whole
    /// table. Unusable rows are reported as notices. With `findsLost`, returns the tokens that were removed or now
    /// belong to another user; otherwise returns none.
    package func observe(_ rows: [RowContent], isWhole: Bool, findsLost: Bool) -> [Destination] {
        guard !context.shards.owns(Shard.registry) else { return [] }
        if isWhole { removeAll() }
        let deleted: [Registration] =
            findsLost ? rows.filter { !$0.hasValue }.compactMap { registration(ofRow: $0.key) } : []
        let written: [RowContent] = deleted.isEmpty ? [] : rows.filter(\.hasValue)
        for row in rows {
            if let fault = observe(row) { context.outbox.emit(.notice(.rowLeftOut(shard: Shard.registry, fault))) }
        }
        finishLoading()
        return deleted.filter { hasLost($0, written: written.lazy.map(\.key)) }.map(\.token)
    }

    /// Applies one written or deleted row of the device registry to the table. Returns a fault if the row is unusable.
    package func observe(_ row: RowContent) -> Fault? {
        unconfirmed.confirm(row)
        guard let kind = StoredKind(rawValue: row.kind), kind.isOfRegistry else {
            return Fault(.rowUnknown, "kind \(row.kind)")
        }
        guard RegistryKey.isValid(row), let app = context.appIndex[RegistryKey(row.bytes).appName] else {
            context.unread.keepDevice(row, tokenApp: DeviceRows.app(tokenKey: row.key))
            if kind == .erasure { erasures.countUnread() }
            return Fault.unreadable(kind, row.value ?? [])
        }
        guard !apply(row, kind, app: app) else { return nil }
        unconfirmed.insert(row)
        return Fault.unreadable(kind, row.value ?? [])
    }

    /// Applies a profile, sign-out, erasure or token row to the state in memory. Returns false if its value is
    /// unreadable.
    private func apply(_ row: RowContent, _ kind: StoredKind, app: UInt16) -> Bool {
        switch kind {
        case .deviceProfile:
            guard let profile = row.hasValue ? DeviceProfile.decode(row) : DeviceProfile() else { return false }
            table.put(profile: row, profile, app: app)
        case .signOut, .erasure:
            let signOut = SignOut.decode(row)
            guard signOut != nil || !row.hasValue else { return false }
            let name = RegistryKey(row.bytes).name(app: app)
            if kind == .erasure { erasures.set(signOut, of: name) } else { signOuts.set(signOut, of: name) }
        default:
            guard !row.hasValue || DeviceTokenRow.hasValidValue(row) else { return false }
            apply(token: row, app: app)
        }
        return true
    }

    private func apply(token row: RowContent, app: UInt16) {
        let former = table.token(named: row, app: app)?.destination
        let token = row.hasValue ? DeviceTokenRow(row.bytes).token(app: app, type: []) : nil
        if let former, former != token?.destination {
            table.remove(former)
            startTrials[app]?.trust(former)
        }
        guard let token else { return }
        if token.fault == nil { startTrials[app]?.trust(token.destination) }
        guard former != token.destination else {
            // The row's fault usually echoes a refusal that this node reported, so keep the token's local `refusal`.
            return table.change(token.destination, row: row) { known in
                known.refusal = known.fault == nil ? nil : known.refusal
                known.isDisputed = false
            }
        }
        // The token may have belonged to another device, whose row is deleted in the same change.
        if let displaced = table.remove(token.destination) { unconfirmed.insert(displaced) }
        table.add(token: row, app: app)
    }

    /// The rows in which the table in memory may differ from this node's replica, without their values. The caller must
    /// read them from the replica and pass them to `observe`.
    package func listUnconfirmedRows() -> [RowContent] { unconfirmed.list() }

    package func prepare(for adoption: Adoption) {
        adoptedEpoch = adoption.epoch
        if !adoption.isIncremental { removeAll() }
    }

    /// Call this after loading rows. If they replaced the whole table, it discards the changes that
    /// `takeChangedDevices`, `takeDepartures` and `takeReporters` would report.
    package func finishLoading() {
        if isReplaced { _ = (table.takeChanged(), table.takeDepartures(), table.takeReporters()) }
        isReplaced = false
    }

    package func endTurn() {
        bytesInTurn = 0
        turnWork = WorkMeter(in: table)
        if context.shards.owns(Shard.registry) {
            unconfirmed.noteCommit(upTo: context.shards[Shard.registry].committed)
        }
        if formerRegistries.last?.dismantle(Self.freedPerTurn) == false { formerRegistries.removeLast() }
    }
}
