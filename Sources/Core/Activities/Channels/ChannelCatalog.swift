package import CarillonActivityTypes
package import CarillonPrimitives
import Codes
package import LiveActivity
package import Wire

/// The coordinator's catalog of the channels of all apps, and their pending operations.
///
/// Creating is idempotent for the caller although Apple's API is not. A lost response may leave a channel without a
/// name at APNs. An unknown channel could also belong to another system, so a new one is created and the operator is
/// notified. Only an exclusive app (all of its channels are ours) adopts an unknown channel, if it is the only one and
/// has the right policy.
///
/// Invariants:
/// - A name's state is written before APNs is asked to create or delete its channel, and the result is written before
///   the caller gets it. The next coordinator can thus resume every pending name from the stored rows.
/// - An app's creates and deletes run concurrently, up to a limit, but a name has at most one in flight.
/// - Every other operation (`Step`) runs alone within its app, because it compares APNs' state with the catalog.
/// - Every request to APNs has a new serial number (its *intent* number), so a late response cannot match another
///   operation.
/// - `names` has exactly the keys of `entries`, and `made` counts them by producer.
package final class ChannelCatalog {
    /// An action for the caller to perform. Every effect other than a write must wait until the earlier writes are
    /// durable.
    package enum Effect: Hashable, Sendable {
        case write(Key, [UInt8]?)
        /// Write the name's row and that of its former channels in one log entry. If only one were committed, a channel
        /// that moves between them could end up in neither.
        case writeBoth(Key, [UInt8]?, formers: [UInt8]?)
        /// Write the row of an app's `ChannelScope`.
        case writeScope(app: String, [UInt8])
        case manage(intent: UInt64, app: UInt16, ChannelOperation)
        case response(origin: UInt64, Reply)
        /// The name's entry has changed or was removed, and owners must be told.
        case changed(Key)
        case notice(Notice)
    }

    /// An operation that runs alone, while none of the app's channels is being created or deleted.
    enum Step: Hashable {
        /// Lists the app's channels to find one that an unanswered create may have made.
        case listing(Key)
        case reading(Key, candidate: [UInt8])
        /// Checks whether a channel that APNs reported unknown during a send exists.
        case looking(Key)
        /// Lists the app's channels after its environment or bundle ID may have changed.
        case checkingScope(ChannelScope)
        case comparing
        case discarding
        /// Checks whether the former channels of a name exist.
        case searching(Key, candidates: [[UInt8]])
        case restoring(Restoration)
        case adopting(AdoptionRequest)
    }

    /// The queued and running channel operations of one app.
    struct Line: Hashable {
        /// Names whose channels are to be made or deleted.
        var queue = ChannelQueue()
        /// Names with a create or delete in flight, by the serial number of that request to APNs.
        var underWay: [UInt64: Key] = [:]
        /// Names whose channels APNs reported unknown during a send, and when to check them.
        var suspected: [Key: BootTime] = [:]
        /// Names whose lost channel is not being replaced for now, and when to try.
        var refused: [Key: BootTime] = [:]
        /// Names that have former channels, and when to ask APNs whether those exist.
        var searches: [Key: Search] = [:]
        var restorations: [Restoration] = []
        var adoptions: [AdoptionRequest] = []
        var comparers: [UInt64] = []
        var discards: [Discard] = []
        /// The last comparison, kept for callers that read it page by page.
        var comparison: ChannelComparison?
        var step: Step?
        var intent: UInt64 = 0
        var failures = 0
        /// How many backoffs were caused by creates with a lost response, since APNs last gave a definite one.
        var lostCreates = 0
        /// The end of the backoff: no create or delete starts before this time.
        var notBefore = BootTime.distantPast
    }

    /// An operator's request to delete a channel by Apple's ID.
    struct Discard: Hashable {
        var origin: UInt64
        var channelID: [UInt8]
    }

    private(set) var settings: OwnerSettings
    /// The cluster's time at the latest request.
    package var wallMilliseconds: WallTime = .zero
    /// Whether the cluster has `FeatureLevel.Feature.channelPolicies`.
    package var storesOtherPolicies: Bool = true
    var entries: [Key: ChannelEntry] = [:]
    /// The channels that each name had before its current one.
    var formers: [Key: FormerChannels] = [:]
    /// Maps channel IDs, current and former, to the names that were not loaded, as when their app is not configured
    /// here. Another app may have the same bundle ID, and must neither delete nor adopt these channels.
    package var unloaded: [[UInt8]: Key] = [:]
    var lines: [UInt16: Line] = [:]
    /// The stored row of each app's `ChannelScope`.
    package var storedScopes: [UInt16: [UInt8]] = [:]
    var scopeChecks: [UInt16: ScopeCheck] = [:]
    /// The number of creates with unknown outcome since this coordinator took over, by app.
    package internal(set) var unansweredCreates: [UInt16: Int] = [:]
    /// The keys of `entries`, by app.
    private var names: [UInt16: ChannelNames] = [:]
    /// How many names each producer has, over all apps.
    private var made: [[UInt8]: Int] = [:]
    package private(set) var lastIntent: UInt64
    /// The effects that `takeEffects` has not returned yet.
    var effects: [Effect] = []

    /// `lastIntent` is the serial number of the last request to APNs by an earlier catalog of this process.
    /// Continuing from it keeps late responses from matching new operations.
    package init(settings: OwnerSettings, lastIntent: UInt64 = 0) {
        self.settings = settings
        self.lastIntent = lastIntent
    }

    /// Removes and returns the pending effects, in order.
    package func takeEffects() -> [Effect] {
        defer { effects = [] }
        return effects
    }

    /// Applies reloaded settings. If a wrong bundle ID was corrected, APNs may know a name's former channels again, so
    /// they are checked.
    package func use(_ new: OwnerSettings) {
        let changed = settings.appsWithOtherChecksum(in: new)
        let moved = names.keys.filter { settings.channelScopes[$0] != new.channelScopes[$0] }
        settings = new
        for app in moved.sorted() {
            scopeChecks[app]?.hasChanged = true
            scopeChecks[app]?.dueAt = .distantPast
            scopeChecks[app]?.failure = nil
            reviewScope(app: app)
        }
        for key in formers.keys {
            guard let app = entries[key]?.app, changed.contains(app) else { continue }
            lines[app, default: Line()].searches[key] = Search(dueAt: .distantPast)
        }
    }

    /// When a postponed operation is due.
    package var nextDeadline: BootTime? {
        // Apps with an operation in flight need no timer: its response advances them.
        lines.compactMap { app, line -> BootTime? in
            guard line.step == nil, line.underWay.isEmpty else { return nil }
            let queued = line.queue.isEmpty ? nil : line.notBefore
            let search = line.searches.values.lazy.map(\.dueAt).min()
            let check = scopeChecks[app]?.dueAt
            return [queued, line.suspected.values.min(), line.refused.values.min(), search, check].compactMap(\.self)
                .min()
        }.min()
    }

    // MARK: Leadership

    /// Restores a stored channel. The next `advance` resumes any operation that was under way.
    package func restore(_ key: Key, _ entry: ChannelEntry) {
        entries[key] = entry
        names[entry.app, default: ChannelNames()].insert(key)
        made[entry.producer, default: 0] += 1
    }

    /// Loads the stored former channels of a name. Call it after restoring the name itself.
    package func restore(_ key: Key, _ former: FormerChannels) {
        guard let app = entries[key]?.app else { return }
        formers[key] = former
        entries[key]?.alsoServed = former.served
        // Ask APNs at once whether the former channels exist. A wrong setting, such as the environment, may have made
        // them look lost, and may have been corrected since.
        lines[app, default: Line()].searches[key] = Search(dueAt: .distantPast)
    }

    /// Queues the restored pending operations in key order, whatever order they were read in. Returns their number.
    package func finishRestore() -> Int {
        var creates: [UInt16: Int] = [:]
        let pending = entries.filter { $0.value.state != .live }
        for (key, entry) in pending.sorted(by: { $0.key.bytes.lexicographicallyPrecedes($1.key.bytes) }) {
            lines[entry.app, default: Line()].queue.add(key, of: entry.producer)
            if entry.mayExist { creates[entry.app, default: 0] += 1 }
        }
        // The previous coordinator may have had some of these creates in flight, up to the concurrency limit.
        for (app, count) in creates.sorted(by: { $0.key < $1.key }) where !isExclusive(app) {
            noteUnansweredCreates(min(count, settings.channelsUnderWayMax), app: app)
        }
        for app in names.keys.sorted() { reviewScope(app: app) }
        return pending.count
    }

    /// Clears the catalog when leadership ends, and tells waiting callers to retry. The next leader resumes pending
    /// operations from the stored rows.
    package func reset() {
        var waiting: [UInt64] = []
        for key in entries.keys.sorted(by: { $0.bytes.lexicographicallyPrecedes($1.bytes) }) {
            waiting += entries[key]?.waiters.map(\.origin) ?? []
        }
        for app in lines.keys.sorted() {
            waiting += scopeChecks[app]?.deferred.compactMap(\.origin) ?? []
            waiting += lines[app]?.comparers ?? []
            waiting += lines[app]?.discards.map(\.origin) ?? []
            waiting += lines[app]?.restorations.map(\.origin) ?? []
            if case .restoring(let wish)? = lines[app]?.step { waiting.append(wish.origin) }
            waiting += lines[app]?.adoptions.map(\.origin) ?? []
            if case .adopting(let request)? = lines[app]?.step { waiting.append(request.origin) }
        }
        for origin in waiting { refuse(origin, .channelFailed, "the coordinator is changing", retry: true) }
        entries = [:]
        formers = [:]
        unloaded = [:]
        lines = [:]
        storedScopes = [:]
        scopeChecks = [:]
        names = [:]
        made = [:]
        unansweredCreates = [:]
    }

    // MARK: Requests

    /// Takes one input and starts what is due.
    package func handle(_ input: ChannelInput, now: BootTime) {
        assert(made.values.reduce(0, +) <= entries.count, "`made` counts a name that has no entry")
        guard !holdsForScope(input) else { return advance(now: now) }
        switch input {
        case .create(let origin, let app, let key, let policy, let producer, let takesAnyPolicy):
            guard key.kind == .channel, Int(app) < settings.apps.count else {
                return refuse(origin, .badField, "not a channel name")
            }
            let existing: ChannelEntry? = entries[key.base].flatMap { takesAnyPolicy && $0.state != .failed ? $0 : nil }
            create(origin: origin, app: app, key: key.base, policy: existing?.policy ?? policy, producer)
        case .createPermanent(let origin, let app, let key, let policy, let producer):
            createPermanent(origin: origin, app: app, key: key.base, policy: policy, producer)
        case .adopt(let origin, let app, let key, let id, let policy, let marks):
            adopt(AdoptionRequest(origin: origin, key: key.base, channelID: id, policy: policy, marks: marks), app: app)
        case .delete(let origin, _, let key): delete(origin: origin, key: key.base, because: .requested)
        case .list(let origin, let app, let after, let limit):
            describe(names[app]?.keys(after: after, limit: limit) ?? [], to: origin)
        case .show(let origin, let key): describe([key.base], to: origin)
        case .compare(let origin, let app, let isNext):
            compare(origin: origin, app: app, isNext: isNext)
        case .discard(let origin, let app, let channelID):
            discard(origin: origin, app: app, channelID: channelID)
        case .restore(let origin, let app, let key, let channelID, let marks):
            restoreChannel(Restoration(origin: origin, key: key.base, channelID: channelID, marks: marks), app: app)
        case .answered(let intent, let response): answered(intent: intent, response, now: now)
        case .lost(let key): suspect(key.base, now: now)
        case .over(let key): deleteEnded(key.base)
        case .wanted(let app, let key, let policy, let producer):
            lines[app]?.queue.setRank(producer.rank, of: key.base, producer: producer.name)
            guard entries[key.base]?.state ?? .failed == .failed else { break }
            begin(origin: 0, app: app, key: key.base, policy: policy, producer)
        case .unwanted(let key):
            guard let entry = entries[key.base], entry.state != .deleting, !entry.isPermanent else { break }
            delete(origin: 0, key: key.base, because: .activityOver)
        case .sender(let key, let sender): change(senderOf: key.base, to: sender)
        }
        advance(now: now)
    }

    private func describe(_ keys: [Key], to origin: UInt64) {
        effects.append(.response(origin: origin, .channels(keys.compactMap { summary(of: $0) })))
    }

    func create(origin: UInt64, app: UInt16, key: Key, policy: StoragePolicy, _ producer: ChannelProducer) {
        guard var entry = entries[key], entry.state != .failed else {
            return begin(origin: origin, app: app, key: key, policy: policy, producer)
        }
        guard entry.policy == policy else {
            return refuse(origin, .badField, "the channel already exists with another storage policy", at: "storage")
        }
        switch entry.state {
        case .live:
            keep(key)
            effects.append(.response(origin: origin, .channel(entry.summary(of: key), isNew: false)))
        case .deleting:
            refuse(origin, .channelFailed, "the channel is being deleted", retry: true)
        case .intended, .failed, .replacing:
            guard entry.waiters.count < settings.channelWaitersMax else {
                return refuse(origin, .overloaded, "too many requests are waiting for this channel", retry: true)
            }
            entry.waiters.append(ChannelEntry.Waiter(origin: origin))
            entries[key] = entry
            keep(key)
            if lines[app]?.refused.removeValue(forKey: key) != nil { lines[app]?.queue.add(key, of: entry.producer) }
        }
    }

    func begin(
        origin: UInt64, app: UInt16, key: Key, policy: StoragePolicy, _ producer: ChannelProducer,
        marks: ChannelMarks = []
    ) {
        let known = entries[key]
        guard known != nil || names[app]?.count ?? 0 < settings.channelsPerAppMax else {
            return refuse(
                origin, .channelFailed,
                "the app has reached the APNs limit of \(settings.channelsPerAppMax) channels; delete unused ones")
        }
        let isOwn = known?.producer == producer.name
        guard isOwn || made[producer.name, default: 0] < producer.channelsMax else {
            return refuse(
                origin, .producerLimit,
                "the producer has reached its limit of \(producer.channelsMax) channels; delete unused ones or raise "
                    + "`channels` in its [producer.NAME] section", at: "channels")
        }
        reviewScope(app: app)
        var entry = ChannelEntry(app: app, policy: policy, state: .intended)
        entry.producer = producer.name
        entry.marks = marks
        entry.revision = known?.revision ?? 0
        entry.sender = known?.sender ?? ChannelSender()
        entry.createdAt = known?.createdAt ?? wallMilliseconds
        entry.keptUntil = settings.endedChannelMilliseconds[app].map { wallMilliseconds + $0 } ?? .zero
        entry.waiters = [ChannelEntry.Waiter(origin: origin)]
        entries[key] = entry
        names[app, default: ChannelNames()].insert(key)
        if let known { uncount(known) }
        made[producer.name, default: 0] += 1
        lines[app, default: Line()].queue.add(key, of: producer.name, rank: producer.rank)
        effects.append(.write(key, entry.row))
    }

    private func uncount(_ entry: ChannelEntry) {
        let left = made[entry.producer, default: 1] - 1
        made[entry.producer] = left > 0 ? left : nil
    }

    func delete(origin: UInt64, key: Key, because cause: ChannelDeletionCause) {
        guard var entry = entries[key] else {
            return effects.append(.response(origin: origin, .channelDeleted(wasKnown: false)))
        }
        // No push could end the channel's cards afterwards. The sender may have ended a moment ago.
        if let fault = entry.sender.fault { return refuse(origin, .overloaded, fault.detail, retry: true) }
        if entry.state != .deleting { entry.deletionCause = cause }
        if cause != .ended { entry.isDeletionRevocable = false }
        switch entry.state {
        case .replacing where lines[entry.app]?.refused[key] != nil:
            lines[entry.app]?.refused[key] = nil
            // Delete the lost channel too, in case APNs has it after all. As a stored former channel, it cannot keep
            // any coordinator from freeing the name, even if APNs refuses. A full list would evict a channel that is
            // yet to be deleted, so then it is only noted in memory.
            if formers[key]?.isFull == true {
                entry.formerToDelete = entry.channelID
            } else if let lost = entry.channelID {
                formers[key, default: FormerChannels()].add(lost, isServed: false)
            }
            entry.state = .deleting
            entry.waiters.append(ChannelEntry.Waiter(origin: origin))
            entries[key] = entry
            lines[entry.app]?.queue.add(key, of: entry.producer)
            writeBoth(key)
        case .intended, .replacing:
            refuse(origin, .channelFailed, "the channel is being created", retry: true)
        case .failed:
            forget(key)
            effects.append(.response(origin: origin, .channelDeleted(wasKnown: true)))
        case .live, .deleting:
            guard entry.waiters.count < settings.channelWaitersMax else {
                return refuse(origin, .overloaded, "too many requests are waiting for this channel", retry: true)
            }
            entry.waiters.append(ChannelEntry.Waiter(origin: origin))
            let wasLive = entry.state == .live
            entry.state = .deleting
            entries[key] = entry
            guard wasLive else { return }
            lines[entry.app]?.suspected[key] = nil
            // A deletion that no caller waits for yields to the channels of starts.
            lines[entry.app, default: Line()].queue.add(key, of: entry.producer, rank: origin == 0 ? 0 : .max)
            effects.append(.write(key, entry.row))
            effects.append(.changed(key))
        }
    }

    /// Deletes a channel whose owner reports that it ended long ago. This node's settings and catalog must agree,
    /// because the owner's may be outdated.
    private func deleteEnded(_ key: Key) {
        guard let entry = entries[key], !entry.isPermanent, entry.sender.isFree,
            settings.endedChannelMilliseconds[entry.app] != nil
        else { return }
        // The last `create` was not recorded and may have been a moment ago, so the retention starts now.
        guard entry.keptUntil != .zero else { return keep(key) }
        // No caller waits for a response.
        guard entry.keptUntil <= wallMilliseconds else { return }
        delete(origin: 0, key: key, because: .ended)
        if entry.state == .live { entries[key]?.isDeletionRevocable = true }
    }

    /// Extends `ChannelEntry.keptUntil`, because the channel's ID is being returned to a caller. Devices may subscribe
    /// to it for the name's next instance, which the owner does not know of yet. An extra 1/16 of the retention time
    /// saves most calls a write.
    func keep(_ key: Key) {
        guard var entry = entries[key] else { return }
        if let time = settings.endedChannelMilliseconds[entry.app] {
            guard entry.keptUntil < wallMilliseconds + time else { return }
            entry.keptUntil = wallMilliseconds + time + time / 16
        } else {
            // The app no longer deletes ended channels. Clear the time, which would be outdated if the setting came
            // back.
            guard entry.keptUntil != .zero else { return }
            entry.keptUntil = .zero
        }
        entries[key] = entry
        effects.append(.write(key, entry.row))
    }

    // MARK: Shared helpers

    /// The keys of an app, in name order.
    func keys(of app: UInt16) -> [Key] { names[app]?.keys(after: [], limit: .max) ?? [] }

    func isExclusive(_ app: UInt16) -> Bool { settings.exclusiveApps.contains(app) }

    func ask(_ step: Step, _ operation: ChannelOperation, _ app: UInt16) {
        let intent = nextIntent()
        lines[app]?.step = step
        lines[app]?.intent = intent
        effects.append(.manage(intent: intent, app: app, operation))
    }

    func nextIntent() -> UInt64 {
        lastIntent += 1
        return lastIntent
    }

    func forget(_ key: Key) {
        guard let entry = entries.removeValue(forKey: key) else { return }
        names[entry.app]?.remove(key)
        uncount(entry)
        effects.append(formers[key] == nil ? .write(key, nil) : .writeBoth(key, nil, formers: nil))
        formers[key] = nil
        lines[entry.app]?.searches[key] = nil
        effects.append(.changed(key))
    }

    func noteUnansweredCreates(_ count: Int = 1, app: UInt16) {
        unansweredCreates[app, default: 0] += count
        effects.append(.notice(.channelMayBeLeft(app: app)))
    }

    func refuse(_ origin: UInt64, _ code: Code, _ detail: String, at place: String = "", retry: Bool = false) {
        let milliseconds = retry ? settings.channelRetryMilliseconds.lowerBound : nil
        effects.append(
            .response(origin: origin, .refused(Fault(code, detail, at: place), retryMilliseconds: milliseconds)))
    }
}
