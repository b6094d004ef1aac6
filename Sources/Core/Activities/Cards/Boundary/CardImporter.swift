package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
package import CarillonRows
package import Codes
package import Wire

/// Adds the audiences, start records and automatic channels of an export. The caller has checked their keys.
package struct CardImporter {
    let context: OwnerContext
    let events: EventLayer
    let records: StartRecords
    let limits: StartLimits
    let reconciler: StartReconciler
    let channels: ActivityChannels
    let frozen: FrozenWatch

    private var now: Moment { context.now }

    /// Whether the activity's first start (`StartPlan.anchor`) has its own row. Records of topic starts can be imported
    /// only after that.
    package func hasAudience(_ keyState: KeyState) -> Bool { records[keyState]?.anchor?.hasOwnRow == true }

    /// Whether an imported `audience` line should replace the known start with the same event ID; nil if there is none.
    /// It does if the known start is the same event, is still closed as the import left it, and either has no targets
    /// stored yet or is now to be opened to new devices (`opens`).
    package func completes(_ audience: TransferRecord.Audience, of keyState: KeyState, opens: Bool) -> Bool? {
        request(for: audience, of: keyState).map {
            let record: EventRecord = $0.storedEvent.record
            guard $0.storedEvent.isRetired,
                record.acceptedAtMilliseconds == WallTime(milliseconds: audience.event.acceptedAt)
            else {
                return false
            }
            return !$0.hasOwnRow
                || opens && record.notBeforeMilliseconds == audience.event.notBefore.map(WallTime.init(milliseconds:))
        }
    }

    package func add(
        _ audience: TransferRecord.Audience, _ fields: EventRecordFields, options: StartAudience, outcome: EventOutcome,
        to keyState: KeyState
    ) {
        let known: StartRequest? = request(for: audience, of: keyState)
        var fields: EventRecordFields = fields
        fields.originalSequence = known?.storedEvent.originalSequence ?? freeSequence(for: audience.event, in: keyState)
        fields.version.sequence = fields.originalSequence
        let request = StartRequest(
            StoredEvent(loaded: EventRecord(fields), keyHandle: keyState.keyHandles.current), options: options,
            targets: StartTargets(audience), in: records.plan(of: keyState))
        request.outcome = outcome
        install(request, replacing: known)
    }

    /// Adds an imported start record. Returns false, and adds nothing, if it is of a topic start whose audience has not
    /// been imported.
    package func add(_ start: TransferRecord.Start, as state: StartState, to keyState: KeyState) throws(Fault) -> Bool {
        let status = StoredStatus(
            state: state == .sending ? .unknown : state, marks: CardMarks(rawValue: start.marks),
            reason: start.reason, since: WallTime(milliseconds: start.since))
        let plan: StartPlan = records.plan(of: keyState)
        if status.marks.contains(.ofTopic) {
            guard hasAudience(keyState) else { return false }
        } else if !limits.hasRoom(in: plan) {
            let most: Int = context.settings.startsPerActivityMax
            throw Fault(.producerLimit, "\(start.key.name) has its maximum of \(most) starts")
        }
        let device = DeviceName(app: keyState.account.app, user: start.user, device: start.device)
        records.restore(status, start.card.map(StoredCard.init), of: device, in: plan)
        if status.channel.isLost || status.state == .overdue { frozen.suspect(keyState) }
        return true
    }

    /// Keeps an imported start record of an earlier instance, if its token has not come. Returns whether it is new.
    package func add(former start: TransferRecord.Start, as state: StartState, to keyState: KeyState) -> Bool {
        let since = WallTime(milliseconds: start.since)
        let status = StoredStatus(state: state, marks: CardMarks(rawValue: start.marks), since: since)
        let record = CardRecord(status, start.card.map(StoredCard.init))
        let number: UInt64 = FNV1a.hash([UInt8(truncatingIfNeeded: start.user.count)] + start.user + start.device)
        // The IDs of plans are far above any instance.
        let former = FormerStart(
            id: FormerStart.ID(plan: UInt64(start.instance), number: number),
            name: DeviceName(app: keyState.account.app, user: start.user, device: start.device),
            instance: start.instance, isLabeled: record.generation > 0, since: since)
        guard record.lacksToken, !former.isOutdated(now: now) else { return false }
        return records.formerStarts.add(former, to: keyState)
    }

    package func isLinked(_ channel: Key, to instance: UInt32) -> Bool { channels.isLinked(channel, to: instance) }

    package func link(_ channel: Key, _ row: ActivityChannelRow, in shard: UInt16, to keyState: KeyState?) {
        context.buffer.write(shard, .activityChannel, Array(channel.nameBytes), row.bytes)
        channels.load(row, of: channel, in: shard)
        guard let keyState, let end = keyState.newest, end.isEnd else { return }
        channels.noteEnd(of: keyState, at: end.dueAtMilliseconds)
    }

    /// Writes the pages of the start records that were just imported, without the usual delay.
    package func flush() {
        records.flushSoon()
        records.flushIfDue()
    }

    private func request(for audience: TransferRecord.Audience, of keyState: KeyState) -> StartRequest? {
        records[keyState]?.requests[EventID.mark(of: audience.event.id)]
    }

    /// Picks the sequence number for an imported start. Only the instance's first start can keep its exported one,
    /// because the key may have reused the others.
    private func freeSequence(for event: TransferRecord.Event, in keyState: KeyState) -> UInt64 {
        let isOwn: Bool =
            keyState.recent.find(id: event.id, instance: event.instance)?.sequence == event.version
            || keyState.recent.items.allSatisfy { $0.sequence > event.version }
        if isOwn, records[keyState]?.anchor == nil, keyState.storedEvent(originalSequence: event.version) == nil {
            return event.version
        }
        return keyState.nextSequence()
    }

    private func install(_ request: StartRequest, replacing known: StartRequest?) {
        let keyState = request.keyState
        let plan = request.plan
        let event = request.storedEvent
        if let known { reconciler.stop(known, as: .expired) }
        if let anchor = plan.anchor, anchor !== known {
            if !anchor.hasOwnRow { records.store(anchor) }
        } else {
            plan.anchor = request
        }
        if keyState.restore(importedStart: event, outcome: request.outcome, replacing: known?.storedEvent) {
            events.writer.touchRecord(keyState)
            events.writer.touchSettlement(keyState)
        }
        events.timers.watch(loaded: keyState, now: now)
        request.loadedAt = now.wall
        keyState.noteUse(stored: request.dueAt)
        records.store(request)
        reconciler.open(request)
        if event.isRetired { reconciler.stop(request, as: .expired) }
    }
}

extension StartTargets {
    /// The targets of an exported start; nil if it is for one user or device, which its event already names.
    fileprivate init?(_ audience: TransferRecord.Audience) {
        let isSingle: Bool = !audience.event.user.isEmpty || !audience.event.device.isEmpty
        if isSingle, audience.topics.isEmpty, audience.recipients.isEmpty { return nil }
        self.init(
            topics: audience.topics, recipients: audience.recipients.map { Recipient(user: $0.user, device: $0.device) }
        )
        alerts = audience.alerts.map { Alert(language: $0.language, json: $0.json) }
        channelStorage = audience.channelStorage
    }
}
