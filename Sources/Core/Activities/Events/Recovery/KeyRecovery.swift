package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
package import CarillonKeys
import CarillonPrimitives
package import CarillonRows
import LiveActivity
import Wire

/// Decides what a key sends again after its rows were loaded.
package final class KeyRecovery {
    /// The maximum age of a state that is sent again to a channel which APNs had lost. An older `end` would end the
    /// activities that have begun since.
    private static let missedMilliseconds: Int64 = 3_600_000

    private let context: OwnerContext
    private let keys: KeyStore
    private let monitor: DeliveryMonitor
    private let scheduler: SendScheduler
    private let handoff: EventHandoff
    private let timers: KeyTimers
    private let timelines: Timelines
    private let repeats: PriorityRepeats
    private let namedChannels: NamedChannels
    /// The keys being loaded whose newest record needed a fresh timestamp before it got its outcome. A record that got
    /// one afterwards, for a resend, has the outcome in its own row.
    private var sentLate: Set<KeyState> = []

    init(
        context: OwnerContext, keys: KeyStore, monitor: DeliveryMonitor, scheduler: SendScheduler,
        handoff: EventHandoff, timers: KeyTimers, timelines: Timelines, repeats: PriorityRepeats,
        namedChannels: NamedChannels
    ) {
        self.namedChannels = namedChannels
        self.context = context
        self.keys = keys
        self.monitor = monitor
        self.scheduler = scheduler
        self.handoff = handoff
        self.timers = timers
        self.timelines = timelines
        self.repeats = repeats
    }

    private var now: Moment { context.now }

    /// Applies the loaded rows of outcomes, intents, protected events, timelines, known IDs and runs to their keys.
    package func apply(_ rows: StagedRows) {
        sentLate = []
        for (shard, rowKey, outcomes) in rows.settlements {
            guard let keyState = keys.keyState(stored: rowKey, in: shard) else { continue }
            if let newest = keyState.newest, newest.sequence != newest.originalSequence,
                keyState.recent.isPending(newest.sequence)
            {
                sentLate.insert(keyState)
            }
            for (sequence, outcome) in outcomes { keyState.restore(outcome, ofSequence: sequence) }
        }
        for (shard, rowKey, originalSequence) in rows.intents {
            guard let keyState = keys.keyState(stored: rowKey, in: shard) else { continue }
            keyState.restore(intent: originalSequence)
        }
        for (shard, rowKey, record) in rows.besides {
            guard let keyState = keys.keyState(stored: rowKey, in: shard) else { continue }
            keyState.restoreProtected(record)
        }
        for (shard, row) in rows.timelines { keys.keyState(stored: row.key, in: shard)?.restore(timeline: row) }
        for (shard, row) in rows.openings { keys.keyState(stored: row.key, in: shard)?.restore(openings: row) }
        for (shard, row) in rows.alerts { keys.keyState(stored: row.key, in: shard)?.restore(alerts: row) }
        for (shard, row) in rows.runs { keys.keyState(stored: row.key, in: shard)?.restore(runs: row) }
        for (shard, key, time) in rows.origins { keys.keyState(stored: key, in: shard)?.channelOrigin = time }
    }

    /// Works out which events a loaded key's subscribers lack, sets the key's timers, and asks `Admission` to let it
    /// send.
    package func resume(
        _ keyState: KeyState, _ adoption: Adoption, _ unalerted: [Destination: UnalertedRow],
        _ summary: inout RecoverySummary
    ) {
        guard let newest = keyState.newest else { return }
        summary.records += 1
        recover(keyState, from: context.loss(isPartial: adoption.isPartial))
        keyState.resumeSchedule(now: now)
        namedChannels.resume(keyState)
        let older = keyState.loadedProtectedAlert
        let isPassedOn = older.map { !handoff.tokensNotAlerted(by: $0, of: keyState, unalerted).isEmpty } ?? false
        let repeated: [Subscriber] = isPassedOn ? [] : older.map { keyState.subscribersToRepeat($0, now: now) } ?? []
        if older != nil, !isPassedOn { summary.quieted += 1 }
        if !keyState.needsLoadedProtected, !isPassedOn, repeated.isEmpty { clearLoadedProtected(keyState) }
        if let protected = keyState.protected, protected.record.instance != keyState.instance {
            keyState.resumeInstance(keyHandle: keys.makeKeyHandle(for: keyState))
        }
        if keyState.resumeEvents() { keys.writer.touchSettlement(keyState) }
        let reasserts = adoption.isReassertion && mayBeOvertaken(keyState)
        let sendsAgain = reasserts || mayHaveMissedChannel(keyState)
        if sendsAgain, let state = keyState.current { scheduler.countResend(of: state.record, keyState) }
        let behindCount: Int = keyState.resumeSubscribers(sendsAgain: sendsAgain, now: now)
        summary.tokensBehind += behindCount
        if adoption.isReassertion, behindCount == 0, onlyResends(newest, of: keyState) {
            scheduler.queueResend(of: newest, keyState)
        }
        keyState.resumePace()
        let alerts = handoff.resumeAlerts(of: keyState, unalerted)
        if let older, !repeated.isEmpty { keyState.repeatLoaded(older, to: repeated, now: now) }
        summary.count(keyState, isSentAgain: reasserts, alerts: alerts, now: now)
        if !newest.isSettled {
            monitor.noteUnsent(keyState, since: now.bootTime(ofStored: newest.record.acceptedAtMilliseconds))
        }
        monitor.noteTokensBehind(keyState)
        monitor.noteChannelBehind(keyState)
        timers.watch(loaded: keyState, now: now)
        repeats.noteAdoption(of: keyState)
        scheduler.requestTurn(keyState)
    }

    /// Whether all that the key has to send is a settled state, or a plain update whose outcome may have been deferred.
    private func onlyResends(_ newest: StoredEvent, of keyState: KeyState) -> Bool {
        guard keyState.protected == nil, keyState.nextTurn(now: now) != nil else { return false }
        return newest.isSettled || keyState.tokenCount > 0 && keyState.mayDeferOutcome(of: newest)
    }

    /// Whether the former owner may have sent an older state after the settled one, unaware that it had lost the shard.
    /// Sending the state again corrects what devices show and APNs stores.
    private func mayBeOvertaken(_ keyState: KeyState) -> Bool {
        guard let current = keyState.current, current.isSettled, !current.isStart, !current.isExpired(now: now)
        else { return false }
        let wasResent: Bool = current.sequence != current.originalSequence && !sentLate.contains(keyState)
        let sentAt: WallTime = max(
            current.record.dueAtMilliseconds, wasResent ? .zero : WallTime(seconds: current.record.timestampSeconds))
        return current.stands || sentAt + context.settings.reassertMilliseconds >= now.wall
    }

    /// Whether the settled state must be sent again because APNs had lost the key's channel. No row says which channels
    /// got the state, and the channel may have been replaced while the key had no owner.
    private func mayHaveMissedChannel(_ keyState: KeyState) -> Bool {
        guard keyState.isChannel, let entry = keys.channels[keyState.key],
            entry.revision > 0 || !entry.alsoServed.isEmpty,
            let current = keyState.current, current.isSettled, !current.isStart
        else { return false }
        // With one channel the outcome tells whether an `end` has arrived.
        let outcome = keyState.recent.outcome(ofSequence: current.sequence)
        guard !current.isEnd || !entry.alsoServed.isEmpty || outcome != .apnsAccepted else { return false }
        let dueAt = max(current.record.acceptedAtMilliseconds, current.record.notBeforeMilliseconds ?? .distantPast)
        // A replacement gets even an old state with a fresh timestamp, and the former channel may be found soon after.
        let sentAt: WallTime = max(dueAt, WallTime(seconds: current.record.timestampSeconds))
        return current.stands || sentAt >= now.wall - Self.missedMilliseconds
    }

    /// After data loss or a restore, closes the key's newest record and its due timeline entries, because
    /// devices may show a newer state that the cluster has lost.
    ///
    /// With a fresh timestamp the record would overwrite that state. Closing it also applies to new tokens and later
    /// owners; the next event is sent as usual. A record that is not due yet has reached no device, and is kept.
    private func recover(_ keyState: KeyState, from loss: DataLoss) {
        guard let newest = keyState.newest, loss.follows(newest.record.acceptedAtMilliseconds) else { return }
        recoverTimeline(of: keyState, from: loss)
        let isSettled: Bool = !keyState.recent.isPending(newest.sequence)
        guard
            loss.affects(
                newest.record.state(isSettled: isSettled), dueAt: newest.record.dueAtMilliseconds,
                mayHaveLeft: !newest.isPushToStart && keyState.hasIntent(for: newest))
        else { return retireProtected(keyState) }
        newest.apply(.recovered, isSettled: isSettled)
        keyState.setIdleEnd(atSeconds: nil)
        keys.writer.touchRecord(keyState)
        giveUpLoaded(keyState)
    }

    private func recoverTimeline(of keyState: KeyState, from loss: DataLoss) {
        guard var timeline = keyState.timeline, let newest = keyState.newest else { return }
        let unsettled: [[UInt8]] = [keyState.protected, keyState.newest].compactMap(\.self)
            .filter { keyState.recent.isPending($0.sequence) }.map(\.record.eventID)
        timeline.recover(
            from: loss, unsettled: unsettled, newest: newest.record.eventID, recent: keyState.recent,
            now: now.wall)
        timelines.set(timeline, of: keyState)
    }

    /// After data loss, expires the protected event of a key whose newest event is scheduled and so is kept. An update
    /// stays in the slot, because renewed cards would otherwise show an even older state.
    private func retireProtected(_ keyState: KeyState) {
        guard let older = keyState.protected, older.record.event == .update else {
            return dropProtectedAfterLoss(keyState)
        }
        older.apply(.closed)
        keys.writer.writeProtected(keyState)
        guard keyState.recent.isPending(older.sequence) else { return }
        keyState.correctOutcome(of: older.sequence, .unknown)
        keys.writer.touchSettlement(keyState)
    }

    /// Settles a pending newest event as `unknown` instead of sending it again.
    private func giveUpLoaded(_ keyState: KeyState) {
        dropProtectedAfterLoss(keyState)
        guard let sequence = keyState.newest?.sequence, keyState.recent.isPending(sequence) else { return }
        keyState.correctOutcome(of: sequence, .unknown)
        keys.writer.touchSettlement(keyState)
    }

    /// An earlier run's end stays. Nothing can have followed it on its cards, and no later call can reach them.
    private func dropProtectedAfterLoss(_ keyState: KeyState) {
        if let end = keyState.protected, end.isEnd, keyState.isApart(end) { return }
        clearLoadedProtected(keyState)
    }

    private func clearLoadedProtected(_ keyState: KeyState) {
        if keyState.takeLoadedProtected() != nil { context.buffer.writeKeyRow(keyState, .beside, nil) }
    }
}

extension RecoverySummary {
    fileprivate mutating func count(_ keyState: KeyState, isSentAgain: Bool, alerts: Bool, now: Moment) {
        if keyState.protected?.stands == false { importants += 1 }
        guard let newest = keyState.newest, newest.isDue(now: now) else { return }
        if isSentAgain { reasserted += 1 }
        guard !newest.isSettled else { return }
        unsettled += 1
        if newest.record.layout.hasAlert, keyState.hasIntent(for: newest), !alerts { quieted += 1 }
    }
}
