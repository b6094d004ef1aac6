import Primitives
import Wire

/// How a name's records get their versions and stamps.
extension Name {
    /// Makes the event the newest record.
    func accept(_ event: PublishInput, instance: UInt32, epoch: UInt64, stamp: Int64, priority: UInt8, now: Moment)
        -> Sending
    {
        let sending = makeEvent(event, instance: instance, epoch: epoch, stamp: stamp, priority: priority, now: now)
        let wasOwed = newest?.isReleased == true
        self.instance = instance
        newest = sending
        unsettled.append(sending)
        let content = event.storedLifecycle?.payloadHash ?? RecentEvents.content(of: event.payload, event.layout)
        recent.append(id: event.eventID, content: content, sequence: sending.sequence, instance: instance)
        if wasOwed { takeOwed(nil, now: now) }
        return sending
    }

    /// Gives an event the name's next version.
    func makeEvent(
        _ event: PublishInput, instance: UInt32, epoch: UInt64, stamp: Int64, priority: UInt8, now: Moment
    ) -> Sending {
        let lastRevision = instance == self.instance ? newest?.record.revision : nil
        let version = nextVersion(stamp: stamp, epoch: epoch)
        var flags: RecordFields.Flags = event.keepsAlert ? .keepsAlert : []
        if event.isUnstored { flags.insert(.unstored) }
        if event.wantsFallback { flags.insert(.fallback) }
        let fields = RecordFields(
            version: version, born: version.sequence, instance: instance, stampSeconds: stamp, event: event.event,
            important: event.important, flags: flags, priority: priority,
            revision: event.revision ?? lastRevision, notBeforeMilliseconds: event.notBeforeMilliseconds,
            expiresAtMilliseconds: event.expiresAtMilliseconds, acceptedAtMilliseconds: now.wallMilliseconds,
            eventID: event.eventID, producer: event.producer, audience: event.audience?.packed ?? [],
            layout: event.layout,
            payload: event.payload, lifecycle: event.storedLifecycle)
        return Sending(Record(fields), of: event, ticket: tickets.current, now: now)
    }

    /// Gives a record a fresh stamp, which makes it a new version of the same event (rule S2).
    func restamp(_ sending: Sending, _ stamp: Int64, epoch: UInt64) {
        let version = nextVersion(stamp: stamp, epoch: epoch)
        recent.renumber(sending.sequence, to: version.sequence)
        var fields = sending.record.fields
        (fields.version, fields.stampSeconds) = (version, stamp)
        sending.record.fields = fields
        sending.isTooOld = false
    }

    private func nextVersion(stamp: Int64, epoch: UInt64) -> Version {
        lastSequence += 1
        // A reused stamp may be lower than that of an earlier instance's end, which went to separate tokens. The next
        // stamp must exceed both.
        lastStamp = max(lastStamp, stamp)
        return Version(epoch: epoch, sequence: lastSequence)
    }

    /// Whether the intent to send the record was written, so that its alert may have rung.
    func hasIntent(for sending: Sending) -> Bool { intended >= sending.born }
}
