package import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonOperations
package import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
package import Wire

/// Rebuilds the owner's state from a shard's rows after a restart or failover, or when an app is added.
package final class ShardLoader {
    private struct Staged {
        var events = StagedRows()
        var cards = StagedCards()
        var splits = StagedSplits()
    }

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let partitions: PartitionLayer
    private let handoff: ShardHandoff

    init(
        context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer, retention: Retention,
        partitions: PartitionLayer, handoff: ShardHandoff
    ) {
        self.partitions = partitions
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
        self.retention = retention
        self.handoff = handoff
    }

    private var now: Moment { context.now }

    /// How many rows of the served shards were left out, because a newer version has written them.
    package var rowsTooNew: Int { context.unread.newerCount }

    /// Notes whether the cluster has a channel whose app is not configured here.
    package func noteUnconfiguredChannel(_ key: Key, exists: Bool) { context.unread.noteChannel(key, exists: exists) }

    /// Starts serving these shards by loading their rows, as a restart does. May be called any number of times within a
    /// turn; a shard that is already served is relinquished first. Unusable rows are skipped, counted and reported as
    /// notices.
    package func adopt(_ adoptions: [Adoption], now: Moment) -> RecoverySummary {
        context.now = now
        handoff.relinquish(adoptions.map(\.shard).filter(context.shards.serves))
        var staged = Staged()
        var summary = RecoverySummary()
        for adoption in adoptions where open(adoption) {
            summary.shards += 1
            for fault in restoreRows(of: adoption, &staged) {
                summary.rowsUnreadable += 1
                if fault.code == .rowTooNew { context.unread.countNewerRow(of: adoption.shard) }
                context.outbox.emit(.notice(.rowLeftOut(shard: adoption.shard, fault)))
            }
        }
        resume(staged, adoptions, &summary)
        for adoption in adoptions where context.shards.owns(adoption.shard) {
            retention.forgetDeletedChannels(of: adoption.shard)
        }
        for (shard, key, _) in staged.events.origins {
            if let keyState = events.keys.keyState(stored: key, in: shard) {
                retention.forgetIfOfFormerChannel(keyState)
            }
        }
        return summary
    }

    /// Takes ownership of a shard without loading it, so that `readAhead(tokens:of:)` can load its tokens first. Its
    /// requests are refused until `adopt` has loaded its other rows.
    package func beginAdopting(_ adoption: Adoption, now: Moment) {
        context.now = now
        handoff.relinquish([adoption.shard])
        if open(adoption) { context.shards.beginReadAhead(of: adoption.shard) }
    }

    /// Loads update tokens before the shard's other rows. Returns the rows that are left for `adopt`.
    package func readAhead(tokens rows: ArraySlice<RowContent>, of shard: UInt16) -> [RowContent] {
        events.tokenLoader.readAhead(tokens: rows, of: shard)
    }

    /// Loads one row of a shard's table. Returns a fault if the row is unusable; only that row is skipped.
    private func restore(_ shard: UInt16, _ stored: RowContent, _ staged: inout Staged) -> Fault? {
        guard let kind = StoredKind(rawValue: stored.kind) else { return Fault(.rowUnknown, "kind \(stored.kind)") }
        var value: [UInt8] { stored.value ?? [] }
        switch kind {
        case .record: return restoreRecord(shard, stored) ? nil : Fault.unreadable(kind, value)
        case .beside, .intent, .settlement, .timeline, .openings, .alerts, .runs, .channelOrigin, .token, .behind:
            return staged.events.add(stored, kind, in: shard, apps: context.appIndex) ? nil : .unreadable(kind, value)
        case .start, .startTimes, .startPlan, .activityChannel:
            return staged.cards.addStartRow(stored, kind, in: shard, apps: context.appIndex)
                ? nil : .unreadable(kind, value)
        case .split:
            return staged.splits.add(stored, in: shard, apps: context.appIndex) ? nil : .unreadable(kind, value)
        case .deviceToken, .deviceProfile, .signOut, .erasure:
            guard shard == Shard.registry else { return Fault.unreadable(kind, value) }
            return registry.observe(stored)
        case .channel, .node, .charter, .consensus, .logEntry, .logSnapshot, .shardState:
            return Fault(.rowUnknown, "kind \(kind)")
        }
    }

    /// Loads a key's newest record from its row, and creates the key if needed. Returns false if the row is unusable.
    private func restoreRecord(_ shard: UInt16, _ row: RowContent) -> Bool {
        guard let (record, recent) = EventRecord.decode(row),
            let keyState = events.keys.keyState(for: row.key, in: shard)
        else {
            return false
        }
        keyState.restore(record, recent: recent, from: row)
        cards.noteCreator(keyState, record.producer)
        return true
    }

    /// Finishes loading: applies `rows`, which were set aside until all records were loaded, and decides what is sent
    /// again. Keys of apps with an index below `firstApp` are left alone, because they are served already.
    private func resume(
        _ rows: Staged, _ adoptions: [Adoption], _ summary: inout RecoverySummary, firstApp: Int = 0
    ) {
        events.recovery.apply(rows.events)
        partitions.load(rows.splits, partialShards: Set(adoptions.filter(\.isPartial).map(\.shard)))
        events.monitor.noteFutureTimestamps(adoptions)
        events.tokenLoader.restoreTokens(rows.events, &summary)
        if adoptions.contains(where: { $0.shard == Shard.registry }) {
            registry.finishLoading()
            registry.beginSearchForUnused()
        }
        let orphans: [CardDeletion] = cards.load(rows.cards, &summary)
        var lostCount: Int = 0
        for adoption in adoptions where context.shards.owns(adoption.shard) {
            let mayLose: Bool = adoption.isPartial || context.retiresBefore > .distantPast
            for keyState in events.keys.states(in: adoption.shard) where Int(keyState.account.app) >= firstApp {
                summary.tokens += keyState.subscribers.tokenCount
                cards.resume(keyState, isPartial: adoption.isPartial)
                events.recovery.resume(keyState, adoption, rows.events.unalerted[adoption.shard] ?? [:], &summary)
                events.monitor.resumeMiss(keyState)
                events.keys.resumeChannelSuspicion(of: keyState)
                retention.watchAge(keyState)
                keyState.resumeRepetitions(now: now)
                partitions.activities.resume(keyState)
                if mayLose, !keyState.stem.isOfPartition { lostCount += cards.lostPlans(of: keyState).count }
            }
        }
        events.namedChannels.noteLoad()
        if lostCount > 0 { context.outbox.emit(.notice(.plansLost(count: lostCount))) }
        let isWhole = summary.rowsUnreadable == 0 && !adoptions.contains(where: \.isPartial)
        guard isWhole else { return }
        events.tokenLoader.removeObsoleteBehindRows(rows.events)
        for rest in orphans { retention.deleter.scheduleDeletion(PendingDeletion(rest)) }
    }

    private func open(_ adoption: Adoption) -> Bool {
        if adoption.shard == Shard.registry, !context.shards.owns(Shard.registry) { registry.prepare(for: adoption) }
        return context.shards.open(adoption)
    }

    // MARK: Added apps

    // Apps are added and changed while the node runs. Nodes learn of an app one after the other, so this one may
    // already hold rows that others have written for it.

    /// Applies the per-app settings of `new` after a reload. `new.apps` must begin with the apps known so far, in the
    /// same order.
    package func useApps(of new: OwnerSettings, now: Moment) {
        precondition(new.apps.starts(with: context.settings.apps), "apps keep their numbers")
        context.now = now
        let changed = context.settings.appsWithOtherChecksum(in: new)
        let moved: Set<UInt16> = context.settings.appsWithOtherProject(in: new)
        for app in new.apps.dropFirst(context.settings.apps.count) { context.unread.dropChannels(of: app) }
        context.setApps(of: new)
        events.rejections.retryQuarantined(of: changed.union(moved))
        for app in moved { events.rejections.endBackoff(app: app, provider: .fcm) }
    }

    /// The apps that have rows or channels here and are not configured, sorted by name.
    package func appsWithoutSettings(now: Moment) -> [UnknownApp] {
        // Filter by app, because `unread` also holds the corrupt rows of configured apps.
        context.unread.apps(now: now).filter { context.appIndex[$0.name] == nil }.sorted { $0.name < $1.name }
    }

    /// Loads the rows that were skipped because their app was not configured, now that the apps from index `firstApp`
    /// on were added. The rows have not changed since, because the owner has refused every request for these apps.
    package func adoptUnread(firstApp: Int, now: Moment) {
        context.now = now
        for row in context.unread.takeDevices() { _ = registry.observe(row) }
        let adoptions = context.unread.takeAdoptions()
        guard !adoptions.isEmpty else { return }
        var staged = Staged()
        var summary = RecoverySummary()
        for adoption in adoptions { summary.rowsUnreadable += restoreRows(of: adoption, &staged).count }
        resume(staged, adoptions, &summary, firstApp: firstApp)
    }

    /// Loads the rows of a shard. Unusable ones are kept in `unread`, and their faults are returned.
    private func restoreRows(of adoption: Adoption, _ staged: inout Staged) -> [Fault] {
        var faults: [Fault] = []
        var refused: Set<Int> = []
        for (index, row) in adoption.rows.enumerated() {
            guard let fault = restore(adoption.shard, row, &staged) else { continue }
            faults.append(fault)
            if StoredKind(rawValue: row.kind)?.isOfRegistry != true { refused.insert(index) }
        }
        guard !refused.isEmpty else { return faults }
        var rest = adoption
        rest.rows = []
        for (index, row) in adoption.rows.enumerated()
        where refused.contains(index) || isStagedForUnknownApp(row.kind, row.key, row.value ?? []) {
            rest.rows.append(row)
        }
        context.unread.keep(rest, now: now)
        return faults
    }

    /// Whether the row belongs to a key of an unconfigured app, although `restore` accepted it. `restore` does not
    /// check the app of rows that only add to a key's record, such as intents and outcomes.
    private func isStagedForUnknownApp(_ kind: UInt8, _ key: [UInt8], _ value: [UInt8]) -> Bool {
        let name: [UInt8]?
        switch StoredKind(rawValue: kind) {
        case .beside?, .intent?, .settlement?, .timeline?, .openings?, .alerts?, .runs?, .channelOrigin?: name = key
        case let other: name = other.flatMap { StagedCards.activity(of: $0, key, value) }
        }
        guard let name, let app = Key(nameBytes: name)?.app else { return false }
        return context.appIndex[app] == nil
    }
}
