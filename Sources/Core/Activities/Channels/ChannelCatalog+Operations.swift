import CarillonActivityTypes
package import CarillonPrimitives
import Codes
import LiveActivity
import Wire

/// Starts channel operations at APNs and handles their responses.
extension ChannelCatalog {
    /// The longest pause before an operation is tried again, unless creates keep getting lost, in milliseconds.
    private static let busyMillisecondsMax: Int64 = 5_000
    /// How many creates in a row may lose their response before the pause grows beyond `busyMillisecondsMax`. A late
    /// channel does more harm than a few leaked ones.
    private static let shortPausesMax = 5
    /// The pause before retrying a replacement that APNs refused, in milliseconds. An operator may have deleted
    /// channels or enabled broadcasting by then.
    private static let refusedMilliseconds: Int64 = 60_000

    /// Starts the channel operations that are due, for every app.
    package func advance(now: BootTime) {
        for app in lines.keys.sorted() { advance(app: app, now: now) }
    }

    private func advance(app: UInt16, now: BootTime) {
        askAgain(app, now: now)
        guard let line = lines[app], line.step == nil else { return }
        let suspected = nextSuspected(line, now: now).flatMap { entries[$0]?.channelID == nil ? nil : $0 }
        if let due = scopeChecks[app]?.dueAt, due <= now, let scope = settings.channelScopes[app] {
            if line.underWay.isEmpty { ask(.checkingScope(scope), .list, app) }
            return
        }
        guard line.underWay.isEmpty else {
            // Start no more creates or deletes while an operation that must run alone is waiting.
            if line.discards.isEmpty, line.comparers.isEmpty, line.restorations.isEmpty, line.adoptions.isEmpty,
                suspected == nil
            {
                startNext(app, now: now)
            }
            return
        }
        if let discard = nextDiscard(app: app) {
            return ask(.discarding, .delete(channelID: discard.channelID), app)
        }
        if !line.comparers.isEmpty { return ask(.comparing, .list, app) }
        if let wish = line.restorations.first {
            lines[app]?.restorations.removeFirst()
            return ask(.restoring(wish), .read(channelID: wish.channelID), app)
        }
        if let request = line.adoptions.first {
            lines[app]?.adoptions.removeFirst()
            return ask(.adopting(request), .read(channelID: request.channelID), app)
        }
        if let suspected, let id = entries[suspected]?.channelID {
            return ask(.looking(suspected), .read(channelID: id), app)
        }
        startNext(app, now: now)
        // Searches for former channels come last, because no caller waits for them.
        while let line = lines[app], line.step == nil, line.underWay.isEmpty, let key = nextSearch(line, now: now) {
            if search(key) { return }
            lines[app]?.searches[key] = nil
        }
    }

    private func askAgain(_ app: UInt16, now: BootTime) {
        guard let line = lines[app], !line.refused.isEmpty else { return }
        let due = line.refused.filter { $0.value <= now }.keys
        for key in due.sorted(by: { $0.bytes.lexicographicallyPrecedes($1.bytes) }) {
            lines[app]?.refused[key] = nil
            if let entry = entries[key], entry.state == .replacing { lines[app]?.queue.add(key, of: entry.producer) }
        }
    }

    /// Starts queued creates and deletes, up to `channelsUnderWayMax` at a time, of which one producer gets at most
    /// half. Only one runs at a time after a failure, since each lost response may leak a channel, and for
    /// `exclusiveApps`, where the leaked channel has to be identified.
    private func startNext(_ app: UInt16, now: BootTime) {
        while let line = lines[app], line.step == nil, now >= line.notBefore {
            let capacity = line.failures > 0 || isExclusive(app) ? 1 : settings.channelsUnderWayMax
            guard line.underWay.count < capacity else { return }
            let busy = line.underWay.values.compactMap { entries[$0]?.producer }
            let share = max(1, capacity / 2)
            guard let key = lines[app]?.queue.next(where: { name in busy.count { $0 == name } < share }) else { return }
            // Since it was queued, the name may have got a former channel back, or even been queued again.
            guard let entry = entries[key], entry.state != .live, !line.underWay.values.contains(key) else { continue }
            start(key, entry)
        }
    }

    private func start(_ key: Key, _ entry: ChannelEntry) {
        if entry.state != .deleting, entry.mayExist, isExclusive(entry.app) {
            return ask(.listing(key), .list, entry.app)
        }
        let operation: ChannelOperation =
            entry.state == .deleting ? .delete(channelID: entry.channelToDelete) : .create(entry.policy)
        entries[key]?.isDeletionRevocable = false
        let intent = nextIntent()
        lines[entry.app]?.underWay[intent] = key
        effects.append(.manage(intent: intent, app: entry.app, operation))
    }

    /// Handles APNs' response. It is ignored unless it belongs to an operation in flight.
    func answered(intent: UInt64, _ response: ChannelAnswer, now: BootTime) {
        if let app = lines.first(where: { $0.value.underWay[intent] != nil })?.key {
            guard let key = lines[app]?.underWay.removeValue(forKey: intent), let entry = entries[key] else { return }
            return entry.state == .deleting
                ? deleted(key, entry: entry, response: Self.forStoredID(response), now: now)
                : created(key, entry: entry, response: response, now: now)
        }
        guard let app = lines.first(where: { $0.value.intent == intent && $0.value.step != nil })?.key,
            let step = lines[app]?.step
        else { return }
        lines[app]?.step = nil
        switch step {
        case .checkingScope(let scope): checkedScope(scope, app: app, response: response, now: now)
        case .comparing: compared(app: app, response)
        case .discarding: discarded(app: app, response)
        case .looking(let key): checked(key, response: Self.forStoredID(response), now: now)
        case .searching(let key, let candidates):
            searched(key, candidates: candidates, response: Self.forStoredID(response), now: now)
        case .restoring(let wish): restored(wish, response: response, now: now)
        case .adopting(let request): adopted(request, app: app, response)
        case .listing(let key):
            if let entry = entries[key] { listed(key, entry: entry, response: response, now: now) }
        case .reading(let key, let candidate):
            if let entry = entries[key] { read(key, entry: entry, candidate: candidate, response: response, now: now) }
        }
    }

    /// Turns APNs' "malformed ID" refusal into `missing`. A stored ID that APNs calls malformed comes from another
    /// environment, so the channel does not exist in this one.
    private static func forStoredID(_ response: ChannelAnswer) -> ChannelAnswer {
        if case .refused(let reason) = response, blamesID(reason) { .missing } else { response }
    }

    // MARK: Creating

    private func created(_ key: Key, entry: ChannelEntry, response: ChannelAnswer, now: BootTime) {
        switch response {
        case .created(let id) where (1...ChannelEntry.channelIDBytesMax).contains(id.count):
            goLive(key, former: entry, id: id, notice: .channelCreated(app: entry.app), now: now)
        case .created(let id):
            created(
                key, entry: entry, response: .unusable(reason: "APNs returned a channel ID of \(id.count) bytes"),
                now: now)
        case .unusable(let reason):
            noteUnansweredCreates(app: entry.app)
            giveUp(key, entry: entry, reason: reason, now: now)
            // The next create would probably leak a channel too, and every event may ask for one.
            lines[entry.app]?.notBefore = now + settings.channelRetryMilliseconds.upperBound
        case .refused(let reason): giveUp(key, entry: entry, reason: reason, now: now)
        case .unavailable: postpone(key, entry: entry, response: response, now: now)
        default: unanswered(key, entry: entry, response: response, now: now)
        }
    }

    /// Handles a create whose outcome is unknown. The first retry is immediate because the caller is still waiting.
    /// Later ones back off, because each lost response may leak a channel.
    private func unanswered(_ key: Key, entry: ChannelEntry, response: ChannelAnswer, now: BootTime) {
        if isExclusive(entry.app) { entries[key]?.mayExist = true } else { noteUnansweredCreates(app: entry.app) }
        guard lines[entry.app]?.failures == 0 else {
            return postpone(key, entry: entry, response: response, now: now, mayHaveLeaked: true)
        }
        lines[entry.app]?.failures = 1
        goOn(with: key, entry)
    }

    /// Puts the name back at the front of its app's queue of creates and deletes.
    private func goOn(with key: Key, _ entry: ChannelEntry) {
        lines[entry.app]?.queue.add(key, of: entry.producer, isNext: true)
    }

    /// Handles a create that APNs refused, and tells the waiting callers. A new name is forgotten. The replacement of a
    /// lost channel is retried later, because no caller would ask for it again and published events are waiting for it.
    private func giveUp(_ key: Key, entry: ChannelEntry, reason: String, now: BootTime) {
        finish(app: entry.app)
        refuseAll(entry, reason, retry: false)
        guard entry.state == .replacing else { return forget(key) }
        entries[key]?.waiters = []
        lines[entry.app]?.refused[key] = now + Self.refusedMilliseconds
        // The lost channel may reappear before the retry.
        lines[entry.app]?.searches[key] = Search(dueAt: now + Self.refusedMilliseconds / 2)
    }

    private func goLive(_ key: Key, former: ChannelEntry, id: [UInt8], notice: Notice, now: BootTime) {
        if let lost = former.channelID, former.state == .replacing, lost != id {
            remember(lost, of: key, app: former.app, now: now)
        }
        var entry = former
        entry.waiters = []
        entry.channelID = id
        entry.state = .live
        entry.mayExist = false
        entry.alsoServed = formers[key]?.served ?? []
        if former.state == .replacing {
            entry.replacements &+= 1
            entry.vainReplacements += 1
            entry.polledAt = now
            entry.revision &+= 1
        }
        entries[key] = entry
        finish(app: entry.app)
        if former.state == .replacing {
            writeBoth(key)
        } else {
            effects.append(.write(key, entry.row))
            effects.append(.changed(key))
        }
        effects.append(.notice(former.state == .replacing ? .channelReplaced(key) : notice))
        for waiter in former.waiters {
            effects.append(.response(origin: waiter.origin, .channel(entry.summary(of: key), isNew: true)))
        }
    }

    // MARK: Finding the channel of an unanswered create (exclusive apps only)

    private func listed(_ key: Key, entry: ChannelEntry, response: ChannelAnswer, now: BootTime) {
        if case .refused = response {
            noteUnansweredCreates(app: entry.app)
            return createAnother(key, entry)
        }
        guard case .listed(let ids) = response else { return postpone(key, entry: entry, response: response, now: now) }
        var known = Set(
            entries.values.compactMap(\.channelID) + formers.values.flatMap { $0.channels.map(\.id) })
        known.formUnion(unloaded.keys)
        let unknown = ids.filter { (1...ChannelEntry.channelIDBytesMax).contains($0.count) && !known.contains($0) }
        guard let candidate = unknown.first else { return createAnother(key, entry) }
        // A lost response explains one channel. If there are several, any may serve another name, as after a restore.
        guard unknown.count == 1 else {
            effects.append(.notice(.channelsUnknown(app: entry.app, count: unknown.count)))
            noteUnansweredCreates(app: entry.app)
            return createAnother(key, entry)
        }
        ask(.reading(key, candidate: candidate), .read(channelID: candidate), entry.app)
    }

    private func read(_ key: Key, entry: ChannelEntry, candidate: [UInt8], response: ChannelAnswer, now: BootTime) {
        switch response {
        case .policy(entry.policy):
            goLive(key, former: entry, id: candidate, notice: .channelAdopted(app: entry.app), now: now)
        case .policy, .missing, .refused: createAnother(key, entry)
        default: postpone(key, entry: entry, response: response, now: now)
        }
    }

    /// Stops looking for the channel that an unanswered create may have made, and queues a new create.
    private func createAnother(_ key: Key, _ entry: ChannelEntry) {
        entries[key]?.mayExist = false
        goOn(with: key, entry)
    }

    // MARK: Deleting

    private func deleted(_ key: Key, entry: ChannelEntry, response: ChannelAnswer, now: BootTime) {
        switch response {
        case .deleted, .missing:
            finish(app: entry.app)
            deleteRest(of: key)
        case .refused(let reason)
        where entry.formerToDelete != nil || formers[key]?.contains(entry.channelToDelete) == true:
            // APNs may never delete this former channel, as when it is of another environment. Free the name anyway.
            finish(app: entry.app)
            effects.append(
                .notice(.channelProblem(app: entry.app, reason: "cannot delete a former channel: \(reason)")))
            deleteRest(of: key)
        case .refused(let reason):
            finish(app: entry.app)
            refuseAll(entry, reason, retry: false)
            restoreLive(key)
        default:
            postpone(key, entry: entry, response: response, now: now)
        }
    }

    /// Deletes the next former channel of a name whose current one is gone. The name is forgotten last, so that a
    /// failure or a change of coordinator leaves none of its channels at APNs.
    private func deleteRest(of key: Key) {
        guard let entry = entries[key] else { return }
        if let done = entry.formerToDelete { formers[key]?.remove(done) }
        if let next = nextFormerToDelete(of: key) {
            entries[key]?.formerToDelete = next
            if entry.formerToDelete != nil { writeBoth(key) }
            return goOn(with: key, entry)
        }
        forget(key)
        effects.append(.notice(.channelDeleted(key, entry.deletionCause)))
        for waiter in entry.waiters {
            effects.append(.response(origin: waiter.origin, .channelDeleted(wasKnown: true)))
        }
    }

    func restoreLive(_ key: Key) {
        entries[key]?.state = .live
        entries[key]?.waiters = []
        if let entry = entries[key] { effects.append(.write(key, entry.row)) }
        effects.append(.changed(key))
    }

    // MARK: Waiting

    /// Gives the waiting callers a retryable refusal, and queues the operation again with a back-off.
    private func postpone(
        _ key: Key, entry: ChannelEntry, response: ChannelAnswer, now: BootTime, mayHaveLeaked: Bool = false
    ) {
        refuseAll(entry, reason(response), retry: true)
        entries[key]?.waiters = []
        guard var line = lines[entry.app] else { return }
        defer { lines[entry.app] = line }
        line.queue.add(key, of: entry.producer)
        // When concurrent operations fail together, only the first failure lengthens the pause.
        guard now >= line.notBefore else { return }
        // Keep the pause short, so that work resumes soon after APNs recovers. Only many lost creates extend it.
        var longest = Self.busyMillisecondsMax
        if mayHaveLeaked {
            line.lostCreates += 1
            longest <<= min(max(line.lostCreates - Self.shortPausesMax, 0), 20)
        }
        line.notBefore = now + min(pause(after: line.failures), longest)
        line.failures += 1
    }

    /// The backoff after `failures` failures in a row, in milliseconds. It doubles within `channelRetryMilliseconds`.
    func pause(after failures: Int) -> Int64 {
        let range = settings.channelRetryMilliseconds
        return min(range.lowerBound << Int64(min(failures, 20)), range.upperBound)
    }

    private func finish(app: UInt16) {
        lines[app]?.failures = 0
        lines[app]?.lostCreates = 0
    }

    private func refuseAll(_ entry: ChannelEntry, _ reason: String, retry: Bool) {
        effects.append(.notice(.channelProblem(app: entry.app, reason: reason)))
        for waiter in entry.waiters { refuse(waiter.origin, .channelFailed, reason, retry: retry) }
    }

    func reason(_ response: ChannelAnswer) -> String {
        switch response {
        case .refused(let reason), .unavailable(let reason), .unusable(let reason): reason
        case .lost(let reason): "the outcome at APNs is unknown: \(reason)"
        case .created, .policy, .missing, .deleted, .listed: "unexpected response from APNs"
        }
    }
}
