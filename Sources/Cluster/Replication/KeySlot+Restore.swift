import Delivery

/// What a name's stored rows say after a restart or take-over.
extension KeySlot {
    /// Loads the newest record.
    mutating func restore(_ record: Record, recent: RecentEvents) {
        self.record = record
        self.recent = recent
        instance = record.instance
        lastSequence = record.version.sequence
        lastStamp = record.stampSeconds
        lifetime.noteUse(stored: max(record.acceptedAtMilliseconds, record.notBeforeMilliseconds ?? .min))
    }

    /// Returns the place for a record that was stored beside the newest. Later versions and stamps will exceed its own.
    mutating func restoreImportant(_ record: Record) -> ImportantPlace {
        lastSequence = max(lastSequence, record.version.sequence)
        lastStamp = max(lastStamp, record.stampSeconds)
        return ImportantPlace(
            record: record, ticket: tickets.current, isHanded: true, handedAtMilliseconds: .min, batch: 0,
            isStored: true)
    }

    /// Whether the newest record is still unsent because it is not yet due.
    @inline(__always) func isStillToCome(now: Moment) -> Bool {
        guard !isDue(now: now), let record else { return false }
        return recent.isPending(record.version.sequence) && !hasIntent(for: record)
    }

    /// Treats the newest record as released, because a former owner may have sent it.
    mutating func assumeHanded() {
        isHanded = true
        lastHandedBorn = record?.born ?? 0
    }

    /// Tracks the event of a loaded record that is to be sent again.
    mutating func trackAgain(_ record: Record) {
        active.append(
            ActiveEvent(
                sequence: record.version.sequence, instance: record.instance, eventID: record.eventID,
                producer: record.producer, origin: nil))
    }

    /// Settles events that have no stored outcome and are not sent again as `unknown`, since they may have been sent.
    /// Returns whether there were any.
    mutating func settleUntracked() -> Bool {
        let tracked = Set(active.map(\.sequence))
        let untracked = recent.entries.filter { !$0.outcome.isFinal && !tracked.contains($0.sequence) }
        for entry in untracked { recent.settle(entry.sequence, .unknown) }
        return !untracked.isEmpty
    }
}
