import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonOperations
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// Adds export records to the shards that this node owns. What the cluster already has is never replaced.
///
/// Each `add` returns whether the record was new, or in a dry run whether it would be.
///
/// These invariants hold:
/// - A dry run changes nothing.
/// - A key that already has an event keeps its state, and a known token or start record is skipped. An interrupted
///   import can therefore be repeated.
/// - An imported start is closed to new devices until its audience is opened (`ImportOptions.opensAudiences`).
struct RecordImporter {
    let context: OwnerContext
    let registry: DeviceRegistry
    let events: EventLayer
    let cards: CardLayer
    let retention: Retention
    let partitions: PartitionLayer
    let options: ImportOptions
    let report = PlanReport()

    var now: Moment { context.now }
    /// Unless the import resumes, anything may have happened since the export.
    var loss: DataLoss { DataLoss(before: options.resumes ? .distantPast : .distantFuture, now: now.wall) }
    /// Why an imported event is not sent. An import that resumes loses nothing, so it reports nothing as lost.
    var closure: FutureState.Event { options.resumes ? .closed : .recovered }

    func add(_ record: TransferRecord) throws(Fault) -> Bool {
        try checkPart(of: record)
        switch record {
        case .split(let split): return try add(split)
        case .token(let token): return try add(token)
        case .state(let state): return try add(state)
        case .audience(let audience): return try add(audience)
        case .start(let start): return try add(start)
        case .activityChannel(let link): return try add(link)
        case .device(let device): return try add(device)
        case .header, .channel, .trailer: throw Fault(.badField, "shards do not store this type", at: "type")
        }
    }

    func index(ofApp app: String) throws(Fault) -> UInt16 {
        if let index = context.appIndex[app] { return index }
        throw Fault(.unknownApp, "The app '\(app)' is not configured; add [app.\(app)] and import again", at: "app")
    }

    /// Throws unless all nodes have the feature. Call it for a line that older nodes could not store whole.
    func require(_ feature: FeatureLevel.Feature) throws(Fault) {
        guard !context.featureLevel.supports(feature) else { return }
        let release: String = "0.\(feature.level.rawValue - 1)"
        throw Fault(
            .upgradeIncomplete, "nodes of \(release) cannot store this line; finish the upgrade and import again")
    }

    /// Throws unless all nodes can store the events whole.
    func checkLayouts(of events: [TransferRecord.Event]) throws(Fault) {
        if events.contains(where: { $0.lifecycle?.idleTime != nil }) { try require(.idleTimes) }
        if events.contains(where: { $0.run != nil }) { try require(.storedIdentities) }
        if events.contains(where: { $0.lifecycle?.pacedUntil != nil || $0.channelCardsSince != nil }) {
            try require(.runOptions)
        }
    }

    /// The key's state on this node; nil if it has none. Throws if its app is not configured.
    func find(_ key: Key) throws(Fault) -> KeyState? {
        if let keyState = events.keys.states[key] { return keyState }
        _ = try index(ofApp: key.app)
        return nil
    }

    func findOrCreate(_ key: Key, usedAt time: WallTime) throws(Fault) -> KeyState {
        let app: UInt16 = try index(ofApp: key.app)
        guard let keyState = events.keys.states[key] ?? events.keys.makeKeyState(key, app: app) else {
            throw context.outbox.keyLimit
        }
        keyState.noteUse(stored: time)
        if !keyState.lifetime.isWatched { retention.watchAge(keyState) }
        return keyState
    }

    func conflict(_ keyState: KeyState, _ instance: UInt32) -> Fault {
        let detail =
            "\(keyState.key.name) is at instance \(keyState.instance) here, but the line is for instance \(instance)"
        return Fault(.badField, detail + "; run `carillon activity forget` and import again", at: "instance")
    }

    /// Whether an imported subscriber must be sent its key's current state.
    func lacksState(of keyState: KeyState, isBehind: Bool) -> Bool {
        guard let state = keyState.current else { return isBehind && options.resumes }
        guard !state.isExpired(now: now) else { return false }
        let isNewerThanExport: Bool = state.record.acceptedAtMilliseconds > WallTime(milliseconds: options.exportedAt)
        return isBehind || !state.isSettled || isNewerThanExport
    }

    // MARK: States

    private func add(_ state: TransferRecord.State) throws(Fault) -> Bool {
        let imported: [ImportedEvent] = try importedEvents(of: state)
        let newest = imported[imported.count - 1]
        let recent = try RecentEvents(state.recent, with: imported)
        try checkLayouts(of: [state.newest, state.previous].compactMap(\.self))
        if let runs = state.runs, runs.startAt != nil || !runs.channels.isEmpty { try require(.runOptions) }
        try checkTimeline(of: state, hasEnded: newest.fields.event == .end)
        let known: KeyState? = try find(state.key)
        let timeline: StoredTimeline? = importedTimeline(of: state, recent: recent)
        reportPlans(of: state, newest, timeline, known: known)
        guard known?.newest == nil else { return false }
        guard !options.isDryRun else { return true }
        let keyState: KeyState = try findOrCreate(state.key, usedAt: WallTime(milliseconds: state.newest.acceptedAt))
        retention.forgetStarts(keyState, before: state.newest.instance)
        keyState.restore(imported: EventRecord(newest.fields), recent: recent)
        cards.noteCreator(keyState, state.newest.producer)
        if keyState.isChannel {
            events.writer.write(channelOrigin: events.keys.channels[keyState.key]?.createdAt, of: keyState)
        }
        events.writer.touchRecord(keyState)
        events.timelines.set(timeline, of: keyState)
        assert(!options.isDryRun, "a dry run changes nothing")
        events.writer.write(Openings(state.openings), of: keyState)
        events.writer.write(KnownAlerts(state.alerts), of: keyState)
        events.writer.write(runRecord: state.runs, of: keyState)
        if imported.count > 1 {
            keyState.restoreProtected(EventRecord(imported[0].fields))
            events.writer.writeProtected(keyState)
        }
        if let sent = imported.last(where: \.mayBeSent).flatMap({
            keyState.storedEvent(originalSequence: $0.fields.originalSequence)
        }) {
            events.writer.writeIntent(for: sent, of: keyState)
        }
        // The key is now treated as after a restart.
        var summary = RecoverySummary()
        let adoption = Adoption(shard: keyState.shard, epoch: context.shards[keyState.shard].epoch, rows: [])
        cards.resume(keyState, isPartial: false)
        events.recovery.resume(keyState, adoption, [:], &summary)
        partitions.activities.resume(keyState)
        return true
    }

    /// The state's events to import, the newest last. A start is marked as expired, so that it starts no device until
    /// the whole file is imported.
    private func importedEvents(of state: TransferRecord.State) throws(Fault) -> [ImportedEvent] {
        let epoch: UInt64 = context.shards[context.shards.shard(of: state.key)].epoch
        var newest = try ImportedEvent(state.newest, of: state.key, epoch: epoch)
        let isAlive: Bool = newest.survives(loss)
        if !isAlive || newest.fields.event == .start { newest.close(by: closure) }
        guard let event = state.previous else { return [newest] }
        guard event.version != newest.sequence, newest.sequence > 1, event.instance <= state.newest.instance else {
            throw Fault(.badField, "`previous` must be an earlier event than `newest`", at: "previous")
        }
        var previous = try ImportedEvent(event, of: state.key, epoch: epoch)
        // An end that got a fresh timestamp may have a higher version than the next instance's first event.
        previous.fields.originalSequence = min(previous.sequence, newest.sequence - 1)
        // Nothing can have followed an earlier run's end on its cards, and no later call can reach them.
        let endsEarlierRun: Bool =
            state.key.kind == .activity && previous.fields.event == .end && event.instance < state.newest.instance
        if endsEarlierRun { return [previous, newest] }
        if !options.resumes { previous.close(by: .closed) }
        return isAlive && previous.fields.event != .start ? [previous, newest] : [newest]
    }
}
