package import CarillonActivityTypes
package import CarillonPrimitives
import LiveActivity
import Wire

/// How a key's records get their versions and timestamps.
extension KeyState {
    /// Makes the event the newest record.
    package func accept(
        _ event: PublishInput, instance: UInt32, epoch: UInt64, rule: KeyTimestamps.Rule, priority: UInt8, now: Moment
    ) -> StoredEvent {
        let timestamp: Int64 = issueTimestamp(by: rule, forPair: event.event == .end && event.layout.hasAlert, now: now)
        let stored = makeEvent(
            event, instance: instance, epoch: epoch, timestamp: timestamp, priority: priority, now: now)
        let wasOwed = newest?.isReleased == true
        self.instance = instance
        newest = stored
        silencedEventID = nil
        unsettled.append(stored)
        let content = event.storedLifecycle?.payloadHash ?? RecentEvents.content(of: event.payload, event.layout)
        // The end that a start with `replace` causes must not cost the producer one of its IDs.
        let countsApart: Bool = event.isEntry || event.event == .end && event.eventID == Self.replacedEndID
        recent.append(
            id: event.eventID, content: content ^ event.timelineHash, sequence: stored.sequence, instance: instance,
            isEntry: countsApart)
        if wasOwed { takePendingSubscribers(nil, now: now) }
        return stored
    }

    /// Gives a version to a start that only adds devices to the running instance. It does not become the newest record.
    package func acceptAddedStart(_ event: PublishInput, epoch: UInt64, now: Moment) -> StoredEvent {
        let start: StoredEvent = makeEvent(
            event, instance: instance, epoch: epoch, timestamp: timestamps.last, priority: event.priority, now: now)
        noteVersion(ofStart: start.originalSequence)
        return start
    }

    /// Call it for each start of the newest instance that is accepted or loaded.
    func noteVersion(ofStart sequence: UInt64) {
        guard let newest, newest.isPushToStart, newest.originalSequence < sequence else { return }
        newest.hasLaterStarts = true
    }

    /// Gives an event the key's next version.
    private func makeEvent(
        _ event: PublishInput, instance: UInt32, epoch: UInt64, timestamp: Int64, priority: UInt8, now: Moment
    ) -> StoredEvent {
        let lastRevision = instance == self.instance ? newest?.record.revision : nil
        let lastRun: UInt64? = instance == self.instance ? newest?.record.run : nil
        let version = Version(epoch: epoch, sequence: nextSequence())
        var flags: EventRecordFields.Flags = event.keepsAlert ? .keepsAlert : []
        if event.isUnstored { flags.insert(.unstored) }
        if event.wantsFallback { flags.insert(.fallback) }
        if event.replaces || instance == self.instance && hasReplacedEarlierRuns { flags.insert(.replacement) }
        if event.isEntry || instance == self.instance && hasPublishedEntry { flags.insert(.followsEntry) }
        let fields = EventRecordFields(
            version: version, originalSequence: version.sequence, instance: instance, timestampSeconds: timestamp,
            event: event.event,
            important: event.important, flags: flags, priority: priority,
            revision: event.revision ?? lastRevision, notBeforeMilliseconds: event.notBeforeMilliseconds,
            expiresAtMilliseconds: event.expiresAtMilliseconds,
            acceptedAtMilliseconds: event.acceptedAtMilliseconds ?? now.wall,
            eventID: event.eventID, producer: event.producer, audience: event.audience?.packed ?? [],
            layout: event.layout,
            payload: event.payload, lifecycle: event.storedLifecycle, run: event.run ?? lastRun)
        return StoredEvent(EventRecord(fields), of: event, keyHandle: keyHandles.current, now: now)
    }

    /// Gives a record a fresh timestamp, which makes it a new version of the same event (rule S2).
    package func renewTimestamp(_ event: StoredEvent, by rule: KeyTimestamps.Rule, epoch: UInt64, now: Moment) {
        let late: LateAlert? = event.isEnd && event === newest ? lateAlert : nil
        let timestamp: Int64 = issueTimestamp(by: rule, forPair: event.isAlertingEnd || late != nil, now: now)
        let version = Version(epoch: epoch, sequence: nextSequence())
        late?.pairedEnd = version.sequence
        recent.renumber(event.sequence, to: version.sequence)
        var fields = event.record.fields
        fields.version = version
        fields.timestampSeconds = timestamp
        event.record.fields = fields
        event.isTooOld = false
    }

    private func issueTimestamp(by rule: KeyTimestamps.Rule, forPair isPair: Bool, now: Moment) -> Int64 {
        isPair
            ? timestamps.issuePair(rule, clockSeconds: now.wallSeconds)
            : timestamps.issue(rule, clockSeconds: now.wallSeconds)
    }

    package func nextSequence() -> UInt64 {
        lastSequence += 1
        return lastSequence
    }

    /// Gives the newest record, if it was never sent, the timestamp `displaced` of an unsent alert that it replaces.
    /// This keeps timestamps from running ahead of the clock. Returns the record's former timestamp, now unused, or nil
    /// if nothing changed.
    package func inheritTimestamp(ofAlert displaced: Int64) -> Int64? {
        guard let newest, !newest.isAlertingEnd, let unused = newest.unusedTimestamp else { return nil }
        if protected?.isTooOld == true { newest.isTooOld = true }
        newest.record.fields.timestampSeconds = displaced
        return unused
    }

    /// The timestamp for an end that is sent to a token being removed. The token gets no later push, so the key's next
    /// event may use the same timestamp.
    package func dismissalTimestamp(now: Moment) -> Int64 { timestamps.preview(.next, clockSeconds: now.wallSeconds) }

    /// The timestamp with which a phone applies the event by itself, after a check of its card. A start that lacks the
    /// event's state may have had the event's own, and the phone would then ignore it.
    package func timestampForCheck(of event: StoredEvent) -> Int64 {
        let mayFollowStart: Bool = event.isTooOld || event === newest && hasFinishedJob
        return mayFollowStart ? timestamps.last + 1 : event.record.timestampSeconds
    }

    /// A start's timestamp is not stored, so it may depend only on what the next owner finds: this instance's records.
    /// The previous instance's end can have a higher timestamp than those, and its row goes once it has been sent.
    private var startRule: KeyTimestamps.Rule {
        let older: Int64? = protected.flatMap { isApart($0) ? nil : $0.unusedTimestamp }
        return .start(lowestUnsent: older ?? newest.map { $0.unusedTimestamp ?? $0.record.timestampSeconds + 1 })
    }

    /// The timestamp of a start that is sent now. `noteStart` issues it, and must follow before the key changes.
    package func startTimestamp(now: Moment) -> Int64 { timestamps.preview(startRule, clockSeconds: now.wallSeconds) }

    /// Issues the timestamp of a start that is being sent. `carried` is the `originalSequence` of the event whose state
    /// the start contains.
    ///
    /// Events that must still appear after the start are marked to get a higher timestamp. So is `omitted`, whose state
    /// did not fit into the start.
    package func noteStart(carrying carried: UInt64, omitting omitted: StoredEvent?, now: Moment) {
        let timestamp: Int64 = timestamps.issue(startRule, clockSeconds: now.wallSeconds)
        for case let event? in [protected, newest] where event.firstTimestamp <= timestamp && !event.isStart {
            if event.originalSequence > carried || !event.isReleased || event === omitted { event.isTooOld = true }
        }
    }

    /// Accounts for the starts that a former owner sent up to `time`. Later timestamps will exceed theirs, and
    /// unsettled events whose timestamps may not are marked to get a fresh one.
    package func resumeStarts(sentUpTo time: WallTime) {
        let timestamp: Int64 = time.seconds - 1
        timestamps.resume(after: timestamp)
        for case let event? in [protected, newest] where !event.isStart && recent.isPending(event.sequence) {
            // A start that left after the event was accepted may have had its timestamp, even one ahead of the clock.
            let mayShareTimestamp: Bool = time >= event.record.acceptedAtMilliseconds
            if event.firstTimestamp <= timestamp || mayShareTimestamp { event.isTooOld = true }
        }
    }

    /// Whether the intent to send the record was written, so that its alert may have been delivered.
    package func hasIntent(for event: StoredEvent) -> Bool { intended >= event.originalSequence }
}
