import Delivery

/// How a name's records get their versions and stamps.
extension KeySlot {
    /// Makes the event the newest record, and returns its version.
    mutating func accept(_ event: PublishInput, instance: UInt32, epoch: UInt64, stamp: Int64, now: Moment) -> Version {
        // Reads the one field: `record?.revision` copies the whole record.
        let lastRevision = instance == self.instance && hasRecord ? record!.revision : nil
        let version = nextVersion(stamp: stamp, epoch: epoch)
        self.instance = instance
        record = Record(
            version: version, born: version.sequence, instance: instance, stampSeconds: stamp, event: event.event,
            important: event.important, quiet: false, priority: event.priority,
            revision: event.revision ?? lastRevision, notBeforeMilliseconds: event.notBeforeMilliseconds,
            expiresAtMilliseconds: event.expiresAtMilliseconds, acceptedAtMilliseconds: now.wallMilliseconds,
            eventID: event.eventID, producer: event.producer, audience: event.audience, layout: event.layout,
            payload: event.payload)
        isHanded = false
        acceptedHereAt = now.bootMilliseconds
        return version
    }

    /// The newest record's stamp if it was certainly never sent, so that another record may reuse it. A record loaded
    /// from rows may have been sent by a former owner.
    @inline(__always) var unhandedStamp: Int64? { isHanded || acceptedHereAt == nil ? nil : record?.stampSeconds }

    /// Gives the newest record a fresh stamp, which makes it a new version of the same event (rule S2).
    mutating func restampNewest(_ stamp: Int64, epoch: UInt64) {
        guard let old = record?.version else { return }
        let version = nextVersion(replacing: old, stamp: stamp, epoch: epoch)
        record!.version = version
        record!.stampSeconds = stamp
    }

    /// Issues a new version for an event that gets a fresh stamp. Reports on the old version still count for it.
    mutating func nextVersion(replacing old: Version, stamp: Int64, epoch: UInt64) -> Version {
        let new = nextVersion(stamp: stamp, epoch: epoch)
        recent.renumber(old.sequence, to: new.sequence)
        if let index = active.index(of: old.sequence) { active[index].renumber(old.sequence, to: new.sequence) }
        return new
    }

    private mutating func nextVersion(stamp: Int64, epoch: UInt64) -> Version {
        lastSequence += 1
        // A reused stamp may be lower than that of an earlier instance's end, which went to separate tokens. The next
        // stamp must exceed both.
        lastStamp = max(lastStamp, stamp)
        return Version(epoch: epoch, sequence: lastSequence)
    }
}
