package import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// Converts a record to its exported form.
extension TransferRecord.Event {
    package init(_ record: EventRecord, _ outcome: EventOutcome) {
        self.init()
        (id, instance, version) = (record.eventID, record.instance, record.version.sequence)
        (timestamp, revision, acceptedAt) = (
            record.timestampSeconds, record.revision, record.acceptedAtMilliseconds.milliseconds
        )
        (notBefore, expiresAt) = (
            record.notBeforeMilliseconds?.milliseconds, record.expiresAtMilliseconds?.milliseconds
        )
        (producer, priority, important) = (record.producer, record.priority, record.important)
        (keepsAlert, isUnstored) = (record.flags.contains(.keepsAlert), record.flags.contains(.unstored))
        (self.outcome, reason, payload) = (outcome.name, outcome.reason, Array(record.payload))
        (fallback, lifecycle) = (record.flags.contains(.fallback), record.lifecycle)
        isOfFormerRun = record.flags.contains(.ofFormerRun)
        guard let options = StartAudience(packed: record.audience) else { return }
        (user, device, fallback, isLasting) = (options.user, options.device, options.fallback, options.isLasting)
        isStaleFromEvent = options.isStaleFromEvent
    }
}
