package import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// Converts a record to its exported form.
extension TransferRecord.Event {
    package init(_ record: EventRecord, _ outcome: EventOutcome) {
        self.init()
        id = record.eventID
        instance = record.instance
        version = record.version.sequence
        timestamp = record.timestampSeconds
        revision = record.revision
        acceptedAt = record.acceptedAtMilliseconds.milliseconds
        notBefore = record.notBeforeMilliseconds?.milliseconds
        expiresAt = record.expiresAtMilliseconds?.milliseconds
        producer = record.producer
        priority = record.priority
        important = record.important
        keepsAlert = record.flags.contains(.keepsAlert)
        isUnstored = record.flags.contains(.unstored)
        self.outcome = outcome.name
        reason = outcome.reason
        payload = Array(record.payload)
        fallback = record.flags.contains(.fallback)
        lifecycle = record.lifecycle
        run = record.run
        isOfFormerRun = record.flags.contains(.ofFormerRun)
        guard let options = StartAudience(packed: record.audience) else { return }
        user = options.user
        device = options.device
        fallback = options.fallback
        isLasting = options.isLasting
        isStaleFromEvent = options.isStaleFromEvent
        channelCardsSince = options.channelCardsSince?.milliseconds
    }
}
