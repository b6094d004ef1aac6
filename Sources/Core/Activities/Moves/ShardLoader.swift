import Codes
import CoreTypes
import Delivery
import LiveActivity
import Primitives
import Wire

/// Rebuilds the owner's state from a shard's rows after a restart or take-over, or when an app is added.
final class ShardLoader {
    /// An older state is not sent again to a channel that APNs had denied: an old `end` would end the activities that
    /// have begun since.
    private static let missedMilliseconds: Int64 = 3_600_000

    /// Records accepted before this time (milliseconds since 1970) come from a backup. They are not sent again, because
    /// devices may show newer ones.
    var retiresBefore = Int64.min

    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let shards: OwnedShards
    private let buffer: WriteBuffer
    private let keys: KeyStore
    private let access: RightsCheck
    let unread: UnreadRows
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let monitor: DeliveryMonitor
    private let starts: PushToStart
    private let scheduler: SendScheduler
    private let settler: Settler
    private let retention: Retention
    private let rejections: TokenRejections
    private let handoff: ShardHandoff

    init(
        context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards, buffer: WriteBuffer, keys: KeyStore,
        access: RightsCheck, unread: UnreadRows, registry: DeviceRegistry, tokens: UpdateTokens,
        monitor: DeliveryMonitor, starts: PushToStart, scheduler: SendScheduler, settler: Settler, retention: Retention,
        rejections: TokenRejections, handoff: ShardHandoff
    ) {
        self.context = context
        self.outbox = outbox
        self.shards = shards
        self.buffer = buffer
        self.keys = keys
        self.access = access
        self.unread = unread
        self.registry = registry
        self.tokens = tokens
        self.monitor = monitor
        self.starts = starts
        self.scheduler = scheduler
        self.settler = settler
        self.retention = retention
        self.rejections = rejections
        self.handoff = handoff
    }

    private var now: Moment { context.now }

    /// How many rows of the served shards were left out, because a newer version has written them.
    var rowsTooNew: Int { unread.newerCount }

    /// Notes whether the cluster has a channel whose app is not configured here.
    func noteUnconfiguredChannel(_ key: Key, exists: Bool) { unread.noteChannel(key, exists: exists) }

    /// Starts serving these shards by loading their rows, as a restart does. May be called any number of times within a
    /// turn; a shard that is already served is relinquished first. Unusable rows are skipped, counted and reported as
    /// notices.
    func adopt(_ adoptions: [Adoption], now: Moment) -> RecoverySummary {
        context.now = now
        handoff.relinquish(adoptions.map(\.shard).filter(shards.serves))
        var staged = StagedRows()
        var summary = RecoverySummary()
        for adoption in adoptions where open(adoption) {
            summary.shards += 1
            for fault in restoreRows(of: adoption, &staged) {
                summary.rowsUnreadable += 1
                if fault.code == .rowTooNew { unread.countNewerRow(of: adoption.shard) }
                outbox.emit(.notice(.rowLeftOut(shard: adoption.shard, fault)))
            }
        }
        resume(staged, adoptions, &summary)
        for adoption in adoptions where shards.owns(adoption.shard) {
            retention.forgetDeletedChannels(of: adoption.shard)
        }
        return summary
    }

    /// Prepares a shard for `readAhead(tokens:of:)`. Its requests are refused until `adopt` has had its other rows.
    func beginAdopting(_ adoption: Adoption, now: Moment) {
        context.now = now
        handoff.relinquish([adoption.shard])
        if open(adoption) { shards.beginReadAhead(of: adoption.shard) }
    }

    /// Loads one row of a shard's table. Returns a fault if the row is unusable; only that row is skipped.
    private func restore(_ shard: UInt16, _ stored: RowContent, _ staged: inout StagedRows) -> Fault? {
        guard let kind = StoredKind(rawValue: stored.kind) else { return Fault(.rowUnknown, "kind \(stored.kind)") }
        var key: [UInt8] { stored.key }
        var value: [UInt8] { stored.value ?? [] }
        switch kind {
        case .record: return restoreRecord(shard, stored) ? nil : Fault.unreadable(kind, value)
        case .beside:
            guard let record = Record.decode(stored)?.record else { return Fault.unreadable(kind, value) }
            staged.besides.append((shard, key, record))
        case .intent:
            guard let born = SmallRows.decodeIntent(value) else { return Fault.unreadable(kind, value) }
            staged.intents.append((shard, key, born))
        case .settlement:
            guard let outcomes = SmallRows.decodeSettlement(value) else { return Fault.unreadable(kind, value) }
            staged.settlements.append((shard, key, outcomes))
        case .token:
            guard let row = TokenRow(stored), let place = TokenRow.destination(key: key, apps: context.appIndex)
            else { return Fault.unreadable(kind, value) }
            staged.tokens.append((shard, place.moved(into: stored), row))
        case .behind:
            guard let place = TokenRow.destination(key: key, apps: context.appIndex) else {
                return Fault.unreadable(kind, value)
            }
            if let doubt = TokenDoubt(bytes: value) {
                staged.doubts[place] = doubt
            } else {
                staged.behind.append((shard, place))
                if let row = UnrungRow(bytes: value) { staged.unrung[shard, default: [:]][place] = row }
            }
        case .start, .startTimes, .startPlan, .activityChannel:
            return staged.addStartRow(kind, key, value, in: shard, apps: context.appIndex)
                ? nil : .unreadable(kind, value)
        case .deviceToken, .deviceProfile, .signOut, .erasure:
            guard shard == Shard.registry else { return Fault.unreadable(kind, value) }
            if context.mutant == .registryForgotten { return nil }
            return registry.observe(stored)
        case .channel, .node, .charter, .consensus, .logEntry, .logSnapshot, .shardState:
            return Fault(.rowUnknown, "kind \(kind)")
        }
        return nil
    }

    /// Returns false if the row is unusable.
    private func restoreRecord(_ shard: UInt16, _ row: RowContent) -> Bool {
        guard let (record, recent) = Record.decode(row), let name = keys.name(for: row.key, in: shard) else {
            return false
        }
        name.restore(record, recent: recent, from: row)
        starts.noteCreator(name, record.producer)
        return true
    }

    /// Joins what the staged rows say with the records, and decides what is sent again and how. Names of apps
    /// before `firstApp` are left alone, because they are served already.
    private func resume(
        _ rows: StagedRows, _ adoptions: [Adoption], _ summary: inout RecoverySummary, firstApp: Int = 0
    ) {
        apply(rows)
        monitor.noteFutureStamps(adoptions)
        restoreTokens(rows, &summary)
        for (shard, destination) in rows.behind {
            guard let token = tokens.active[destination], token.name.shard == shard else { continue }
            token.name.setBehind(token, true)
            token.setServed(false)
        }
        if adoptions.contains(where: { $0.shard == Shard.registry }) {
            registry.finishLoading()
            registry.beginSearchForUnused()
        }
        let orphans = starts.loader.load(rows, &summary)
        for row in rows.startTimes { starts.limits.load(row.times, of: row.name) }
        for (shard, key, row) in rows.channels { starts.channels.load(row, of: key, in: shard) }
        for adoption in adoptions where shards.owns(adoption.shard) {
            for name in shards[adoption.shard].names where Int(name.account.app) >= firstApp {
                summary.tokens += name.followers.tokenCount
                resume(name, adoption, rows.unrung[adoption.shard] ?? [:], &summary)
                monitor.resumeMiss(name)
                keys.resumeChannelDoubt(of: name)
                retention.watchAge(name)
                name.resumeRepetitions(now: now)
            }
        }
        let isWhole = summary.rowsUnreadable == 0 && !adoptions.contains(where: \.isPartial)
        guard isWhole else { return }
        removeObsoleteBehindRows(rows)
        for rest in orphans { retention.scheduleDeletion(rest) }
    }

    /// Deletes the rows that call a token behind although it is gone or has no state to catch up with. Nothing else
    /// would delete them. The row of a token in quarantine goes when the token leaves it.
    private func removeObsoleteBehindRows(_ rows: StagedRows) {
        for (shard, destination) in rows.behind
        where shards.owns(shard) && tokens.quarantine[destination]?.name.shard != shard {
            if let token = tokens.active[destination], token.name.shard == shard, token.isBehind { continue }
            buffer.write(shard, .behind, tokens.tokenKey(destination), nil)
        }
    }

    private func apply(_ rows: StagedRows) {
        for (shard, rowKey, outcomes) in rows.settlements {
            guard let name = keys.name(stored: rowKey, in: shard) else { continue }
            for (sequence, outcome) in outcomes { name.restore(outcome, ofSequence: sequence) }
        }
        for (shard, rowKey, born) in rows.intents {
            guard let name = keys.name(stored: rowKey, in: shard) else { continue }
            name.restore(intent: born)
        }
        for (shard, rowKey, record) in rows.besides {
            guard let name = keys.name(stored: rowKey, in: shard) else { continue }
            name.restoreBeside(record)
        }
    }

    /// Loads update tokens before the shard's other rows. Returns the rows that are left for the main pass.
    func readAhead(tokens rows: ArraySlice<RowContent>, of shard: UInt16) -> [RowContent] {
        rows.filter { row in
            guard let token = TokenRow(row), token.fault == nil,
                let place = TokenRow.destination(key: row.key, apps: context.appIndex), tokens.active[place] == nil,
                tokens.quarantine[place] == nil, let name = name(of: token, in: shard)
            else { return true }
            tokens.load(place.moved(into: row), token, to: name)
            return false
        }
    }

    private func name(of token: TokenRow, in shard: UInt16) -> Name? {
        let name = keys.name(for: token.activity, in: shard)
        name?.noteToken(of: token.instance)
        name?.noteUse(stored: token.registeredAtMilliseconds)
        return name
    }

    private func restoreTokens(_ rows: StagedRows, _ summary: inout RecoverySummary) {
        for (shard, destination, row) in rows.tokens {
            guard let name = name(of: row, in: shard), isNewest(destination, name, row) else { continue }
            guard row.fault == nil else {
                rejections.restoreQuarantined(destination, name, row, rows.doubts[destination])
                summary.tokensQuarantined += 1
                continue
            }
            tokens.load(destination, row, to: name)
        }
    }

    /// A token follows one activity, but may have rows in two shards. Removes the older registration, and returns
    /// whether `row` is the one to keep.
    private func isNewest(_ destination: Destination, _ name: Name, _ row: TokenRow) -> Bool {
        let known = tokens.active[destination]?.registeredAtMilliseconds
        let faulty = tokens.quarantine[destination]?.row.registeredAtMilliseconds
        guard let other = known ?? faulty else { return true }
        // A card never changes its user, so the later of two users' claims to it is false.
        let user: [UInt8] = (tokens.active[destination]?.row ?? tokens.quarantine[destination]?.row)?.user ?? []
        let isDisputed: Bool = !user.isEmpty && !row.user.isEmpty && user != row.user
        let isNewer: Bool = other < row.registeredAtMilliseconds
        guard isDisputed ? !isNewer : prevails(name, over: tokens.active[destination], isNewer: isNewer) else {
            buffer.write(name, .token, tokens.tokenKey(destination), nil)
            buffer.write(name, .behind, tokens.tokenKey(destination), nil)
            return false
        }
        settler.removeToken(destination)
        tokens.removeQuarantined(destination)
        return true
    }

    /// Whether a loaded registration for `name` prevails over the known one. The newer one does, unless it would have
    /// been refused if one owner had known both: a producer may not take another's token.
    private func prevails(_ name: Name, over known: TokenEntry?, isNewer: Bool) -> Bool {
        guard let known else { return isNewer }
        let (older, taker) =
            isNewer ? (known.name, name.creator) : (name, known.producer.isEmpty ? known.name.creator : known.producer)
        // A name whose tokens were read ahead does not know its creator yet.
        let registrant = isNewer && !shards.serves(older.shard) ? known.producer : nil
        let isStolen = !taker.isEmpty && access.isOfOtherProducer(older, registrant: registrant, for: taker)
        return isNewer != isStolen
    }

    /// Treats a key whose records were just imported as a restart would.
    func resume(imported name: Name) {
        var summary = RecoverySummary()
        resume(name, Adoption(shard: name.shard, epoch: shards[name.shard].epoch, rows: []), [:], &summary)
    }

    /// Decides what a loaded name's followers lack. The usual rules do the rest.
    private func resume(
        _ name: Name, _ adoption: Adoption, _ unrung: [Destination: UnrungRow], _ summary: inout RecoverySummary
    ) {
        guard let newest = name.newest else { return }
        summary.records += 1
        starts.loader.loadFromRecords(of: name)
        if let plan = starts.records[name] {
            starts.loader.retire(plan, before: adoption.isPartial ? .max : retiresBefore)
        }
        if adoption.isPartial || newest.record.acceptedAtMilliseconds < retiresBefore { retire(name) }
        if context.mutant == .noReassertion { giveUpLoaded(name) }
        if context.mutant != .timesForgotten { name.resumeSchedule(now: now) }
        let older = name.loadedAlertBeside
        let isPassedOn = older.map { !handoff.tokensUnrung(by: $0, of: name, unrung).isEmpty } ?? false
        if older != nil, !isPassedOn { summary.quieted += 1 }
        if !name.needsLoadedBeside, !isPassedOn { clearLoadedBeside(name) }
        if let beside = name.beside, beside.record.instance != name.instance {
            name.resumeInstance(ticket: keys.makeTicket(for: name))
        }
        if name.resumeEvents(mutant: context.mutant) { buffer.touchSettlement(name) }
        let reasserts = adoption.isReassertion && context.mutant != .noReassertion && mayBeOvertaken(name)
        let sendsAgain = reasserts || mayHaveMissedChannel(name)
        summary.tokensBehind += name.resumeFollowers(sendsAgain: sendsAgain, now: now)
        if context.mutant == .reassertionRings { for follower in name.followers.all { follower.allowAlerts() } }
        let rings = handoff.resumeAlerts(of: name, unrung)
        summary.count(name, isSentAgain: reasserts, rings: rings, now: now)
        if !newest.isSettled {
            monitor.noteUnsent(name, since: now.bootMilliseconds(ofStored: newest.record.acceptedAtMilliseconds))
        }
        monitor.noteTokensBehind(name)
        monitor.noteChannelBehind(name)
        retention.idleEnds.watch(loaded: name, now: now)
        scheduler.requestTurn(name)
    }

    /// Whether the former owner may have sent an older state after the settled one, unaware that it had lost the shard.
    /// Sending the state again corrects what devices show and APNs stores.
    private func mayBeOvertaken(_ name: Name) -> Bool {
        guard let current = name.current, current.isSettled, !current.isStart, !current.isExpired(now: now)
        else { return false }
        let sentAt = max(current.record.acceptedAtMilliseconds, current.record.stampSeconds * 1000)
        return current.stands || sentAt + context.settings.reassertMilliseconds >= now.wallMilliseconds
    }

    /// Whether a channel that APNs had denied may lack the settled state. No row says which channels have it, and the
    /// entry may have been revised while the name had no owner.
    private func mayHaveMissedChannel(_ name: Name) -> Bool {
        guard name.isChannel, let entry = keys.channels[name.key], entry.revision > 0 || !entry.alsoServed.isEmpty,
            let current = name.current, current.isSettled, !current.isStart
        else { return false }
        // With one channel the outcome tells whether an `end` has arrived.
        let outcome = name.recent.outcome(ofSequence: current.sequence)
        guard !current.isEnd || !entry.alsoServed.isEmpty || outcome != .apnsAccepted else { return false }
        let dueAt = max(current.record.acceptedAtMilliseconds, current.record.notBeforeMilliseconds ?? .min)
        return current.stands || dueAt >= now.wallMilliseconds - Self.missedMilliseconds
    }

    /// Expires a record because devices may show a newer state that the cluster has lost. With a fresh stamp the record
    /// would overwrite that state. The expiry also applies to new tokens and later owners; the next event is sent as
    /// usual.
    private func retire(_ name: Name) {
        name.newest?.expire()
        name.setIdleEnd(atSeconds: nil)
        buffer.touchRecord(name)
        giveUpLoaded(name)
    }

    /// Settles a pending newest event as `unknown` instead of sending it again.
    private func giveUpLoaded(_ name: Name) {
        clearLoadedBeside(name)
        guard let sequence = name.newest?.sequence, name.recent.isPending(sequence) else { return }
        name.correctOutcome(of: sequence, .unknown)
        buffer.touchSettlement(name)
    }

    private func clearLoadedBeside(_ name: Name) {
        if name.takeLoadedBeside() != nil { buffer.writeNamed(name, .beside, nil) }
    }

    private func open(_ adoption: Adoption) -> Bool {
        if adoption.shard == Shard.registry, !shards.owns(Shard.registry) { registry.prepare(for: adoption) }
        return shards.open(adoption)
    }

    // MARK: Added apps

    // Apps are added and changed while the node runs. Nodes learn of an app one after the other, so this one may
    // already hold rows that others have written for it.

    /// Takes what `new` says of apps. The apps known so far must come first in it, in their order.
    func useApps(of new: OwnerSettings, now: Moment) {
        precondition(new.apps.starts(with: context.settings.apps), "apps keep their numbers")
        context.now = now
        let changed = context.settings.appsWithOtherChecksum(in: new)
        for app in new.apps.dropFirst(context.settings.apps.count) { unread.dropChannels(of: app) }
        context.setApps(of: new)
        rejections.retryQuarantined(of: changed)
    }

    /// The apps that have rows or channels here and are not configured, sorted by name.
    func appsWithoutSettings(now: Moment) -> [UnknownApp] {
        // Rows of a configured app are left out too when they are spoilt.
        unread.apps(now: now).filter { context.appIndex[$0.name] == nil }.sorted { $0.name < $1.name }
    }

    /// Completes earlier take-overs for the apps from `firstApp` on. Their rows are still as they were then, because
    /// the owner has refused every request for these apps.
    func adoptUnread(firstApp: Int, now: Moment) {
        context.now = now
        for row in unread.takeDevices() { _ = registry.observe(row) }
        let adoptions = unread.takeAdoptions()
        guard !adoptions.isEmpty else { return }
        var staged = StagedRows()
        var summary = RecoverySummary()
        for adoption in adoptions { summary.rowsUnreadable += restoreRows(of: adoption, &staged).count }
        resume(staged, adoptions, &summary, firstApp: firstApp)
    }

    /// Takes the rows of a shard. Those that cannot be used are kept in `unread`, and their faults returned.
    private func restoreRows(of adoption: Adoption, _ staged: inout StagedRows) -> [Fault] {
        var faults: [Fault] = []
        var refused: Set<Int> = []
        for (place, row) in adoption.rows.enumerated() {
            guard let fault = restore(adoption.shard, row, &staged) else { continue }
            faults.append(fault)
            if StoredKind(rawValue: row.kind)?.isOfRegistry != true { refused.insert(place) }
        }
        guard !refused.isEmpty else { return faults }
        var rest = adoption
        rest.rows = []
        for (place, row) in adoption.rows.enumerated()
        where refused.contains(place) || isStagedForUnknownApp(row.kind, row.key, row.value ?? []) {
            rest.rows.append(row)
        }
        unread.keep(rest, now: now)
        return faults
    }

    /// Some rows only add to a record, and `restore` takes them without looking at their app.
    private func isStagedForUnknownApp(_ kind: UInt8, _ key: [UInt8], _ value: [UInt8]) -> Bool {
        let name: [UInt8]?
        switch StoredKind(rawValue: kind) {
        case .beside?, .intent?, .settlement?: name = key
        case .start?: name = DeviceRows.decodeStart(key: key, value: value)?.activity
        case .startPlan?: name = StartRowKey(key)?.activity
        default: name = nil
        }
        guard let name, let app = Key(nameBytes: name)?.app else { return false }
        return context.appIndex[app] == nil
    }
}

extension RecoverySummary {
    fileprivate mutating func count(_ name: Name, isSentAgain: Bool, rings: Bool, now: Moment) {
        if name.beside?.stands == false { importants += 1 }
        guard let newest = name.newest, newest.isDue(now: now) else { return }
        if isSentAgain { reasserted += 1 }
        guard !newest.isSettled else { return }
        unsettled += 1
        if newest.record.layout.hasAlert, name.hasIntent(for: newest), !rings { quieted += 1 }
    }
}

extension OwnerSettings {
    /// The apps whose tokens and channels APNs may judge differently under `new`.
    func appsWithOtherChecksum(in new: OwnerSettings) -> Set<UInt16> {
        Set(appChecksums.keys.filter { appChecksums[$0] != new.appChecksums[$0] })
    }
}
